package com.babelqueue.connect.sink.rabbitmq;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.rabbitmq.RabbitMqProjection;
import com.babelqueue.connect.broker.rabbitmq.UnfitMessageException;
import com.babelqueue.connect.config.AllowedNames;
import com.babelqueue.connect.config.NameTemplate;
import com.babelqueue.connect.sink.OutboundMessage;
import com.babelqueue.connect.sink.rabbitmq.RabbitMqSinkConfig.DelayMode;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Chooses a message's route: through the default exchange to a queue (RMQ-1), to an exchange with a
 * routing key, or to a delay queue or exchange. Owned by the task thread.
 */
final class Routing {
  /** The reason code for a delay that cannot be honoured (DLY-2). */
  static final String DELAY = "delay";

  /** The reason code for a routing key that the settings do not allow. */
  private static final String NOT_ALLOWED = "destination_not_allowed";

  private static final String DEFAULT_EXCHANGE = "";

  /** The longest delay that RabbitMQ and its delayed-message plugin support: about 49 days. */
  static final long MAX_DELAY_MS = 0xFFFF_FFFFL;

  private final RabbitMqSinkConfig config;

  /** The topology, or null in a preview, which declares nothing. */
  private final @Nullable Topology topology;

  private final boolean drops;

  /** The allowed routing keys, or null if all are allowed. */
  private final @Nullable AllowedNames routingKeys;

  Routing(RabbitMqSinkConfig config, @Nullable Topology topology) {
    this.config = config;
    this.topology = topology;
    this.drops = RabbitMqSinkConfig.UNROUTABLE.of(config) == RabbitMqSinkConfig.Unroutable.DROP;
    this.routingKeys = config.allowedRoutingKeys();
  }

  /**
   * Returns a message's route, after checking or declaring the queues and exchanges that it needs.
   *
   * @throws UnfitMessageException if the message can have no route
   * @throws BrokerException if the broker is unavailable or refuses the settings
   */
  Route of(OutboundMessage message) throws BrokerException, UnfitMessageException {
    String destination = name("the destination", message.destination());
    if (destination.isEmpty()) {
      throw new UnfitMessageException(
          RabbitMqProjection.ILLEGAL, "the destination is empty for this record");
    }
    String routingKey = config.toExchange() ? routingKey(message) : destination;
    // A reply's queue cannot be declared, and never returns once it is gone.
    boolean reply =
        destination.startsWith(RabbitMqSinkConfig.SERVER_NAMED) && !config.destination().isFixed();
    Duration delay = message.delay();
    // A zero or negative delay means no delay (DLY-1).
    if (delay != null && delay.toMillis() > 0) {
      if (reply) {
        // Each would cost a declaration or a binding, which the broker nearly always refuses.
        throw new UnfitMessageException(DELAY, "a reply to a server-named queue cannot be delayed");
      }
      return delayed(delay, routingKey);
    }
    if (config.toExchange()) {
      if (topology != null) {
        topology.needExchange(destination);
      }
      return new Route(destination, routingKey, true, null, drops);
    }
    if (topology != null && !reply) {
      topology.needQueue(destination);
    }
    return new Route(DEFAULT_EXCHANGE, destination, true, null, reply);
  }

  /**
   * Returns the routing key, which is empty if a variable has no value. The broker returns the
   * message if no binding matches.
   */
  private String routingKey(OutboundMessage message) throws UnfitMessageException {
    NameTemplate template = config.routingKey();
    String rendered = template == null ? null : message.render(template);
    if (template == null || rendered == null) {
      return "";
    }
    if (routingKeys != null && !template.isFixed() && !routingKeys.allow(rendered)) {
      throw new UnfitMessageException(
          NOT_ALLOWED,
          "the record chooses a routing key that "
              + RabbitMqSinkConfig.ROUTING_KEY_ALLOWED
              + " does not allow");
    }
    return name("the routing key", rendered);
  }

  private Route delayed(Duration delay, String routingKey)
      throws BrokerException, UnfitMessageException {
    if (config.delayMode() == DelayMode.NONE) {
      throw new UnfitMessageException(
          DELAY, "messages cannot be delayed with " + RabbitMqSinkConfig.DELAY + "=none");
    }
    long ms = delay.toMillis();
    if (ms > MAX_DELAY_MS) {
      throw new UnfitMessageException(
          DELAY,
          "a delay of " + ms + " ms is longer than the broker's limit of " + MAX_DELAY_MS + " ms");
    }
    if (config.delayMode() == DelayMode.EXCHANGE) {
      if (!config.toExchange() && topology != null) {
        topology.needBinding(routingKey);
      }
      // Not mandatory: the plugin would return every delayed message as unroutable.
      return new Route(config.delayExchange(), routingKey, false, ms, false);
    }
    if (DelayQueues.expiresAfter(ms) > MAX_DELAY_MS) {
      throw new UnfitMessageException(
          DELAY,
          "a delay of " + ms + " ms is too long for a delay queue; the limit is about 49 days");
    }
    // Quorum and classic delay queues have different names, since a queue cannot change its type. A
    // source's queue wildcard matches neither name.
    String infix = config.delayMode() == DelayMode.QUORUM ? ".quorum.delay." : ".delay.";
    String waiting = name("the delay queue's name", routingKey + infix + ms);
    String queue = topology == null ? waiting : topology.needDelayQueue(waiting, routingKey, ms);
    return new Route(DEFAULT_EXCHANGE, queue, true, null, false);
  }

  private static String name(String what, String name) throws UnfitMessageException {
    if (RabbitMqProjection.isTooLong(name)) {
      throw new UnfitMessageException(
          RabbitMqProjection.ILLEGAL,
          what + " is longer than " + RabbitMqProjection.MAX_SHORT_STRING_BYTES + " bytes");
    }
    return name;
  }
}
