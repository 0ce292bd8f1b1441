package com.babelqueue.connect.broker.rabbitmq;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.definition.ConfigSection;
import com.babelqueue.connect.broker.survey.QueueFacts;
import com.babelqueue.connect.broker.survey.QueueFacts.State;
import com.babelqueue.connect.broker.survey.QueueSurvey;
import com.babelqueue.connect.config.EnumSetting;
import com.babelqueue.connect.config.Setting;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ShutdownSignalException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the configured queues exist, or declares them (RMQ-1).
 *
 * <p>Checking is the default, since declaring an existing queue with different properties fails.
 *
 * <p>A forbidden check is skipped, since reading or publishing may still be allowed. RabbitMQ 4.2.6
 * and 4.3.0 demand the configure permission for a check, and later versions any permission on the
 * queue or exchange. A sink that publishes through the default exchange has none on its queue.
 *
 * <p>Immutable; for any thread that owns the channel.
 */
public final class QueueDeclaration {
  /** The prefix of the settings that are passed as queue declaration arguments. */
  public static final String ARGUMENTS_PREFIX = "rabbitmq.queue.arguments.";

  public static final Setting<Mode> DECLARE =
      Setting.oneOf("rabbitmq.queue.declare", Mode.PASSIVE)
          .medium(
              "Queue declaration",
              "How queues are declared at startup. passive checks that they exist. active "
                  + "creates missing queues from the rabbitmq.queue.* settings, but never a "
                  + "queue found by a wildcard. none skips the check, for users without "
                  + "permission for it.");

  private static final Setting<QueueType> TYPE =
      Setting.oneOf("rabbitmq.queue.type", QueueType.DEFAULT)
          .low(
              "Queue type",
              "The type of the queues that rabbitmq.queue.declare=active creates; default uses the virtual host's default queue type.");

  static final Setting<Boolean> DURABLE =
      Setting.flag("rabbitmq.queue.durable", true)
          .low(
              "Durable queues",
              "Whether the queues that rabbitmq.queue.declare=active creates survive a broker restart.");

  private static final Setting<List<String>> BINDINGS =
      Setting.list("rabbitmq.queue.bindings", List.of())
          .medium(
              "Bindings",
              "The existing exchanges to which the connector binds the queues it declares, each with an "
                  + "optional routing key: events=orders.#,broadcasts. Removing a binding here does not "
                  + "remove it from the broker.");

  private static final String TYPE_ARGUMENT = "x-queue-type";
  private final Mode mode;
  private final QueueType type;
  private final boolean durable;
  private final List<String> bindings;
  private final Map<String, Object> arguments;

  /**
   * @param config parsed with a definition that {@link #define} added the keys to
   */
  public QueueDeclaration(AbstractConfig config) {
    this.mode = DECLARE.of(config);
    this.type = TYPE.of(config);
    this.durable = DURABLE.of(config);
    this.bindings = BINDINGS.of(config);
    this.arguments = new TreeMap<>();
    config
        .originalsWithPrefix(ARGUMENTS_PREFIX)
        .forEach((name, value) -> arguments.put(name, argument(String.valueOf(value).strip())));
  }

  private QueueDeclaration(QueueDeclaration other, Mode mode, List<String> bindings) {
    this.mode = mode;
    this.type = other.type;
    this.durable = other.durable;
    this.bindings = bindings;
    this.arguments = other.arguments;
  }

  /** Returns a declaration that never creates the queue, but still adds the bindings. */
  public QueueDeclaration ofExisting() {
    return declares() ? new QueueDeclaration(this, Mode.PASSIVE, bindings) : this;
  }

  /** Adds the declaration's keys to a definition. */
  public static void define(ConfigDef def) {
    new ConfigSection(def, "RabbitMQ queues")
        .add(DECLARE)
        .addWith(Map.of(DECLARE, "active"), TYPE, BINDINGS, DURABLE);
  }

  /** Whether queues are checked or declared: the mode is passive or active. */
  public boolean asks() {
    return mode != Mode.NONE;
  }

  /** Whether missing queues are created (active declaration). */
  public boolean declares() {
    return mode == Mode.ACTIVE;
  }

  public boolean hasArgument(String name) {
    return arguments.containsKey(name);
  }

  /** The value of an argument that queues are declared with; null for none. */
  public @Nullable Object argumentOf(String name) {
    return arguments.get(name);
  }

  public boolean declaresQuorum() {
    return declares() && type == QueueType.QUORUM;
  }

  public void warnOfUnsupportedType(RabbitMqSettings broker) {
    if (declares() && type == QueueType.STREAM) {
      broker.warnOfUnsupportedStreams(TYPE.key());
    }
  }

  /**
   * Reports invalid combinations of settings.
   *
   * @param problems takes the key at fault and a message
   */
  public void check(BiConsumer<String, String> problems) {
    if (mode != Mode.ACTIVE) {
      for (String name : arguments.keySet()) {
        String key = ARGUMENTS_PREFIX + name;
        problems.accept(key, key + " needs " + DECLARE + "=" + EnumSetting.text(Mode.ACTIVE));
      }
    }
    if (mode != Mode.ACTIVE && !bindings.isEmpty()) {
      problems.accept(
          BINDINGS.key(), BINDINGS + " needs " + DECLARE + "=" + EnumSetting.text(Mode.ACTIVE));
    }
    for (String binding : bindings) {
      if (exchange(binding).isEmpty()
          || RabbitMqProjection.isTooLong(exchange(binding))
          || RabbitMqProjection.isTooLong(routingKey(binding))) {
        problems.accept(
            BINDINGS.key(),
            "has an entry without an exchange, or with an exchange or routing key over 255 bytes; write exchange=key");
      }
    }
    if (arguments.containsKey(TYPE_ARGUMENT)) {
      String key = ARGUMENTS_PREFIX + TYPE_ARGUMENT;
      problems.accept(key, key + " is not allowed; use " + TYPE);
    }
    if ((type == QueueType.QUORUM || type == QueueType.STREAM) && !durable) {
      problems.accept(
          DURABLE.key(),
          DURABLE + " must be true, since quorum queues and streams are always durable");
    }
  }

  /**
   * Checks or declares a queue, and adds its bindings. A refusal closes the channel.
   *
   * @param queueSetting the key that names the queue
   * @return false if the check was forbidden, which also closes the channel
   * @throws BrokerException if the queue is missing or has other properties, or the broker is
   *     unavailable
   */
  public boolean apply(
      Channel channel, String queue, String queueSetting, RabbitMqFailures failures)
      throws BrokerException {
    try {
      switch (mode) {
        case NONE -> {}
        case PASSIVE -> channel.queueDeclarePassive(queue);
        case ACTIVE -> channel.queueDeclare(queue, durable, false, false, arguments());
      }
    } catch (IOException | ShutdownSignalException e) {
      if (mode == Mode.PASSIVE && bindings.isEmpty() && RabbitMqFailures.lacksPermission(e)) {
        return false;
      }
      throw failures.queue(queue, queueSetting, e);
    }
    for (String binding : bindings) {
      try {
        channel.queueBind(queue, exchange(binding), routingKey(binding));
      } catch (IOException | ShutdownSignalException e) {
        throw failures.exchange(exchange(binding), BINDINGS.key(), e);
      }
    }
    return true;
  }

  /** The same on a new channel, which a refusal or a forbidden check may close. */
  public boolean apply(
      Connection connection, String queue, String queueSetting, RabbitMqFailures failures)
      throws BrokerException {
    try {
      Channel channel = failures.channelOf(connection);
      boolean allowed = apply(channel, queue, queueSetting, failures);
      channel.abort();
      return allowed;
    } catch (IOException | ShutdownSignalException e) {
      throw failures.inUse("cannot check queue " + queue, e);
    }
  }

  private static String exchange(String binding) {
    int key = binding.indexOf('=');
    return key < 0 ? binding : binding.substring(0, key).strip();
  }

  private static String routingKey(String binding) {
    int key = binding.indexOf('=');
    return key < 0 ? "" : binding.substring(key + 1).strip();
  }

  /**
   * Checks whether the queue's declaration would succeed, without creating anything.
   *
   * @param connection open; each check uses a new channel, since a refusal closes it
   * @throws BrokerException when {@link #apply} would throw it for the queue; bindings are not
   *     checked
   */
  public void probe(
      Connection connection, String queue, String queueSetting, RabbitMqFailures failures)
      throws BrokerException {
    if (mode != Mode.ACTIVE || exists(connection, queue, failures)) {
      new QueueDeclaration(this, mode, List.of()).apply(connection, queue, queueSetting, failures);
    }
  }

  /**
   * Checks that the bindings' exchanges exist.
   *
   * @param connection as for {@link #probe}
   * @throws BrokerException if an exchange is missing, or the broker is unavailable
   */
  public void probeExchanges(Connection connection, RabbitMqFailures failures)
      throws BrokerException {
    for (String binding : bindings) {
      checkExchange(connection, exchange(binding), BINDINGS.key(), failures);
    }
  }

  /**
   * Checks that an exchange exists.
   *
   * @param connection as for {@link #probe}
   * @param setting the key that names the exchange
   */
  public static void checkExchange(
      Connection connection, String exchange, String setting, RabbitMqFailures failures)
      throws BrokerException {
    try (Channel channel = failures.channelOf(connection)) {
      channel.exchangeDeclarePassive(exchange);
    } catch (IOException | TimeoutException | ShutdownSignalException e) {
      if (!RabbitMqFailures.lacksPermission(e)) {
        throw failures.exchange(exchange, setting, e);
      }
    }
  }

  /**
   * Adds a queue's state and counts to the survey.
   *
   * @param connection as for {@link #probe}
   */
  public void describe(
      Connection connection, QueueFacts queue, RabbitMqFailures failures, QueueSurvey survey) {
    survey.attempt(
        "whether a queue exists, and its counts (needs a permission on the queue)",
        () -> {
          try (Channel channel = failures.channelOf(connection)) {
            Optional<QueueCounts> counts = QueueCounts.of(channel, queue.name, System::nanoTime);
            queue.state = State.EXISTS;
            // A stream's counts include messages already read, and omit its consumers.
            if (queue.kind == null && counts.isPresent()) {
              queue.consumers = counts.get().consumers();
              queue.waiting = (long) counts.get().messages();
            }
          } catch (IOException | TimeoutException | ShutdownSignalException e) {
            if (!RabbitMqFailures.isMissing(e)) {
              throw failures.inUse("cannot count messages", e);
            }
            queue.state = declares() ? State.CREATED : State.MISSING;
          }
          survey.add(queue);
        });
  }

  private static boolean exists(Connection connection, String queue, RabbitMqFailures failures)
      throws BrokerException {
    try (Channel channel = connection.createChannel()) {
      channel.queueDeclarePassive(queue);
      return true;
    } catch (IOException | TimeoutException | ShutdownSignalException e) {
      BrokerException judged = failures.queue(queue, DECLARE.key(), DECLARE.key(), e);
      if (judged.isRetriable()) {
        throw judged;
      }
      return false;
    }
  }

  private Map<String, Object> arguments() {
    Map<String, Object> all = new TreeMap<>(arguments);
    if (type != QueueType.DEFAULT) {
      all.put(TYPE_ARGUMENT, EnumSetting.text(type));
    }
    return all;
  }

  private static Object argument(String value) {
    if (value.equals("true") || value.equals("false")) {
      return Boolean.valueOf(value);
    }
    try {
      return Long.valueOf(value);
    } catch (NumberFormatException e) {
      return value;
    }
  }

  enum Mode {
    PASSIVE,
    ACTIVE,
    NONE
  }

  enum QueueType {
    DEFAULT,
    CLASSIC,
    QUORUM,
    STREAM
  }
}
