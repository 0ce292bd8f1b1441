package com.babelqueue.connect.source;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.metrics.SkippedMatches;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Receives and settles a broker's messages; each source connector implements it. The engine does
 * the rest for all brokers: limits, offsets, batching of acknowledgements, stopping, reconnects and
 * poison messages.
 *
 * <p><b>Where to start.</b> Extend {@link PullReceiver} for a client that blocks in its receive
 * call, and {@link PushReceiver} for one that pushes. Default methods are for features that only
 * some brokers have.
 *
 * <p><b>Order of calls.</b> First {@link #open()}, then any of the others, then {@link #close()}. A
 * reconnect opens the same receiver again. A stopping task calls {@link #drain}, settles its
 * messages, and closes.
 *
 * <p><b>Threads.</b> The engine's thread calls the methods and owns the client. The exceptions are
 * methods documented as callable by any thread, and the settlement methods if {@link
 * #settlementThreads()} is positive. The engine also runs while the connector is paused, to renew
 * locks. No call may block the engine's thread for more than about a second; {@link #open()} and
 * {@link #close()} may take a few seconds.
 *
 * <p><b>Failures.</b> After a retriable {@link BrokerException} the engine closes the receiver and
 * opens it again with backoff. A non-retriable failure is retried too, and fails the task once it
 * has lasted for {@code fatal.after.ms}. Deliveries of an older {@link #epoch()} are never settled;
 * the broker redelivers them.
 */
public interface Receiver extends AutoCloseable {
  /**
   * Sets the queues for the next {@link #open()}, when a wildcard's matches change (SOURCE-11) or a
   * queue cannot be read (SOURCE-16), unless {@link #switchQueues} has set them. Called while
   * closed, and only for a {@link QueueReceiver} or a broker that can list its queues. Does nothing
   * by default.
   *
   * @param config the receiver's settings, with the new queues
   */
  default void read(SourceConfig config) {}

  /**
   * Adds and drops queues on the open connection, so that the other queues lose no delivery, time
   * or order (SOURCE-11). The {@link #epoch()} stays, and the delivered messages of a dropped queue
   * can still be settled. A suspended receiver stays suspended.
   *
   * @param config the receiver's settings, with the new queues; they hold for later connections too
   * @return false, the default, if the change needs a reconnect. Until then the engine neither
   *     receives nor switches again
   * @throws BrokerException as {@link #receive} does; the next connection reads the new queues
   */
  default boolean switchQueues(SourceConfig config) throws BrokerException {
    return false;
  }

  /**
   * Stops reading the queue whose failure this receiver has just thrown, and keeps the connection
   * for the others (SOURCE-16). {@link #switchQueues} follows, and may add the queue again.
   *
   * @return the queue; null, the default, if the failure needs a reconnect or no other queue is
   *     left
   */
  default @Nullable String dropFailedQueue() {
    return null;
  }

  /**
   * Connects and checks that every queue exists. Begins a new {@link #epoch()} if deliveries of the
   * old connection can no longer be settled.
   *
   * @throws BrokerException when the broker is unavailable or refuses the settings
   */
  void open() throws BrokerException;

  /**
   * Receives messages from the broker.
   *
   * @param maxMessages the free capacity in messages. Return no more than this, and request no more
   *     from the broker, except one message for each queue that was empty
   * @param maxBytes the free capacity in bytes. Brokers count messages, so a receiver may exceed it
   *     by one response
   * @param wait how long to wait for the first message; zero returns at once
   * @return deliveries in the broker's order, made with {@link Delivery#read}; empty after the
   *     timeout or {@link #wakeup()}
   * @throws BrokerException on an outage or a misconfiguration
   * @throws InterruptedException when the engine is stopping
   */
  List<Delivery> receive(int maxMessages, long maxBytes, Duration wait)
      throws BrokerException, InterruptedException;

  /**
   * Limits the prefetch to this many bytes, which are enough to keep Kafka busy. Called before each
   * {@link #receive}; must not call the broker.
   *
   * @param bytes {@link Long#MAX_VALUE} if only the in-flight limits apply
   * @return whether the engine should apply this limit too. The default, false, suits clients that
   *     would keep prefetching while the engine takes no messages
   */
  default boolean readAhead(long bytes) {
    return false;
  }

  /** Makes the current or the next {@link #receive} return soon. Any thread may call it. */
  void wakeup();

  /**
   * Stops fetching messages, and leaves them to other consumers, because the connector is paused or
   * the task has failed. Messages that were delivered stay unacknowledged. The next {@link
   * #receive} resumes. Idempotent.
   *
   * @throws BrokerException on an outage
   */
  void suspend() throws BrokerException;

  /**
   * Stops fetching messages while the task waits, as for Kafka. Nobody asked for that, so a
   * receiver keeps its consumers if closing them could reorder or repeat messages. The next {@link
   * #receive} resumes, unless {@link #suspend} comes first. Idempotent.
   *
   * @throws BrokerException on an outage
   */
  default void throttle() throws BrokerException {
    suspend();
  }

  /**
   * Returns messages that arrived late: after the capacity was used up, or after {@link
   * #suspend()}. The engine takes them so that it can renew their locks. Called periodically while
   * the engine is not receiving.
   *
   * @return deliveries in the broker's order; empty by default
   * @throws BrokerException on an outage
   */
  default List<Delivery> late() throws BrokerException {
    return List.of();
  }

  /**
   * Stops fetching for this connection, and returns the prefetched messages so that the engine can
   * requeue them. No {@link #receive} follows on this connection.
   *
   * @param wait how long to wait for a receive call that is in flight
   * @return deliveries that no {@link #receive} has returned, in the broker's order
   * @throws BrokerException on an outage; the broker then requeues the messages itself
   * @throws InterruptedException when the engine is stopping
   */
  List<Delivery> drain(Duration wait) throws BrokerException, InterruptedException;

  /**
   * Returns the number of the connection whose deliveries can be settled now. Constant if any
   * connection can settle them, as on SQS.
   */
  long epoch();

  /** The number of settlements in a full batch; at least 1. */
  int settlementBatch();

  /**
   * How many calls of {@link #accept}, {@link #reject} and {@link #release} may run in parallel, on
   * threads of their own, while the engine receives. Override this method if a settlement waits for
   * a round trip. The engine waits briefly for those calls before {@link #close()}. The default,
   * zero, settles on the engine's thread. Must be constant.
   */
  default int settlementThreads() {
    return 0;
  }

  /**
   * How long a batch for {@link #accept} may wait to fill, for brokers that settle only one queue's
   * messages in a call. Zero by default.
   *
   * @param delivery a message that identifies the batch's queue
   */
  default Duration queueLinger(Delivery delivery) {
    return Duration.ZERO;
  }

  /**
   * Acknowledges messages. With exactly-once it must wait for the broker's confirmation, since the
   * next source offset no longer lists these messages.
   *
   * @param deliveries messages of this epoch, in the order in which they were received
   * @return the messages that the broker refused to settle, with its reason; usually empty
   * @throws BrokerException when the whole call failed
   */
  List<Unsettled> accept(List<Delivery> deliveries) throws BrokerException;

  /**
   * Whether the broker will certainly not redeliver a message that {@link #accept} has settled.
   * True by default. False while the broker waits for more acknowledgements, such as those for the
   * rest of a producer's batch.
   *
   * @param settled a message of the last {@link #accept} call
   */
  default boolean isGoneForGood(Delivery settled) {
    return true;
  }

  /**
   * Whether messages that {@link #close()} leaves unsettled are {@link Delivery#isRedelivered()
   * flagged} when they are redelivered. True by default; false if only a lost connection sets the
   * flag.
   */
  default boolean flagsRedeliveriesAfterClose() {
    return true;
  }

  /**
   * Whether the broker can deliver another message of this queue without waiting for a settlement;
   * must not call the broker. True by default. If false, exactly-once cannot conclude that a quiet
   * queue is empty.
   */
  default boolean hasCredit(String queue) {
    return true;
  }

  /**
   * Whether the last {@link #open()} found the queue rolled back, as after a broker crash or a
   * failover. Acknowledged messages may then be redelivered without a flag. False by default.
   */
  default boolean hasRolledBack(String queue) {
    return false;
  }

  /**
   * Rejects messages without requeueing them, so that the broker dead-letters them.
   *
   * @param deliveries messages of this epoch, in the order in which they were received
   * @param reason a short stable code, for brokers that store one
   * @return the messages that the broker refused to settle
   * @throws BrokerException when the whole call failed
   */
  List<Unsettled> reject(List<Delivery> deliveries, String reason) throws BrokerException;

  /**
   * Whether a message that {@link #reject} could not settle stays unacknowledged on this receiver.
   * The engine then requeues the message after a growing delay. False by default, which leaves the
   * message to the broker.
   */
  default boolean keepsUnrejected() {
    return false;
  }

  /**
   * Requeues messages, so that any consumer can receive them at once.
   *
   * @param deliveries messages of this epoch, newest first, which restores the order on a broker
   *     that requeues at the head of the queue
   * @return the messages that the broker refused to requeue
   * @throws BrokerException when the whole call failed
   */
  List<Unsettled> release(List<Delivery> deliveries) throws BrokerException;

  /**
   * Pauses or resumes fetching for the {@link Delivery#orderedGroup} of a message that awaits a
   * retry. Does nothing by default, which suits a broker that delivers no further message of a
   * group while one is in flight.
   */
  default void pauseGroup(Delivery held, boolean paused) {}

  /**
   * Stops fetching from these queues, whose records are refused, so that the other queues keep
   * their in-flight capacity (SOURCE-18). Messages in transit may still arrive. Called before each
   * {@link #receive}, usually with an empty set; must not call the broker. Does nothing by default.
   *
   * @param queues the queues to pause, spelled as in {@link Delivery#queue()}
   */
  default void pauseQueues(Set<String> queues) {}

  /**
   * Names the deliveries that the engine holds back for a later retry. They may stay unsettled for
   * minutes, so they must not use up the credit for the messages behind them.
   */
  default void holding(List<Delivery> held) {}

  /**
   * Releases the lock on a message's {@link Delivery#orderedGroup}. That requeues all the group's
   * messages in order, without raising their delivery count.
   *
   * @return whether the lock was released; false by default, for brokers that lock single messages
   */
  default boolean releaseGroup(Delivery held) {
    return false;
  }

  /**
   * How long a message stays locked for this receiver. Zero by default, for brokers without locks.
   */
  default Duration lockDuration() {
    return Duration.ZERO;
  }

  /**
   * Extends the locks of messages by {@link #lockDuration()}. Also called while the connector is
   * paused.
   *
   * @param deliveries messages of this epoch, oldest first
   * @return the messages whose lock could not be extended
   * @throws BrokerException when the whole call failed
   */
  default List<Unsettled> renew(List<Delivery> deliveries) throws BrokerException {
    return List.of();
  }

  /**
   * Whether a queue may hold messages that should have been delivered by now, as when the client
   * has lost its credit or the broker has dropped a consumer (SOURCE-13). Called after minutes
   * without a message; true makes the engine reconnect. True by default, for brokers that cannot
   * report waiting messages.
   *
   * @throws BrokerException on an outage
   */
  default boolean mayBeStalled() throws BrokerException {
    return true;
  }

  /**
   * How many messages wait in the queues, according to the broker's last response; makes no call of
   * its own. The default, -1, means unknown. Any thread may call it.
   */
  default long waiting() {
    return -1;
  }

  /**
   * Returns the queues whose consumer was replaced or ended since the last call, if the broker may
   * count both consumers meanwhile; none by default. Any thread may call it.
   */
  default Set<String> takeReplaced() {
    return Set.of();
  }

  /**
   * How many unread messages the broker has deleted since the last call, for example to keep a
   * length limit. Zero by default, for brokers that do not report it.
   */
  default long takeDeleted() {
    return 0;
  }

  /**
   * The queues that this receiver skips for now, each with the cause. None by default. Any thread.
   */
  default Map<String, String> unreadable() {
    return Map.of();
  }

  /**
   * Returns the wildcard matches that the receiver skips, if its client resolves a pattern itself;
   * see {@link SkippedQueues}. None by default. Any thread.
   */
  default List<SkippedMatches> skippedMatches() {
    return List.of();
  }

  /**
   * How many prefetched messages the receiver has requeued since the last call, without returning
   * them to the engine. Zero by default.
   */
  default long takeRequeued() {
    return 0;
  }

  /**
   * Whether the prefetch buffer has overflowed and the engine has since emptied it (SOURCE-14). The
   * engine then settles its messages and reconnects, which requeues the excess messages in order.
   * False by default.
   */
  default boolean needsReconnect() {
    return false;
  }

  /**
   * Tells the receiver that the engine is about to reconnect although the connection may still
   * work. Called before {@link #drain} in a planned reconnect, or after one queue's failure. Must
   * not call the broker.
   *
   * @return whether the receiver needs this connection until the next one is open. The engine then
   *     skips {@link #close()} before {@link #open()}. False by default
   */
  default boolean prepareReconnect() {
    return false;
  }

  /**
   * Limits the prefetch to one message from the next {@link #open()} on, or lifts that limit at
   * once (SOURCE-15). The engine receives one message at a time meanwhile, so a receiver without a
   * prefetch has nothing to do.
   */
  default void isolate(boolean oneAtATime) {}

  /**
   * Returns {@code session}, or throws if it is null. For calls that may race with {@link
   * #close()}.
   *
   * @param session the current connection; null while closed
   * @throws BrokerException an outage, if the receiver is closed
   */
  static <S> S connected(@Nullable S session) throws BrokerException {
    if (session == null) {
      throw BrokerException.outage("the connection is closed", null);
    }
    return session;
  }

  /** Closes the connection; never throws, and never settles anything. */
  @Override
  void close();

  /**
   * A message that the broker refused to settle or renew.
   *
   * @param reason the broker's response, for the log
   * @param retry completes on any thread if the receiver acknowledges the message later after all,
   *     so that offsets stop listing it. Until then the engine holds the message in memory
   */
  record Unsettled(Delivery delivery, String reason, @Nullable CompletionStage<?> retry) {
    public Unsettled(Delivery delivery, String reason) {
      this(delivery, reason, null);
    }
  }
}
