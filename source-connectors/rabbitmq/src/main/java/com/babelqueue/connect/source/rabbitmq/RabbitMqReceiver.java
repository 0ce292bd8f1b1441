package com.babelqueue.connect.source.rabbitmq;

import static com.babelqueue.connect.source.Receiver.connected;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.rabbitmq.RabbitMqConnections;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.QueueReceiver;
import com.babelqueue.connect.source.Receiver;
import com.babelqueue.connect.source.SourceConfig;
import com.babelqueue.connect.source.flow.CreditAllocator;
import com.babelqueue.connect.source.flow.CreditTerms;
import com.rabbitmq.client.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Set;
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

  /** How long a queue may take to requeue what a closed channel left. */
  private static final Duration REQUEUE_WAIT = Duration.ofSeconds(3);

  private final RabbitMqConnections connections;

  /** Outlives sessions, as a recovery has to. Owned by the engine's thread. */
  private final CreditAllocator<String> credit;

  /** The present session, null while closed; written by the engine's thread, read by any. */
  private volatile @Nullable ChannelSession session;

  /** Owned by the engine's thread. */
  private long epoch;

  private final InspectedQueues inspected = new InspectedQueues();

  /** Queues whose prefetch overflowed in the last session. Owned by the engine's thread. */
  private Set<String> overflowed = Set.of();

  RabbitMqReceiver(RabbitMqSourceConfig config) {
    super(config);
    this.connections = new RabbitMqConnections(config.broker(), config.connectionName());
    this.credit = CreditAllocator.of(config, CreditTerms.refilledOnSettlement());
  }

  @Override
  public void open() throws BrokerException {
    long next = epoch + 1;
    Connection connection = connections.open();
    session =
        ChannelSession.open(config, connections.failures(), credit, inspected, next, connection);
    epoch = next;
    try {
      connected(session).awaitRequeued(overflowed, REQUEUE_WAIT);
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
    // The inspection finds a missing queue too, and of many each look is seconds.
    if (!inspected.isEmpty() || config.declaration().declares() || config.queues().size() == 1) {
      connected(session).lookForQueues(config);
    }
    inspected.update(config, connections.failures(), connection);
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
      connected(session).suspend();
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  /** What was pushed has no lock to renew, and waits in the buffer. */
  @Override
  public List<Delivery> late() throws BrokerException {
    try {
      connected(session).cancelIfSuspended();
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
    return List.of();
  }

  private static BrokerException interrupted(InterruptedException cause) {
    Thread.currentThread().interrupt();
    return BrokerException.outage("interrupted while waiting for the broker", cause);
  }

  @Override
  public boolean needsReconnect() {
    ChannelSession current = session;
    return current != null && current.hasOverflowed();
  }

  /** Whether the broker has pushed more than is kept, while kept messages may still wait. */
  boolean hasOverflowed() {
    return credit.budget().hasOverflowed();
  }

  @Override
  public void isolate(boolean oneAtATime) {
    credit.isolate(oneAtATime);
  }

  @Override
  public long takeRequeued() {
    return credit.budget().takeRequeued();
  }

  /** Nothing needs to be handed back by name: what was pushed goes back with the channel. */
  @Override
  public List<Delivery> drain(Duration wait) throws BrokerException, InterruptedException {
    connected(session).drain(wait);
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
    return Math.min(most, Math.max(1, credit.safeCapacity() / 4));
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
      overflowed = current.overflowedQueues();
    }
  }
}
