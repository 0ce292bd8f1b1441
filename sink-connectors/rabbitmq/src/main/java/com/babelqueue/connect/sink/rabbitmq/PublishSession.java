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
 * One channel with publisher confirms, from its opening to its end, which is also the life of its
 * publish sequence numbers.
 *
 * <p>The task's thread opens it, publishes and closes it. The client's thread brings confirms,
 * returns, the broker's alarms and the end.
 */
final class PublishSession {
  private static final EscapingLogger LOG = EscapingLogger.of(PublishSession.class);

  private static final String DELAY_HEADER = "x-delay";

  private final RabbitMqSinkConfig config;
  private final RabbitMqFailures failures;
  private final SizeLimit sizes;
  private final Consumer<BrokerException> lost;
  private final Connection connection;
  private final PublishChannel channel;
  private final ForbiddenRoutes forbidden;
  private final Topology topology;
  private final Routing routing;

  /** Whether the channel ended for messages that may not be published; any thread. */
  private volatile boolean isOfMessages;

  /** Why the broker has stopped reading; null while it reads. Written by the client's thread. */
  private volatile @Nullable String blocked;

  /**
   * Opens a channel on a connection and looks for what the settings fix.
   *
   * @param sizes takes the broker's limit should it close the channel for it
   * @param delayQueues those of the task
   * @param forbidden what the user may not publish to, of the task too
   * @param lost takes what ends the channel outside of any call
   * @throws BrokerException as the failure table says; the connection is the caller's to close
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

  /** Begins to listen; before the first publish. */
  void listen() {
    channel.listen(
        topology::isGone,
        // Taking its confirm for a success would lose it.
        () -> lost.accept(failures.inUse("a returned message is none that was published", null)),
        signal -> lost.accept(judged(signal)));
    connection.addBlockedListener(new Alarms());
  }

  /**
   * Publishes messages in this order, without waiting for any confirm. Once the broker has stopped
   * reading, the rest is to be tried again later, since what is written then only fills buffers and
   * arrives twice when the connection breaks.
   */
  void publish(List<Send> sends) throws BrokerException {
    String reason = null;
    Map<String, String> unavailable = new HashMap<>();
    for (Send send : sends) {
      // Once for all that follow: a later message must not overtake one that has to wait.
      reason = reason == null ? blocked : reason;
      if (reason == null) {
        publishOrRefuse(send, unavailable);
      } else {
        send.retry("the broker has blocked the connection: " + reason);
      }
    }
  }

  /**
   * Keeps the outage of a queue that a record chose from holding up the other destinations.
   *
   * @param unavailable why, by destination; later messages must not overtake the first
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
    // The code of a publish to that queue, had it not been declared first.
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
        // Somebody may declare it.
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
      throw judged(e);
    }
  }

  /** Whether the broker is there: it beats even while an alarm keeps it from confirming. */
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
      // It would end the wait in the delay queue early, and RabbitMQ removes it there anyway.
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

  private BrokerException judged(Throwable failure) {
    sizes.learn(failure);
    Optional<String> refusal = failures.forbidden(failure).filter(this::isChosenByRecords);
    refusal.ifPresent(forbidden::add);
    // The task's thread and the client's may both see the end, and only one finds the messages.
    isOfMessages |= refusal.isPresent() && channel.unconfirmed().forbidden(refusal.get());
    if (isOfMessages) {
      return failures.inUse("the broker closed the channel over messages that it forbids", failure);
    }
    return failures.publishing(
        config.destinationSetting(), config.destination().isFixed(), failure);
  }

  /** Whether records chose what the broker refuses: the exchange, or the routing key. */
  private boolean isChosenByRecords(String refusal) {
    return !config.destination().isFixed()
        || (config.routingKey() != null
            && !config.routingKey().isFixed()
            && Route.isKeyNamedIn(refusal));
  }

  /** The broker's alarms about memory and disk. */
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
