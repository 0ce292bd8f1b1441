package com.babelqueue.connect.source.rabbitmq;

import com.babelqueue.connect.broker.settings.ValueCheck;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.Set;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/** Reads where to begin with a stream. Stateless. */
final class StreamStart {
  private static final Set<String> WORDS = Set.of("first", "last", "next");

  private static final String FORM =
      "first, last, next, an offset, or a time such as 2026-01-31T00:00:00Z";

  static final ConfigDef.Validator VALIDATOR = ValueCheck.ofText(FORM, (key, text) -> parse(text));

  private StreamStart() {}

  /**
   * Parses the setting.
   *
   * @return one of the broker's words, an offset or a time, as the client sends it; null for none
   * @throws ConfigException when it is something else
   */
  static @Nullable Object parse(String value) {
    if (value.isEmpty()) {
      return null;
    }
    if (WORDS.contains(value)) {
      return value;
    }
    try {
      return value.matches("\\d+") ? Long.valueOf(value) : Date.from(Instant.parse(value));
    } catch (DateTimeException | IllegalArgumentException e) {
      throw new ConfigException(RabbitMqSourceConfig.STREAM_OFFSET.key(), value, "must be " + FORM);
    }
  }

  /**
   * Where to begin anew with a stream that has given nothing yet, so that nothing is passed over
   * that came meanwhile.
   *
   * @param place where it began
   * @param since how long ago that was
   */
  static Object again(Object place, Duration since) {
    // The broker takes a length of time by its own clock, in whole seconds.
    return place.equals("next") || place.equals("last") ? since.toSeconds() + 1 + "s" : place;
  }
}
