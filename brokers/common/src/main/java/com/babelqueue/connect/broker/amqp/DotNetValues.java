package com.babelqueue.connect.broker.amqp;

import com.babelqueue.connect.broker.message.LabeledValue;
import com.babelqueue.connect.broker.message.NativeText;
import java.math.BigInteger;
import java.net.URI;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import org.apache.qpid.proton.amqp.DescribedType;
import org.apache.qpid.proton.amqp.Symbol;
import org.apache.qpid.proton.amqp.UnknownDescribedType;
import org.jspecify.annotations.Nullable;

/** Reads and writes the described types of .NET: TimeSpan, DateTimeOffset and Uri. Stateless. */
final class DotNetValues {
  private static final String PREFIX = "com.microsoft:";
  private static final String TIME_SPAN = "timespan";
  private static final String DATE_TIME_OFFSET = "datetime-offset";
  private static final String ADDRESS = "uri";

  private static final Instant FIRST_TIME = Instant.parse("0001-01-01T00:00:00Z");
  private static final Instant LAST_TIME = Instant.parse("9999-12-31T23:59:59.9999999Z");

  private static final long TICKS_PER_SECOND = 10_000_000;
  private static final long NANOS_PER_TICK = 100;

  private DotNetValues() {}

  static boolean isTime(Instant time) {
    return !time.isBefore(FIRST_TIME) && !time.isAfter(LAST_TIME);
  }

  /**
   * Reads a .NET described type; null for any other type, or a value that does not match its type.
   */
  static @Nullable LabeledValue read(DescribedType value) {
    Object described = value.getDescribed();
    if (is(value, TIME_SPAN) && described instanceof Long ticks) {
      return new LabeledValue(TIME_SPAN, span(ticks).toString());
    }
    if (is(value, DATE_TIME_OFFSET) && described instanceof Long ticks) {
      return new LabeledValue(DATE_TIME_OFFSET, FIRST_TIME.plus(span(ticks)));
    }
    return is(value, ADDRESS) && described instanceof String text
        ? new LabeledValue(ADDRESS, text)
        : null;
  }

  /**
   * Writes a .NET described type; null for any other label, or a value that does not fit exactly.
   */
  static @Nullable DescribedType write(LabeledValue value) {
    String text = NativeText.of(value);
    try {
      Object described =
          switch (value.label()) {
            case TIME_SPAN -> ticks(Duration.parse(text));
            case DATE_TIME_OFFSET -> ticks(Instant.parse(text));
            // .NET cannot read a message with a malformed URI.
            case ADDRESS -> URI.create(text).toString();
            default -> null;
          };
      return described == null
          ? null
          : new UnknownDescribedType(Symbol.valueOf(PREFIX + value.label()), described);
    } catch (IllegalArgumentException | DateTimeException e) {
      return null;
    }
  }

  private static boolean is(DescribedType value, String label) {
    return Symbol.valueOf(PREFIX + label).equals(value.getDescriptor());
  }

  private static Duration span(long ticks) {
    return Duration.ofSeconds(ticks / TICKS_PER_SECOND, ticks % TICKS_PER_SECOND * NANOS_PER_TICK);
  }

  private static @Nullable Long ticks(Instant time) {
    return isTime(time)
        ? ticks(
            Duration.ofSeconds(time.getEpochSecond() - FIRST_TIME.getEpochSecond(), time.getNano()))
        : null;
  }

  private static @Nullable Long ticks(Duration span) {
    BigInteger ticks =
        BigInteger.valueOf(span.toSeconds())
            .multiply(BigInteger.valueOf(TICKS_PER_SECOND))
            .add(BigInteger.valueOf(span.toNanosPart() / NANOS_PER_TICK));
    return ticks.bitLength() < Long.SIZE && span.toNanosPart() % NANOS_PER_TICK == 0
        ? ticks.longValue()
        : null;
  }
}
