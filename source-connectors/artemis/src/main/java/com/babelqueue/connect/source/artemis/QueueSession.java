package com.babelqueue.connect.source.artemis;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.artemis.ArtemisConnections;
import com.babelqueue.connect.broker.artemis.ArtemisFailures;
import com.babelqueue.connect.broker.artemis.internal.WriteBatch;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.PushReceiver;
import com.babelqueue.connect.source.SourceConfig;
import com.babelqueue.connect.source.flow.CreditAllocator;
import com.babelqueue.connect.source.flow.WakeupSignal;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.apache.qpid.jms.JmsConnection;
import org.jspecify.annotations.Nullable;

/**
 * One connection with its JMS sessions and consumers.
 *
 * <p><b>Limit.</b> The client grants new credit as soon as a message is taken, however many
 * messages are unsettled. So capacity is reserved for the consumers' prefetch, which normally keeps
 * prefetched and unsettled messages together within {@code max.in.flight.messages}.
 *
 * <p>Owned by the engine's thread, except {@link #signal}.
 */
final class QueueSession implements PushReceiver.Session, AutoCloseable {
  /** Qpid's session mode for settling single messages. JMS has no constant for it. */
  private static final int INDIVIDUAL_ACKNOWLEDGE = 101;

  /** The client's property that chooses how a message is settled. */
  private static final String SETTLEMENT = "JMS_AMQP_ACK_TYPE";

  /**
   * The target number of queues per JMS session. It is low because the client iterates over all of
   * a session's consumers for each message received.
   */
  private static final int QUEUES_PER_SESSION = 50;

  private static final int MAX_SESSIONS = 16;

  private final ArtemisSourceConfig config;
  private final int maxInFlight;
  private final boolean classic;
  private final long epoch;
  private final ArtemisFailures failures;
  private final SessionSignals signals;
  private final CreditAllocator<String> credit;
  private final JmsConnection connection;

  /** The client's timeout for closing the connection, in ms; zero or less means no timeout. */
  private final long closeTimeout;

  private final List<Session> sessions = new ArrayList<>();
  private final QueueConsumers consumers;

  /** The number of messages taken and not settled. */
  private int unsettled;

  /**
   * Connects.
   *
   * @param epoch the number of the session
   * @param ticker a monotonic clock, in nanoseconds
   */
  QueueSession(
      ArtemisSourceConfig config,
      ArtemisConnections connections,
      DeliveryLimits limits,
      CreditAllocator<String> credit,
      long epoch,
      LongSupplier ticker)
      throws BrokerException {
    this.config = config;
    this.maxInFlight = SourceConfig.MAX_IN_FLIGHT_MESSAGES.of(config);
    this.epoch = epoch;
    this.failures = connections.failures();
    this.signals = new SessionSignals(failures);
    ArtemisPrefetch prefetch =
        new ArtemisPrefetch(credit.budget(), config.largestMessage(), signals);
    this.credit = credit;
    this.consumers =
        new QueueConsumers(
            config.queues(),
            config.attachment(),
            queue -> sessions.get(Math.floorMod(queue.hashCode(), sessions.size())),
            signals,
            prefetch,
            credit,
            new DeliveryReader(epoch, limits, prefetch),
            limits,
            failures,
            ticker);
    this.connection = connections.open(factory -> factory.setPrefetchPolicy(prefetch), signals);
    this.classic = ArtemisConnections.isClassic(connection);
    this.closeTimeout = connection.getCloseTimeout();
    if (closeTimeout > 0) {
      // The close timeout also applies to closing a consumer, which the broker confirms only after
      // sending all prefetched messages. Timing out would end the connection and cause duplicates.
      connection.setCloseTimeout(Math.max(closeTimeout, connection.getRequestTimeout()));
    }
  }

  /**
   * Checks every queue, without receiving anything. Call it first.
   *
   * @param trial whether this only tests that the queues can be read
   */
  void check(boolean trial) throws BrokerException {
    Attachment attachment = Prefixes.resolve(connection, config, failures);
    openSessions(config.queues().size());
    consumers.probe(trial ? attachment.forTrial() : attachment);
    if (epoch > 1) {
      // The broker may still be requeuing what the last session had buffered.
      consumers.postpone();
    }
    DeadLetterAddresses.check(connection, config, attachment);
  }

  private void openSessions(int queues) throws BrokerException {
    try {
      while (sessions.size() < Math.max(1, Math.min(MAX_SESSIONS, queues / QUEUES_PER_SESSION))) {
        sessions.add(connection.createSession(false, INDIVIDUAL_ACKNOWLEDGE));
      }
    } catch (JMSException e) {
      throw failures.inUse("cannot open a session", e);
    }
  }

  /** See {@link QueueConsumers#switchTo}. */
  boolean switchTo(List<String> queues, Attachment resolved) throws BrokerException {
    signals.signal.check();
    openSessions(queues.size());
    return consumers.switchTo(queues, resolved);
  }

  @Override
  public @Nullable String dropFailedQueue() {
    return consumers.dropFailedQueue();
  }

  Attachment attachment() {
    return consumers.attachment();
  }

  boolean isClassic() {
    return classic;
  }

  @Override
  public WakeupSignal signal() {
    return signals.signal;
  }

  /** See {@link com.babelqueue.connect.source.Receiver#receive}. */
  List<Delivery> receive(int maxMessages, long maxBytes, Duration wait)
      throws BrokerException, InterruptedException {
    signals.signal.check();
    consumers.checkOpen();
    if (classic && unsettled > 0) {
      consumers.postpone();
    }
    boolean overflowed = credit.budget().hasOverflowed();
    if (overflowed || !consumers.ensureOpen(unsettled > 0)) {
      signals.signal.await(QueueConsumers.REQUEUE_DELAY);
      return List.of();
    }
    // Reserve at most half the capacity for prefetch: one credit per queue could otherwise leave no
    // capacity to receive.
    int reserved =
        consumers.areWithoutPrefetch() ? 0 : Math.min(credit.reserved(), maxInFlight / 2);
    // A paused queue's messages may fill maxInFlight. The engine then raises maxMessages, so that
    // the other queues can be read.
    int free = credit.hasPaused() ? maxMessages : maxInFlight - unsettled - reserved;
    if (free <= 0) {
      signals.signal.await(wait);
      return List.of();
    }
    List<Delivery> taken = take(Math.min(maxMessages, free), maxBytes, wait);
    unsettled += taken.size();
    return credit.budget().hasOverflowed() ? withBodies(taken) : taken;
  }

  /**
   * Returns the messages before the first with an empty body, and releases the rest. After a byte
   * budget overflow, a body may be empty because it was discarded on arrival.
   */
  private List<Delivery> withBodies(List<Delivery> taken) throws BrokerException {
    List<Delivery> whole =
        taken.stream().takeWhile(delivery -> delivery.body().length > 0).toList();
    settle(taken.subList(whole.size(), taken.size()), AmqpOutcome.RELEASED);
    credit.budget().requeued((long) taken.size() - whole.size());
    return whole;
  }

  private List<Delivery> take(int max, long maxBytes, Duration wait)
      throws BrokerException, InterruptedException {
    List<Delivery> taken = consumers.poll(max, maxBytes);
    if (!taken.isEmpty() || wait.isZero()) {
      return taken;
    }
    if (consumers.areWithoutPrefetch()) {
      return consumers.pull(wait);
    }
    signals.signal.await(signals::hasAvailable, wait);
    return consumers.poll(max, maxBytes);
  }

  void suspend() throws BrokerException {
    signals.signal.check();
    consumers.checkOpen();
    consumers.suspend();
  }

  void drain() throws BrokerException {
    signals.signal.check();
    consumers.close();
  }

  void settle(List<Delivery> deliveries, AmqpOutcome outcome) throws BrokerException {
    signals.signal.checkConnection();
    try {
      acknowledge(deliveries, outcome);
      if (config.isExactlyOnce()) {
        awaitRoundTrip();
      }
    } catch (JMSException e) {
      throw failures.inUse("cannot settle", e);
    }
  }

  private void acknowledge(List<Delivery> deliveries, AmqpOutcome outcome) throws JMSException {
    WriteBatch batch = WriteBatch.open();
    try {
      for (Delivery delivery : deliveries) {
        if (delivery.epoch() == epoch) {
          Message message = (Message) delivery.handle();
          message.setIntProperty(SETTLEMENT, outcome.code());
          message.acknowledge();
          unsettled--;
          consumers.settled(delivery);
        }
      }
    } finally {
      batch.close();
    }
  }

  /**
   * Waits until the broker has processed the settlements, which it does not confirm. The broker
   * handles a connection's frames in order, so its response to opening a session is proof. Closing
   * a session is no proof: that call returns normally on a lost connection.
   */
  private void awaitRoundTrip() throws JMSException {
    connection.createSession(false, Session.AUTO_ACKNOWLEDGE).close();
  }

  @Override
  public void close() {
    connection.setCloseTimeout(closeTimeout);
    ArtemisConnections.close(connection);
    credit.budget().reset();
  }
}
