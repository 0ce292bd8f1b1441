package com.babelqueue.connect.sink.rabbitmq;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.rabbitmq.RabbitMqFailures;
import com.babelqueue.connect.broker.rabbitmq.RabbitMqProjection;
import com.babelqueue.connect.broker.rabbitmq.RabbitMqProperties;
import com.babelqueue.connect.broker.rabbitmq.UnfitMessageException;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.sink.OutboundMessage;
import com.babelqueue.connect.sink.Send;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.BlockedListener;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ShutdownSignalException;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Publishes over one channel with publisher confirms. The session ends with that channel, since
 * confirm sequence numbers are per channel.
 *
 * <p>The task thread opens it, publishes and closes it. The client's thread delivers confirms,
 * returns, resource alarms and the shutdown.
 */
final class PublishSession {
  private static final EscapingLogger LOG = EscapingLogger.of(PublishSession.class);

  static final String DELAY_HEADER = "x-delay";

  private final RabbitMqSinkConfig config;
  private final RabbitMqFailures failures;
  private final SizeLimit sizes;
  private final Consumer<BrokerException> lost;
  private final Connection connection;
  private final PublishChannel channel;
  private final ForbiddenRoutes forbidden;
  private final Topology topology;
  private final Routing routing;

  /**
   * Whether the broker closed the channel because the user lacked permission for a publish. Set by
   * any thread.
   */
  private volatile boolean closedByForbiddenRoute;

  /** Why the broker has blocked the connection, or null. Written by the client's thread. */
  private volatile @Nullable String blocked;

  /**
   * Opens a channel, and checks the fixed queue and exchanges.
   *
   * @param sizes learns the broker's size limit if a message exceeds it
   * @param delayQueues the task's delay queues
   * @param forbidden the task's forbidden routes
   * @param lost receives asynchronous failures of the channel
   * @throws BrokerException as {@code failures} classifies it; the caller must close the connection
   */
  PublishSession(
      RabbitMqSinkConfig config,
      RabbitMqFailures failures,
      SizeLimit sizes,
      DelayQueues delayQueues,
      ForbiddenRoutes forbidden,
      Consumer<BrokerException> lost,
      Connection connection)
      throws BrokerException {
    this.config = config;
    this.failures = failures;
    this.sizes = sizes;
    this.lost = lost;
    this.connection = connection;
    this.forbidden = forbidden;
    this.topology = new Topology(config, failures, delayQueues, connection);
    topology.prepare();
    this.routing = new Routing(config, topology);
    this.channel = PublishChannel.open(connection, failures);
  }

  /** Registers the listeners. Call this before the first publish. */
  void listen() {
    channel.listen(
        topology::markMissing,
        // Fails the connection, since treating the returned message's confirm as a success would
        // lose the message.
        () ->
            lost.accept(
                failures.inUse("the broker returned a message that matches no publish", null)),
        signal -> lost.accept(classify(signal)));
    connection.addBlockedListener(new Alarms());
  }

  /**
   * Publishes messages in order, without waiting for confirms. Once the broker blocks the
   * connection, the remaining messages are retried later: they would only fill buffers, and arrive
   * twice if the connection breaks.
   */
  void publish(List<Send> sends) throws BrokerException {
    String reason = null;
    Map<String, String> unavailable = new HashMap<>();
    for (Send send : sends) {
      // Once blocked, retry the rest of the batch even if the alarm clears, so that no message
      // overtakes a waiting one.
      reason = reason == null ? blocked : reason;
      if (reason == null) {
        publishOrRefuse(send, unavailable);
      } else {
        send.retry("the broker has blocked the connection: " + reason);
      }
    }
  }

  /**
   * Publishes a message, or refuses it if its dynamic destination is unavailable, so that other
   * destinations continue.
   *
   * @param unavailable the failure of each unavailable destination, whose later messages are
   *     refused too, to keep the order
   */
  private void publishOrRefuse(Send send, Map<String, String> unavailable) throws BrokerException {
    String destination = send.message().destination();
    if (!unavailable.containsKey(destination)) {
      try {
        publish(send);
        return;
      } catch (BrokerException e) {
        if (config.destination().isFixed() || !e.isRetriable() || !e.isOfPlace()) {
          throw e;
        }
        unavailable.put(destination, e.getMessage());
      }
    }
    // Use the same reason code as for a negative confirm from an unavailable queue.
    send.refused("nacked", Objects.requireNonNull(unavailable.get(destination)));
  }

  private void publish(Send send) throws BrokerException {
    OutboundMessage message = send.message();
    Route route;
    AMQP.BasicProperties properties;
    try {
      route = routing.of(message);
      properties = properties(config, message, route);
      sizes.check(message.body(), properties, connection.getFrameMax());
    } catch (UnfitMessageException e) {
      if (e.reason().equals(Topology.NO_EXCHANGE)) {
        // Unroutable rather than rejected, since the exchange may be declared later.
        send.unroutable(e.reason(), String.valueOf(e.getMessage()));
      } else {
        send.rejected(e.reason(), String.valueOf(e.getMessage()));
      }
      return;
    }
    if (forbidden.contain(route)) {
      forbidden.publish(connection, send, route, properties);
      return;
    }
    try {
      channel.publish(send, route, properties);
    } catch (IOException | ShutdownSignalException e) {
      throw classify(e);
    }
  }

  /**
   * Whether heartbeats show the broker to be alive. Heartbeats continue while an alarm blocks
   * confirms.
   */
  boolean isAlive() {
    return channel.isOpen() && connection.getHeartbeat() > 0;
  }

  static AMQP.BasicProperties properties(
      RabbitMqSinkConfig config, OutboundMessage message, Route route)
      throws UnfitMessageException {
    AMQP.BasicProperties projected =
        message.isRaw()
            ? RabbitMqProjection.ofRaw(message.headers())
            : RabbitMqProjection.of(message.envelope(), message.attempts(), message.headers());
    AMQP.BasicProperties properties =
        config
            .propertySettings()
            .addTo(RabbitMqProperties.write(projected, message.properties()), message);
    if (message.delay() != null && config.delayMode().usesQueues()) {
      // An expiration would end the delay early, and RabbitMQ removes the expiration on
      // dead-lettering anyway.
      return properties.builder().expiration(null).build();
    }
    if (route.delayMs() == null) {
      return properties;
    }
    Map<String, Object> headers = new HashMap<>();
    if (properties.getHeaders() != null) {
      headers.putAll(properties.getHeaders());
    }
    headers.put(DELAY_HEADER, route.delayMs());
    return properties.builder().headers(headers).build();
  }

  private BrokerException classify(Throwable failure) {
    sizes.learn(failure);
    Optional<String> refusal = failures.forbidden(failure).filter(this::isChosenByRecords);
    refusal.ifPresent(forbidden::add);
    // Never clear the flag: the task thread and the client's thread may both handle the shutdown,
    // and only the first of them finds the forbidden messages.
    closedByForbiddenRoute |= refusal.isPresent() && channel.unconfirmed().forbidden(refusal.get());
    if (closedByForbiddenRoute) {
      return failures.inUse(
          "the broker closed the channel because the user may not publish some messages", failure);
    }
    return failures.publishing(
        config.destinationSetting(), config.destination().isFixed(), failure);
  }

  /**
   * Whether a template, rather than a fixed setting, produced the refused exchange or routing key.
   */
  private boolean isChosenByRecords(String refusal) {
    return !config.destination().isFixed()
        || (config.routingKey() != null
            && !config.routingKey().isFixed()
            && Route.isKeyNamedIn(refusal));
  }

  /** Tracks the broker's memory and disk alarms. */
  private final class Alarms implements BlockedListener {
    @Override
    public void handleBlocked(String reason) {
      blocked = reason;
      LOG.warn(
          "RabbitMQ blocked the connection (resource alarm: {}); publishing is paused", reason);
    }

    @Override
    public void handleUnblocked() {
      blocked = null;
      LOG.info("RabbitMQ unblocked the connection; publishing resumes");
    }
  }
}
