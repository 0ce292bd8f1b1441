package com.babelqueue.connect.broker.questions;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The data that the command line's {@code preview} and a plugin exchange. The two sides have
 * separate class loaders and may come from different releases, so they exchange only JDK and
 * Connect types. An outcome, the result for one message, is a map with the fields listed in
 * docs/preview.md. Its values are text, numbers, booleans, bytes, maps and lists; headers are lists
 * of {@link Map.Entry}. Stateless.
 */
public final class Preview {
  /** A fixed value that replaces the current time, so that repeated previews can be compared. */
  public static final Instant TIME = Instant.parse("2000-01-01T00:00:00Z");

  /** A fixed replacement for ids that a broker or connector would generate. */
  public static final String ID = "00000000-0000-0000-0000-000000000000";

  public static final String OUTCOME = "outcome";
  public static final String DETAIL = "detail";

  private Preview() {}

  /** Creates the map for one message's outcome, to which the caller may add fields. */
  public static Map<String, Object> outcome(
      String kind, @Nullable String reason, @Nullable String detail) {
    Map<String, Object> outcome = new LinkedHashMap<>(Map.of(OUTCOME, kind));
    put(outcome, "reason", reason);
    put(outcome, DETAIL, detail);
    return outcome;
  }

  /** Adds a field unless its value is null. */
  public static void put(Map<String, Object> fields, String name, @Nullable Object value) {
    if (value != null) {
      fields.put(name, value);
    }
  }
}
