package com.babelqueue.connect.source.rabbitmq;

import com.babelqueue.connect.broker.settings.ValueCheck;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/**
 * How often a quorum queue takes a message back, and what it does with it then.
 *
 * @param count 0 where there is no limit
 * @param deadLetters whether the queue is known to have a dead-letter exchange
 */
record DeliveryLimit(int count, boolean deadLetters) {
  static final DeliveryLimit NONE = new DeliveryLimit(0, false);

  /** The queue argument that sets it. */
  static final String ARGUMENT = "x-delivery-limit";

  /** From RabbitMQ 4 on. */
  private static final long DEFAULT = 20;

  /** For the setting that repeats a policy's limit. */
  static final ConfigDef.Validator VALIDATOR =
      ValueCheck.ofText("empty, -1, or a number of deliveries", DeliveryLimit::check);

  /**
   * Resolves a quorum queue's limit as RabbitMQ does: the lower one wins, and negative is none.
   *
   * @param argument the queue's; null for none, like the policy's
   * @param limitedByDefault whether the broker sets one where nobody else does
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
    // A limit of 0 allows the first delivery too.
    return limit < 0
        ? NONE
        : new DeliveryLimit((int) Math.min(Integer.MAX_VALUE, Math.max(1, limit)), deadLetters);
  }

  /** Whether a message is lost when it reaches the limit. */
  boolean drops() {
    return count > 0 && !deadLetters;
  }

  private static void check(String key, String text) {
    if (!text.matches("|-1|\\d{1,9}")) {
      throw new ConfigException(key, text, "must be " + VALIDATOR);
    }
  }
}
