package com.babelqueue.connect.source.rabbitmq;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.rabbitmq.RabbitMqFailures;
import com.babelqueue.connect.broker.survey.QueueFacts;
import com.babelqueue.connect.broker.survey.QueueFacts.Effect;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ShutdownSignalException;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The relevant properties with which a queue was declared.
 *
 * <p>A client cannot query them. But the broker refuses a mismatched declaration, and names the
 * first difference with both values. Each probe is a declaration that sets one non-numeric argument
 * to a number, so it is always refused and never creates a queue. The arguments set to a number
 * are, in order, {@code x-queue-leader-locator} (quorum queues only), {@code
 * x-single-active-consumer} and {@code x-dead-letter-exchange}; RabbitMQ compares them in the
 * reverse order.
 *
 * @param autoDelete whether the queue is deleted when its last consumer ends
 * @param deadLetters whether its arguments name a dead-letter exchange
 * @param singleActiveConsumer whether only one consumer at a time gets messages
 * @param complete whether {@code singleActiveConsumer} was seen. RabbitMQ cuts a refusal at 255
 *     bytes, which hides a long value and all properties after it
 * @param deliveryLimit a quorum queue's {@code x-delivery-limit}; null for none
 * @param maxPriority a classic queue's {@code x-max-priority}; null for none
 * @param messageTtl the {@code x-message-ttl}; null for none
 */
record QueueProperties(
    boolean autoDelete,
    boolean deadLetters,
    boolean singleActiveConsumer,
    boolean complete,
    @Nullable Long deliveryLimit,
    @Nullable String maxPriority,
    @Nullable String messageTtl) {
  static final String DEAD_LETTER_EXCHANGE = "x-dead-letter-exchange";

  static final String SINGLE_ACTIVE_CONSUMER = "x-single-active-consumer";

  private static final String MAX_PRIORITY = "x-max-priority";
  private static final String MESSAGE_TTL = "x-message-ttl";
  private static final String AUTO_DELETE = "auto_delete";
  private static final String DURABLE = "durable";

  private static final String LEADER_LOCATOR = "x-queue-leader-locator";

  /** The most probes per round; brokers compare fewer properties than this. */
  private static final int MAX_PROBES = 24;

  /** Matches a refusal's property name, and its quoted current value, if any. */
  private static final Pattern DIFFERENCE =
      Pattern.compile(
          "inequivalent arg '([^']*)'.* current is (?:none|.*?'(.*?)')", Pattern.DOTALL);

  /**
   * Probes a queue's properties.
   *
   * @param connection open; each probe uses a new channel, since the refusal closes it
   * @param quorum whether to read the delivery limit and time to live of a quorum queue too
   * @return empty if the broker does not reveal them, as when the user may not declare the queue
   * @throws BrokerException on an outage
   */
  static Optional<QueueProperties> of(
      String queue, boolean quorum, Connection connection, RabbitMqFailures failures)
      throws BrokerException {
    if (!isRabbitMq(connection)) {
      // Other brokers word the refusal differently, and may also close the connection.
      return Optional.empty();
    }
    // A round of probes repeats each value that a refusal reveals, until the refusal names the
    // argument "last". If a value cannot be reproduced, the next round uses a "last" that RabbitMQ
    // compares earlier.
    List<String> lasts = List.of(LEADER_LOCATOR, SINGLE_ACTIVE_CONSUMER, DEAD_LETTER_EXCHANGE);
    for (String last : lasts.subList(quorum ? 0 : 1, lasts.size())) {
      Map<String, String> known = new HashMap<>();
      if (last.equals(LEADER_LOCATOR)) {
        known.put("x-queue-type", "quorum");
      }
      String refusal;
      do {
        refusal = refusal(queue, last, known, connection, failures);
      } while (learn(refusal, known) && !known.containsKey(last));
      if (known.containsKey(last)) {
        return Optional.of(of(known));
      }
      if (refusal.isEmpty()) {
        break;
      }
    }
    return Optional.empty();
  }

  /** Whether RabbitMQ compares this user's declarations with the queue. */
  static boolean mayProbe(String queue, Connection connection, RabbitMqFailures failures)
      throws BrokerException {
    return isRabbitMq(connection)
        && !refusal(queue, DEAD_LETTER_EXCHANGE, Map.of(), connection, failures).isEmpty();
  }

  /** Whether {@link #of} cannot reveal a queue's properties, even once the queue exists. */
  static boolean areHidden(String queue, Connection connection, RabbitMqFailures failures)
      throws BrokerException {
    if (!isRabbitMq(connection)) {
      return true;
    }
    // For a missing queue, RabbitMQ checks the permission, and then refuses the argument's type.
    String refusal = refusal(queue, DEAD_LETTER_EXCHANGE, Map.of(), connection, failures);
    return refusal.isEmpty()
        || (refusal.contains("inequivalent") && of(queue, false, connection, failures).isEmpty());
  }

  private static QueueProperties of(Map<String, String> known) {
    return new QueueProperties(
        Boolean.parseBoolean(known.get(AUTO_DELETE)),
        known.get(DEAD_LETTER_EXCHANGE) != null,
        Boolean.parseBoolean(known.get(SINGLE_ACTIVE_CONSUMER)),
        known.containsKey(SINGLE_ACTIVE_CONSUMER) || known.containsKey(LEADER_LOCATOR),
        typed(DeliveryLimit.ARGUMENT, known.get(DeliveryLimit.ARGUMENT)) instanceof Long limit
            ? limit
            : null,
        known.get(MAX_PRIORITY),
        known.get(MESSAGE_TTL));
  }

  /** Adds the arguments whose effect a Kafka topic lacks. */
  void addTo(QueueFacts queue) {
    if (maxPriority != null) {
      queue.addArgument(Effect.PRIORITIES, MAX_PRIORITY + "=" + maxPriority);
    }
    if (messageTtl != null) {
      queue.addArgument(Effect.TIME_TO_LIVE, MESSAGE_TTL + "=" + messageTtl);
    }
    if (singleActiveConsumer) {
      queue.addArgument(Effect.QUEUE_ORDER, SINGLE_ACTIVE_CONSUMER + "=true");
    }
  }

  /** Whether the broker is RabbitMQ, even under a custom product name. */
  static boolean isRabbitMq(Connection connection) {
    Map<String, Object> server = connection.getServerProperties();
    return String.valueOf(server.get("product")).contains("RabbitMQ")
        || String.valueOf(server.get("platform")).startsWith("Erlang");
  }

  static boolean isVersion3(Connection connection) {
    return String.valueOf(connection.getServerProperties().get("version")).startsWith("3.");
  }

  /** Adds the property that a refusal names; returns false if it names no new one. */
  private static boolean learn(String refusal, Map<String, String> known) {
    Matcher difference = DIFFERENCE.matcher(refusal);
    if (known.size() >= MAX_PROBES
        || !difference.find()
        || known.containsKey(difference.group(1))) {
      return false;
    }
    known.put(difference.group(1), difference.group(2));
    return true;
  }

  /**
   * Returns the broker's reason for refusing the declaration; empty if the refusal is not about the
   * properties.
   *
   * @param last the argument that is sent as a number, so that the declaration always fails
   */
  private static String refusal(
      String queue,
      String last,
      Map<String, String> known,
      Connection connection,
      RabbitMqFailures failures)
      throws BrokerException {
    Map<String, Object> arguments = new HashMap<>();
    arguments.put(last, 0);
    known.forEach((name, value) -> arguments.put(name, typed(name, value)));
    arguments.remove(DURABLE);
    arguments.remove(AUTO_DELETE);
    boolean durable = Boolean.parseBoolean(known.getOrDefault(DURABLE, "true"));
    boolean autoDelete = Boolean.parseBoolean(known.get(AUTO_DELETE));
    try (Channel channel = connection.createChannel()) {
      channel.queueDeclare(queue, durable, false, autoDelete, arguments);
      return "";
    } catch (IOException | TimeoutException | ShutdownSignalException e) {
      BrokerException judged =
          failures.queue(
              queue, RabbitMqSourceConfig.QUEUES.key(), RabbitMqSourceConfig.QUEUES.key(), e);
      if (judged.isRetriable()) {
        throw judged;
      }
      return RabbitMqFailures.unmet(e).orElse("");
    }
  }

  /** Converts the broker's text of an argument's value to the argument's type. */
  private static @Nullable Object typed(String name, @Nullable String value) {
    if (value == null || name.startsWith("x-dead-letter-")) {
      return value;
    }
    if (value.equals("true") || value.equals("false")) {
      return Boolean.valueOf(value);
    }
    return value.matches("-?\\d{1,18}") ? (Object) Long.valueOf(value) : value;
  }
}
