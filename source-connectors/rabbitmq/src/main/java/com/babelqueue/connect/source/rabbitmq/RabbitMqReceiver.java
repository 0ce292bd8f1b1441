package com.babelqueue.connect.source.rabbitmq;

import static com.babelqueue.connect.source.Receiver.connected;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.rabbitmq.RabbitMqConnections;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.QueueReceiver;
import com.babelqueue.connect.source.Receiver;
import com.babelqueue.connect.source.SourceConfig;
import com.rabbitmq.client.Connection;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Receives from RabbitMQ as it likes to deliver: it pushes, within a prefetch, and each channel
 * counts deliveries anew, so that every {@link #open} is an epoch of its own.
 *
 * <p>Pushing begins with the first {@link #receive} and after each {@link #suspend}, so that
 * nothing is taken from a queue that nobody polls for. The prefetch of all queues together stays
 * within {@link SourceConfig#MAX_IN_FLIGHT_MESSAGES}, but for one message of each of many. There
 * are no locks; a broker that closes the channel because deliveries were unsettled for too long
 * (consumer_timeout) begins a new epoch.
 *
 * <p>Threads as {@link Receiver} says.
 */
final class RabbitMqReceiver extends QueueReceiver<RabbitMqSourceConfig> {
  /** One frame may settle a whole run, so the batch is large; it never waits for long. */
  private static final int SETTLEMENT_BATCH = 250;

  /** With exactly once the broker answers each batch. */
  private static final int ANSWERED_BATCH = 1_000;

  private final RabbitMqConnections connections;

  /** Owned by the engine's thread. */
  private Prefetch prefetch;

  /** The present session, null while closed; written by the engine's thread, read by any. */
  private volatile @Nullable ChannelSession session;

  /** Owned by the engine's thread. */
  private long epoch;

  /**
   * Whether the queues have been found to be good. Each look leaves a line in the broker's log, so
   * there is none after every lost connection. Owned by the engine's thread.
   */
  private boolean inspected;

  RabbitMqReceiver(RabbitMqSourceConfig config) {
    super(config);
    this.connections = new RabbitMqConnections(config.broker(), config.connectionName());
    this.prefetch = Prefetch.of(config);
  }

  /** Those that are new have been inspected by whoever found them. */
  @Override
  public void read(SourceConfig other) {
    super.read(other);
    prefetch = Prefetch.of(config);
  }

  @Override
  public void open() throws BrokerException {
    long next = epoch + 1;
    Connection connection = connections.open();
    session = ChannelSession.open(config, connections.failures(), prefetch, next, connection);
    epoch = next;
    // The inspection finds a missing queue too, and of many each look is seconds.
    if (inspected || config.declaration().declares() || config.queues().size() == 1) {
      connected(session).lookForQueues(config);
    }
    if (!inspected) {
      new QueueInspection(config, connections.failures(), connection).run();
      inspected = true;
    }
  }

  @Override
  public List<Delivery> receive(int maxMessages, long maxBytes, Duration wait)
      throws BrokerException, InterruptedException {
    return connected(session).receive(maxMessages, maxBytes, wait);
  }

  @Override
  public void wakeup() {
    ChannelSession current = session;
    if (current != null) {
      current.wakeup();
    }
  }

  @Override
  public void suspend() throws BrokerException {
    try {
      connected(session).cancel();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw BrokerException.outage("interrupted while it stopped consuming", e);
    }
  }

  /** Nothing needs to be handed back by name: what was pushed goes back with the channel. */
  @Override
  public List<Delivery> drain(Duration wait) throws BrokerException {
    connected(session).drain();
    return List.of();
  }

  @Override
  public boolean mayBeStalled() throws BrokerException {
    return new QueueInspection(config, connections.failures(), connected(session).connection())
        .findsMessages();
  }

  @Override
  public long epoch() {
    return epoch;
  }

  @Override
  public int settlementBatch() {
    int most = config.isExactlyOnce() ? ANSWERED_BATCH : SETTLEMENT_BATCH;
    return Math.min(most, Math.max(1, prefetch.slots() / 4));
  }

  @Override
  public List<Unsettled> accept(List<Delivery> deliveries) throws BrokerException {
    connected(session).accept(deliveries);
    return List.of();
  }

  /**
   * RabbitMQ stores its own reason in {@code x-death}; ours has no place there. A queue without a
   * dead-letter exchange drops what is rejected.
   */
  @Override
  public List<Unsettled> reject(List<Delivery> deliveries, String reason) throws BrokerException {
    connected(session).reject(deliveries);
    return List.of();
  }

  @Override
  public List<Unsettled> release(List<Delivery> deliveries) throws BrokerException {
    connected(session).release(deliveries);
    return List.of();
  }

  @Override
  public void close() {
    ChannelSession current = session;
    session = null;
    if (current != null) {
      current.close();
    }
  }
}
