package com.babelqueue.connect.cli.offline;

import com.babelqueue.connect.broker.Preview;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A record gets no further: a transform has dropped it, or a transform or converter has failed. */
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

  /** See {@link Preview}. The caller may change it. */
  public Map<String, Object> outcome() {
    return outcome;
  }
}
