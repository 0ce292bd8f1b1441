package com.babelqueue.connect.broker.rules;

import com.babelqueue.connect.broker.kafka.KafkaSettings;
import java.time.Duration;

/**
 * Rules that warn when a sink's dead letters would expire too soon. Connect copies the failed
 * record's timestamp to its dead letter, so Kafka may delete an old record's dead letter at once.
 * Stateless.
 */
public final class DeadLetterAge {
  public static final Duration DEFAULT_RETENTION = Duration.ofDays(7);

  private DeadLetterAge() {}

  /**
   * Returns the age from which a record's dead letter would expire too soon: six sevenths of the
   * retention.
   */
  public static Duration critical(Duration retention) {
    return retention.minus(retention.dividedBy(DEFAULT_RETENTION.toDays()));
  }

  /**
   * Whether a sink's dead letters are written by Connect's dead-letter queue instead of by the sink
   * itself.
   */
  public static boolean applies(ConnectorSettings sink) {
    return sink.toleratesErrors()
        && sink.has(Keys.ERRORS_TOPIC)
        && !(sink.has(KafkaSettings.BOOTSTRAP_SERVERS) && canWriteItsOwn(sink));
  }

  /** Returns a sentence that says how to keep dead letters from expiring early. */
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
