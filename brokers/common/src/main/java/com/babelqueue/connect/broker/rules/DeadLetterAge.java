package com.babelqueue.connect.broker.rules;

import com.babelqueue.connect.broker.kafka.KafkaSettings;
import java.time.Duration;

/**
 * Connect gives a sink's dead letter the time of its record, so Kafka deletes that of an old record
 * at its next retention check. Stateless.
 */
public final class DeadLetterAge {
  /** Kafka's default {@code retention.ms}. */
  public static final Duration DEFAULT_RETENTION = Duration.ofDays(7);

  private DeadLetterAge() {}

  /** From this age on, a dead letter has too little time left: a day of the default seven. */
  public static Duration critical(Duration retention) {
    return retention.minus(retention.dividedBy(DEFAULT_RETENTION.toDays()));
  }

  /** Whether Connect writes a sink's dead letters to a topic, and not the sink itself. */
  public static boolean applies(ConnectorSettings sink) {
    return sink.toleratesErrors()
        && sink.has(Keys.ERRORS_TOPIC)
        && !(sink.has(KafkaSettings.BOOTSTRAP_SERVERS) && canWriteItsOwn(sink));
  }

  /** A sentence. */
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
