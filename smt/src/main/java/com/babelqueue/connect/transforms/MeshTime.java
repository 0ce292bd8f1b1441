package com.babelqueue.connect.transforms;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoField;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Converts a mesh event's time between RFC 3339 text and milliseconds since the epoch (MESH-5).
 * Stateless.
 */
final class MeshTime {
  /** Matches a fraction of more than nine digits, which RFC 3339 allows but Java cannot parse. */
  private static final Pattern BEYOND_NANOS = Pattern.compile("(\\.\\d{9})\\d+");

  private static final DateTimeFormatter RFC_3339 =
      new DateTimeFormatterBuilder()
          .parseCaseInsensitive()
          // The pattern uuuu would accept nine-digit years, whose milliseconds overflow a long.
          .appendValue(ChronoField.YEAR, 4)
          .appendPattern("-MM-dd'T'HH:mm:ss")
          .optionalStart()
          .appendFraction(ChronoField.NANO_OF_SECOND, 1, 9, true)
          .optionalEnd()
          .appendPattern("XXX")
          .toFormatter(Locale.ROOT)
          .withResolverStyle(ResolverStyle.STRICT);

  private MeshTime() {}

  /**
   * Parses an RFC 3339 time, truncated to milliseconds since the epoch. Returns -1 for invalid
   * text.
   */
  static long millis(String text) {
    try {
      String readable = BEYOND_NANOS.matcher(text).replaceFirst("$1");
      return OffsetDateTime.parse(readable, RFC_3339).toInstant().toEpochMilli();
    } catch (DateTimeException e) {
      return -1;
    }
  }

  /** Formats the time in UTC, omitting a zero fraction. */
  static String text(long millis) {
    return Instant.ofEpochMilli(millis).toString();
  }
}
