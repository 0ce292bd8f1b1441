package com.babelqueue.connect.cli.offline;

import com.babelqueue.connect.broker.questions.Preview;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Signals that a transform dropped a record, or that a transform or converter failed. */
public final class RecordStopped extends Exception {
  private static final long serialVersionUID = 1L;

  private final transient Map<String, Object> outcome;

  /**
   * @param field {@code transform} or {@code converter}
   * @param name the transform's alias or the converter's setting
   * @param failure null if the record was dropped
   */
  public RecordStopped(String field, String name, @Nullable RuntimeException failure) {
    super(name, failure);
    outcome = Preview.outcome(failure == null ? "dropped" : "failed", null, null);
    outcome.put(field, name);
    if (failure != null) {
      outcome.put(
          "error", Objects.requireNonNullElse(failure.getMessage(), failure.getClass().getName()));
    }
  }

  /** Returns the mutable outcome, as {@link Preview} defines it. */
  public Map<String, Object> outcome() {
    return outcome;
  }
}
