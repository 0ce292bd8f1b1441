package com.babelqueue.connect.cli.console;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses and formats human-readable times and durations. Stateless. */
public final class Times {
  private static final Pattern SPAN = Pattern.compile("(\\d{1,5})([smhd]?)");

  private Times() {}

  /** Formats the time since a timestamp, as in 45s, 12m, 30h or 9d; "-" for null. */
  public static String age(@Nullable Long millis, Clock clock) {
    if (millis == null) {
      return "-";
    }
    return span(Duration.ofMillis(Math.max(0, clock.millis() - millis)));
  }

  /** Formats a duration in one unit, such as {@code 90s} or {@code 3d}. */
  public static String span(Duration age) {
    if (age.toSeconds() < 120) {
      return age.toSeconds() + "s";
    }
    if (age.toMinutes() < 120) {
      return age.toMinutes() + "m";
    }
    return age.toHours() < 48 ? age.toHours() + "h" : age.toDays() + "d";
  }

  /** Formats a timestamp as ISO 8601 in UTC. */
  public static @Nullable String iso(@Nullable Long millis) {
    return millis == null ? null : Instant.ofEpochMilli(millis).toString();
  }

  /**
   * Parses an age such as {@code 2h}, a date, or a time. The default time zone is UTC.
   *
   * @return null for anything else
   */
  public static @Nullable Instant point(String text, Clock clock) {
    Matcher span = SPAN.matcher(text);
    if (span.matches()) {
      return span.group(2).isEmpty() ? null : clock.instant().minus(duration(span));
    }
    try {
      if (text.length() <= "2026-01-31".length()) {
        return LocalDate.parse(text).atStartOfDay().toInstant(ZoneOffset.UTC);
      }
      String time = text.replace(' ', 'T');
      return time.matches(".*T.*[Z+-].*")
          ? OffsetDateTime.parse(time).toInstant()
          : LocalDateTime.parse(time).toInstant(ZoneOffset.UTC);
    } catch (DateTimeParseException e) {
      return null;
    }
  }

  private static Duration duration(Matcher span) {
    long amount = Long.parseLong(span.group(1));
    return switch (span.group(2)) {
      case "m" -> Duration.ofMinutes(amount);
      case "h" -> Duration.ofHours(amount);
      case "d" -> Duration.ofDays(amount);
      default -> Duration.ofSeconds(amount);
    };
  }

  /** Reads a positive duration; a bare number is seconds. */
  public static final class Span implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
      Matcher span = SPAN.matcher(text);
      if (!span.matches() || duration(span).isZero()) {
        throw new TypeConversionException("expected a duration such as 30s or 2m");
      }
      return duration(span);
    }
  }
}
