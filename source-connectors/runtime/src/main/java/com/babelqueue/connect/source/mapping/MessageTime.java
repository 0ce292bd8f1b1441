package com.babelqueue.connect.source.mapping;

import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.broker.model.dialect.BrokerDialect;
import com.babelqueue.connect.broker.model.dialect.Dialects;
import com.babelqueue.connect.source.Delivery;
import java.time.DateTimeException;
import java.time.OffsetDateTime;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the time at which a message was sent, according to its broker or its producer. Stateless.
 */
final class MessageTime {
  private static final Set<String> BROKER_TIME_HEADERS =
      Set.copyOf(Dialects.each(BrokerDialect::timeHeader));

  /** Matches epoch milliseconds, optionally followed by the counter of a Redis stream id. */
  private static final Pattern MILLIS = Pattern.compile("(\\d{1,15})(-\\d+)?");

  private MessageTime() {}

  /** Returns the broker's time of the message in epoch ms; null if it has none. */
  static @Nullable Long sent(Delivery delivery) {
    for (NativeHeader header : delivery.metadata()) {
      if (BROKER_TIME_HEADERS.contains(header.name())) {
        return millis(header.value());
      }
    }
    return null;
  }

  /** Returns the producer's timestamp, or else {@link #sent}. */
  static @Nullable Long own(Delivery delivery) {
    Long own = millis(delivery.properties().get(MessageProperty.TIMESTAMP));
    return own == null ? sent(delivery) : own;
  }

  private static @Nullable Long millis(@Nullable Object time) {
    if (time == null) {
      return null;
    }
    Matcher number = MILLIS.matcher(time.toString());
    try {
      long millis =
          number.matches()
              ? Long.parseLong(number.group(1))
              : OffsetDateTime.parse(time.toString()).toInstant().toEpochMilli();
      return millis > 0 ? millis : null;
    } catch (DateTimeException | ArithmeticException e) {
      return null;
    }
  }
}
