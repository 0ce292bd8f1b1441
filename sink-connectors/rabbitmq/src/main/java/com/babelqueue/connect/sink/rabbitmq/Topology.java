package com.babelqueue.connect.sink.rabbitmq;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.definition.ConnectionKeys;
import com.babelqueue.connect.broker.rabbitmq.QueueDeclaration;
import com.babelqueue.connect.broker.rabbitmq.RabbitMqFailures;
import com.babelqueue.connect.broker.rabbitmq.RabbitMqProjection;
import com.babelqueue.connect.broker.rabbitmq.UnfitMessageException;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.sink.rabbitmq.DelayQueues.Target;
import com.babelqueue.connect.sink.rabbitmq.RabbitMqSinkConfig.DelayMode;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ShutdownSignalException;
import java.io.IOException;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Checks that queues and exchanges exist, and declares them if configured. A fixed destination is
 * handled on connecting, and any other when a message first needs it. Each request uses a separate
 * channel, since a refusal closes its channel and fails every unconfirmed publish there.
 *
 * <p>Owned by the task thread, or by the validating thread.
 */
final class Topology {
  private static final EscapingLogger LOG = EscapingLogger.of(Topology.class);

  /**
   * The maximum number of cached queue, exchange and binding names: more than a typical broker has.
   */
  private static final int MAX_KNOWN = 10_000;

  /** The reason code for a record that names a missing exchange. */
  static final String NO_EXCHANGE = "no_exchange";

  private static final String DELAYED_TYPE = "x-delayed-message";

  private final RabbitMqSinkConfig config;
  private final RabbitMqFailures failures;
  private final Connection connection;
  private final Set<String> known = new HashSet<>();

  /** The queues that the broker reported missing, to be redeclared. Any thread may add one. */
  private final Set<String> gone = ConcurrentHashMap.newKeySet();

  private final @Nullable DelayQueues delayQueues;

  Topology(
      RabbitMqSinkConfig config,
      RabbitMqFailures failures,
      @Nullable DelayQueues delayQueues,
      Connection connection) {
    this.config = config;
    this.failures = failures;
    this.connection = connection;
    this.delayQueues = delayQueues;
  }

  /**
   * Checks or declares the fixed queue and exchanges.
   *
   * @throws BrokerException naming the setting at fault, or an outage
   */
  void prepare() throws BrokerException {
    String fixed = fixedDestination();
    if (fixed != null && !config.toExchange()) {
      applyDeclaration(fixed);
    }
    checkExchanges();
  }

  /**
   * Makes the checks of {@link #prepare}, without creating anything.
   *
   * @throws BrokerException if {@link #prepare} would throw it
   */
  void probe() throws BrokerException {
    config.declaration().probeExchanges(connection, failures);
    String fixed = fixedDestination();
    if (fixed != null && !config.toExchange()) {
      config.declaration().probe(connection, fixed, RabbitMqSinkConfig.QUEUE.key(), failures);
    }
    checkExchanges();
  }

  private @Nullable String fixedDestination() {
    return config.destination().isFixed() ? config.destination().render("") : null;
  }

  private void checkExchanges() throws BrokerException {
    String fixed = fixedDestination();
    if (fixed != null && config.toExchange()) {
      QueueDeclaration.checkExchange(
          connection, fixed, RabbitMqSinkConfig.EXCHANGE.key(), failures);
    }
    if (config.delayMode() == DelayMode.EXCHANGE) {
      QueueDeclaration.checkExchange(
          connection, config.delayExchange(), RabbitMqSinkConfig.DELAY_EXCHANGE.key(), failures);
      // The status command skips checking the exchange's type, since the broker logs that check as
      // an error.
      if (config.declaration().asks() && !ConnectionKeys.isStatusCheck(config)) {
        requireDelayed(config.delayExchange());
      }
    }
  }

  /** Records that a queue was deleted or has expired. Callable from any thread. */
  void markMissing(String queue) {
    if (gone.size() < MAX_KNOWN) {
      gone.add(queue);
    }
  }

  /**
   * Declares a queue that a record names, or that has disappeared, if declaring is enabled.
   *
   * @throws UnfitMessageException if the broker refuses the queue that the record names
   */
  void needQueue(String queue) throws BrokerException, UnfitMessageException {
    boolean fixed = config.destination().isFixed();
    if (!config.declaration().declares()
        || (!gone.remove(queue) && (fixed || !isNew("queue " + queue)))) {
      return;
    }
    try {
      applyDeclaration(queue);
    } catch (BrokerException e) {
      if (fixed) {
        throw e;
      }
      known.remove("queue " + queue);
      throw blameDestination(e, RabbitMqSinkConfig.QUEUE.key(), RabbitMqProjection.ILLEGAL);
    }
  }

  /**
   * Checks an exchange that a record names, since a publish to a missing one would close the
   * channel.
   *
   * @throws UnfitMessageException if it is missing
   */
  void needExchange(String exchange) throws BrokerException, UnfitMessageException {
    if (config.destination().isFixed() || !isNew("exchange " + exchange)) {
      return;
    }
    try {
      QueueDeclaration.checkExchange(
          connection, exchange, RabbitMqSinkConfig.EXCHANGE.key(), failures);
    } catch (BrokerException e) {
      known.remove("exchange " + exchange);
      throw blameDestination(e, RabbitMqSinkConfig.EXCHANGE.key(), NO_EXCHANGE);
    }
  }

  /**
   * Declares a durable delay queue, whose messages expire into {@code queue} (DLY-3).
   *
   * @param name the delay queue's name
   * @return the queue to publish to
   * @throws UnfitMessageException if the broker cannot provide the delay
   */
  String needDelayQueue(String name, String queue, long delayMs)
      throws BrokerException, UnfitMessageException {
    // delayQueues is null only during validation, which sends nothing.
    DelayQueues queues = Objects.requireNonNull(delayQueues);
    Target target = queues.target(name);
    boolean wasDeleted = gone.remove(target.queue());
    if (!wasDeleted && queues.isReady(name)) {
      return target.queue();
    }
    if (!queues.hasCapacityFor(name)) {
      throw new UnfitMessageException(
          Routing.DELAY,
          "declaring delay queue " + name + " would exceed " + RabbitMqSinkConfig.DELAY_QUEUES_MAX);
    }
    try {
      // Check the destination first: a message that expires into a missing queue is lost.
      if (!applyDeclaration(queue)
          && config.delayMode() == DelayMode.QUEUE
          && isNew("unchecked " + queue)) {
        LOG.warn(
            "Cannot check that queue {} exists, and its delayed messages are lost if it does not. Grant the user any permission on the queue, or set {}=quorum",
            queue,
            RabbitMqSinkConfig.DELAY);
      }
      target =
          declareDelayQueue(
              queues,
              name,
              wasDeleted,
              new DelayQueueDeclaration(
                  () -> failures.channelOf(connection), failures, queue, delayMs));
    } catch (BrokerException e) {
      throw blameRecord(
          blameRecord(e, RabbitMqSinkConfig.QUEUE.key(), Routing.DELAY),
          RabbitMqSinkConfig.DELAY.key(),
          Routing.DELAY);
    }
    queues.add(name, target, delayMs);
    return target.queue();
  }

  private Target declareDelayQueue(
      DelayQueues queues, String name, boolean wasDeleted, DelayQueueDeclaration declaration)
      throws BrokerException {
    Target target = queues.target(name);
    if (config.delayMode() == DelayMode.QUORUM) {
      declaration.declareQuorum(name);
      return target;
    }
    if (queues.isClassicDisabled) {
      return declaration.declareWithoutClassic(name);
    }
    try {
      // Keep using a substitute classic queue once it is chosen, since messages in two queues could
      // overtake each other.
      if (!target.queue().equals(name) || (!wasDeleted && queues.isKnownAsClassic(name))) {
        declaration.declareClassic(target.queue());
        return target;
      }
      return declaration.chooseAndDeclare(name);
    } catch (BrokerException e) {
      queues.isClassicDisabled = RabbitMqFailures.isQueueTypeDisabled(e);
      throw e;
    }
  }

  /**
   * Binds a queue to the delayed-message exchange, which silently drops a due message that has no
   * route.
   *
   * @throws UnfitMessageException if the queue does not exist
   */
  void needBinding(String queue) throws BrokerException, UnfitMessageException {
    if (!isNew("binding " + queue)) {
      return;
    }
    try (Channel channel = failures.channelOf(connection)) {
      channel.queueBind(queue, config.delayExchange(), queue);
    } catch (IOException | TimeoutException | ShutdownSignalException e) {
      BrokerException failure =
          failures.queue(
              queue, RabbitMqSinkConfig.QUEUE.key(), RabbitMqSinkConfig.DELAY_EXCHANGE.key(), e);
      if (failures.forbidden(e).isPresent()) {
        LOG.warn(
            "Delayed messages for queue {} are lost unless the queue is bound to exchange {}, and the user has no permission to bind the queue; add the binding: {}",
            queue,
            config.delayExchange(),
            failure.getMessage());
        return;
      }
      known.remove("binding " + queue);
      throw blameRecord(failure, RabbitMqSinkConfig.QUEUE.key(), Routing.DELAY);
    }
  }

  /**
   * Rejects the record, instead of failing the task, if the failure concerns the given setting.
   *
   * @param setting the setting whose failures are blamed on the record
   * @return the failure, if it names another setting or none
   * @throws UnfitMessageException if the failure names this setting
   */
  private static BrokerException blameRecord(BrokerException failure, String setting, String reason)
      throws UnfitMessageException {
    if (setting.equals(failure.setting())) {
      throw new UnfitMessageException(reason, failure.getMessage());
    }
    return failure;
  }

  /**
   * Works like {@link #blameRecord}, and also blames the record for a non-retriable failure of its
   * destination, such as a missing permission.
   */
  private static BrokerException blameDestination(
      BrokerException failure, String setting, String reason) throws UnfitMessageException {
    if (failure.isOfPlace() && !failure.isRetriable()) {
      throw new UnfitMessageException(reason, failure.getMessage());
    }
    return blameRecord(failure, setting, reason);
  }

  /** Checks or declares a queue; returns false if the user may not check it. */
  private boolean applyDeclaration(String queue) throws BrokerException {
    return config.declaration().apply(connection, queue, RabbitMqSinkConfig.QUEUE.key(), failures);
  }

  /**
   * Checks that an exchange has the type x-delayed-message, since any other type would deliver
   * immediately (DLY-2). Only a declaration reveals the type. The broker compares the type first,
   * so an error about another attribute means that the type is right.
   */
  private void requireDelayed(String exchange) throws BrokerException {
    try (Channel channel = failures.channelOf(connection)) {
      channel.exchangeDeclare(exchange, DELAYED_TYPE, true);
    } catch (IOException | TimeoutException | ShutdownSignalException e) {
      if (!RabbitMqFailures.differsElsewhere(e, "type")) {
        throw failures.exchange(exchange, RabbitMqSinkConfig.DELAY_EXCHANGE.key(), e);
      }
    }
  }

  private boolean isNew(String name) {
    if (known.size() >= MAX_KNOWN) {
      known.clear();
    }
    return known.add(name);
  }
}
