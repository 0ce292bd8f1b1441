package com.babelqueue.connect.source.settings;

import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.config.Setting;
import java.util.HashMap;
import java.util.Map;

/**
 * The settings and defaults of exactly-once. Connect's own key {@code exactly.once.support} enables
 * the mode, and Connect checks that the worker supports it. Stateless.
 */
public final class ExactlyOnceSettings {
  public static final String SUPPORT = Keys.EXACTLY_ONCE;

  /**
   * The highest {@code max.in.flight.messages} with exactly-once. An offset must fit into one 1 MiB
   * record, and lists all messages in flight plus the messages left unsettled when a connection was
   * lost.
   */
  public static final int MAX_IN_FLIGHT = 10_000;

  public static final Setting<IdenticalMessages> IDENTICAL_MESSAGES =
      Setting.oneOf(Keys.IDENTICAL_MESSAGES, IdenticalMessages.MAY_LOSE)
          .withHiddenDefault()
          .low(
              "Identical messages",
              "What an exactly-once source does after a crash if a redelivered message "
                  + "equals one already in Kafka. may-lose skips the message, which can lose the "
                  + "second of two identical messages. Choose may-lose if every message has a "
                  + "unique id. may-duplicate writes the message again and loses nothing. "
                  + "Applies to RabbitMQ queues, Redis lists and Artemis.");

  public static final String REQUIRED = "required";

  private ExactlyOnceSettings() {}

  /** The risk to take if a redelivery cannot be distinguished from a new, identical message. */
  public enum IdenticalMessages {
    MAY_LOSE,
    MAY_DUPLICATE
  }

  public static boolean isAskedFor(Map<String, ?> settings) {
    return REQUIRED.equalsIgnoreCase(String.valueOf(settings.get(SUPPORT)));
  }

  /**
   * Returns the defaults that differ with exactly-once. Connect sends nothing to Kafka while it
   * commits, so large transactions are best: a batch is half of the in-flight limit, and the other
   * half is received meanwhile.
   *
   * @param settings the user's settings, which take precedence
   */
  public static Map<String, Object> defaults(
      Map<String, ?> settings, Setting<Integer> inFlight, Setting<Integer> batch) {
    Map<String, Object> defaults = new HashMap<>();
    if (isAskedFor(settings)) {
      defaults.put(inFlight.key(), MAX_IN_FLIGHT);
      defaults.put(batch.key(), MAX_IN_FLIGHT / 2);
      defaults.keySet().removeAll(settings.keySet());
    }
    return defaults;
  }
}
