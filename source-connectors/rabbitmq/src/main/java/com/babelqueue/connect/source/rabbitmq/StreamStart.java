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

/** Parses the start position of a stream. Stateless. */
final class StreamStart {
  private static final Set<String> WORDS = Set.of("first", "last", "next");

  private static final String FORM =
      "first, last, next, an offset, or a time such as 2026-01-31T00:00:00Z";

  static final ConfigDef.Validator VALIDATOR = ValueCheck.ofText(FORM, (key, text) -> parse(text));

  private StreamStart() {}

  /**
   * Parses the setting.
   *
   * @return a keyword, an offset or a time, as the client sends it; null if empty
   * @throws ConfigException for any other value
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
   * Returns where to restart a stream that has delivered nothing yet, so that messages published
   * meanwhile are not skipped.
   *
   * @param position the original start
   * @param since how long ago reading began
   */
  static Object again(Object position, Duration since) {
    // An offset such as "5s" means five seconds ago, by the broker's own clock.
    return position.equals("next") || position.equals("last")
        ? since.toSeconds() + 1 + "s"
        : position;
  }
}
