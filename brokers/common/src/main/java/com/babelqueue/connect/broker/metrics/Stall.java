package com.babelqueue.connect.broker.metrics;

import com.babelqueue.connect.broker.metrics.TaskReport.Code;
import java.util.Locale;

/**
 * The reason why a task delivers no messages. The metric {@code Stall} and the {@link TaskReport}
 * both use this record, so that alerts and {@code status} agree.
 *
 * @param text the explanation for users, which is printed after the task's name
 */
public record Stall(Code code, String text) {
  public static final Stall NONE = new Stall(Code.OK, "");

  /** Returns the code as JMX shows it, such as {@code no connection}. */
  public String label() {
    return code == Code.OK ? "none" : code.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
