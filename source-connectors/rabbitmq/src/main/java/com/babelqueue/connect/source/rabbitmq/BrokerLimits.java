package com.babelqueue.connect.source.rabbitmq;

import com.babelqueue.connect.logging.EscapingLogger;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ShutdownSignalException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The broker's limits on consuming. Clients cannot query them, so each is parsed from the close
 * reason of a connection that exceeded it.
 *
 * <p>An instance outlives connections. Owned by the engine's thread.
 */
final class BrokerLimits {
  private static final EscapingLogger LOG = EscapingLogger.of(BrokerLimits.class);

  /** Amazon MQ's default for {@code consumer_max_per_channel}. */
  private static final int ASSUMED_CONSUMERS = 10;

  private static final Pattern CONSUMERS =
      Pattern.compile("reached maximum \\(([1-9]\\d{0,8})\\) of consumers per channel");

  /** Matches the close reason for too many unacknowledged messages on CloudAMQP's shared plans. */
  private static final Pattern UNACKNOWLEDGED =
      Pattern.compile("Too many unacked messages \\(max ([1-9]\\d{0,8})\\)");

  /**
   * Matches the close reason for exceeding a channel quota that all connections of a user or node
   * share.
   */
  private static final Pattern CHANNELS =
      Pattern.compile("number of channels opened .* has reached the maximum");

  private boolean fewChannels;
  private int consumers = Integer.MAX_VALUE;
  private int unacknowledged = Integer.MAX_VALUE;

  /** Learns a limit from a closed connection, if the broker closed it for exceeding one. */
  void learn(Connection ended) {
    ShutdownSignalException signal = ended.getCloseReason();
    if (signal == null || !(signal.getReason() instanceof AMQP.Connection.Close close)) {
      return;
    }
    Matcher refusal = CONSUMERS.matcher(close.getReplyText());
    if (refusal.find()) {
      consumers = Integer.parseInt(refusal.group(1));
    }
    fewChannels |= refusal.reset().usePattern(CHANNELS).find();
    if (refusal.reset().usePattern(UNACKNOWLEDGED).find()) {
      unacknowledged = Integer.parseInt(refusal.group(1));
      LOG.warn(
          "The broker closed the connection because it allows only {} unacknowledged messages. The task now stays within that limit. Lower {} to avoid this reconnect after each start",
          unacknowledged,
          RabbitMqSourceConfig.MAX_IN_FLIGHT_MESSAGES);
    }
  }

  /**
   * How many queues a channel may serve, reserving one of the channel's consumers for {@link
   * WaitingRedeliveries}.
   */
  int queuesPerChannel() {
    return Math.max(1, (fewChannels ? consumers : Math.min(consumers, ASSUMED_CONSUMERS)) - 1);
  }

  /** How many consumers a channel may have; unlimited until the broker has refused a consumer. */
  int consumersPerChannel() {
    return consumers;
  }

  /** How many messages a connection may leave unacknowledged. */
  int unacknowledged() {
    return unacknowledged;
  }
}
