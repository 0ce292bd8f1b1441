package com.babelqueue.connect.broker.rules;

import com.babelqueue.connect.broker.kafka.KafkaSettings;
import java.time.Duration;

/**
 * Rules for the age of a sink's dead letters. Connect gives a dead letter its record's timestamp,
 * so Kafka deletes an old record's dead letter at the next retention check. Stateless.
 */
public final class DeadLetterAge {
  /** Kafka's default {@code retention.ms}. */
  public static final Duration DEFAULT_RETENTION = Duration.ofDays(7);

  private DeadLetterAge() {}

  /** Returns the age from which a dead letter expires too soon: six sevenths of the retention. */
  public static Duration critical(Duration retention) {
    return retention.minus(retention.dividedBy(DEFAULT_RETENTION.toDays()));
  }

  /** Whether Connect writes a sink's dead letters to a topic, and not the sink itself. */
  public static boolean applies(ConnectorSettings sink) {
    return sink.toleratesErrors()
        && sink.has(Keys.ERRORS_TOPIC)
        && !(sink.has(KafkaSettings.BOOTSTRAP_SERVERS) && canWriteItsOwn(sink));
  }

  /** Returns the remedy, as a sentence. */
  public static String remedy(ConnectorSettings sink) {
    return "Give topic %s message.timestamp.type=LogAppendTime%s."
        .formatted(
            sink.text(Keys.ERRORS_TOPIC),
            canWriteItsOwn(sink)
                ? ", or set kafka.bootstrap.servers, so that the sink writes dead letters with the current time"
                : "");
  }

  private static boolean canWriteItsOwn(ConnectorSettings sink) {
    return ConverterRules.firstDecoding(sink).isEmpty();
  }
}
