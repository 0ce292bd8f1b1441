package com.babelqueue.connect.source.rabbitmq;

import com.babelqueue.connect.broker.settings.ValueCheck;
import com.babelqueue.connect.source.DeliveryBuilder;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/**
 * A quorum queue's delivery limit, and what happens to a message that exceeds it.
 *
 * @param count 0 for no limit
 * @param deadLetters whether the queue is known to have a dead-letter exchange
 */
record DeliveryLimit(int count, boolean deadLetters) {
  static final DeliveryLimit NONE = new DeliveryLimit(0, false);

  static final String ARGUMENT = "x-delivery-limit";

  /** The default limit from RabbitMQ 4 on. */
  private static final long DEFAULT = 20;

  private static final String ADVICE =
      "If a policy changes the limit or gives the queue a dead-letter exchange, set"
          + " rabbitmq.delivery.limit.by.policy or rabbitmq.dead.letters.by.policy";

  static final ConfigDef.Validator VALIDATOR =
      ValueCheck.ofText("empty, -1, or a number of deliveries", DeliveryLimit::check);

  /**
   * Resolves a quorum queue's limit as RabbitMQ does: the lower of argument and policy wins;
   * negative means unlimited.
   *
   * @param argument the queue argument's limit; null if unset
   * @param policy the policy's limit; null if unset
   * @param limitedByDefault whether the broker applies a default limit
   */
  static DeliveryLimit of(
      @Nullable Long argument,
      @Nullable Long policy,
      boolean limitedByDefault,
      boolean deadLetters) {
    long limit;
    if (argument != null && policy != null) {
      limit = argument < 0 || policy < 0 ? Math.max(argument, policy) : Math.min(argument, policy);
    } else if (argument != null) {
      limit = argument;
    } else if (policy != null) {
      limit = policy;
    } else {
      limit = limitedByDefault ? DEFAULT : -1;
    }
    // Raise a limit of 0 to 1, since the broker still makes the first delivery.
    return limit < 0
        ? NONE
        : new DeliveryLimit((int) Math.min(Integer.MAX_VALUE, Math.max(1, limit)), deadLetters);
  }

  /** Whether a message is lost when it reaches the limit. */
  boolean drops() {
    return count > 0 && !deadLetters;
  }

  /**
   * Describes the limit in a delivery. RabbitMQ limits the redeliveries, not the first delivery.
   */
  void addTo(DeliveryBuilder delivery) {
    delivery.deliveryLimit(count).keptAtLimit(deadLetters);
    if (drops() && count < Integer.MAX_VALUE) {
      delivery.lastDelivery(count + 1, ADVICE);
    }
  }

  private static void check(String key, String text) {
    if (!text.matches("|-1|\\d{1,9}")) {
      throw new ConfigException(key, text, "must be " + VALIDATOR);
    }
  }
}
