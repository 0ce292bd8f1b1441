package com.babelqueue.connect.envelope;

import org.jspecify.annotations.Nullable;

/**
 * The rule that combines a broker's delivery count and the envelope's {@code attempts} into the
 * number of earlier attempts. The first delivery counts as 0 (ATT-1), and the rule never changes
 * the message (ATT-3).
 *
 * <p>The broker's count may be any integral number or its decimal text, as String or UTF-8 bytes.
 * The count is ignored if it is absent, negative, unreadable or larger than an int. Stateless.
 */
public enum AttemptsRule {
  /**
   * The header {@code bq-attempts} if readable, even if lower than the envelope's {@code attempts};
   * otherwise the envelope's {@code attempts} (KFK-4).
   */
  KAFKA("bq-attempts", 0),
  /** The larger of {@code attempts} and {@code ApproximateReceiveCount} - 1 (SQS-5). */
  SQS("sqs.approximate.receive.count", 1),
  /** The larger of {@code attempts} and {@code DeliveryCount} - 1 (ASB-3). */
  SERVICEBUS("servicebus.delivery.count", 1),
  /** The larger of {@code attempts} and {@code RedeliveryCount} (PUL-3). */
  PULSAR("pulsar.redelivery.count", 0),
  /** The larger of {@code attempts} and AMQP's 0-based {@code delivery-count} (ART-3). */
  ARTEMIS("artemis.delivery.count", 0),
  /** The larger of {@code attempts} and JMS's 1-based {@code JMSXDeliveryCount} - 1 (ART-3). */
  ARTEMIS_JMS("JMSXDeliveryCount", 1),
  /** The larger of {@code attempts} and {@code x-attempts} (RMQ-4). */
  RABBITMQ("x-attempts", 0),
  /** Uses only the envelope's {@code attempts} (RED-5). */
  NONE("", 0);

  private final String countHeader;
  private final int firstDelivery;

  AttemptsRule(String countHeader, int firstDelivery) {
    this.countHeader = countHeader;
    this.firstDelivery = firstDelivery;
  }

  /**
   * Returns the record header that carries the broker's count by default; empty for {@link #NONE}.
   */
  public String countHeader() {
    return countHeader;
  }

  /**
   * Returns the number of earlier attempts according to this rule.
   *
   * @param bodyAttempts {@link Envelope#attempts()}
   * @param nativeCount the broker's count; null if it gave none
   */
  public int reconcile(int bodyAttempts, @Nullable Object nativeCount) {
    if (this == NONE) {
      return bodyAttempts;
    }
    long count = Integers.nonNegative(nativeCount);
    if (count == Integers.NONE || count > Integer.MAX_VALUE) {
      return bodyAttempts;
    }
    return this == KAFKA ? (int) count : Math.max(bodyAttempts, (int) count - firstDelivery);
  }
}
