package com.babelqueue.connect.sink;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.message.MessageProperty;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The broker-specific part of a sink: it sends messages and reports the outcome of each. The engine
 * handles limits, order after a failure, offsets, retries, dead letters and reconnects.
 *
 * <p><b>Threads.</b> All methods except the final {@link #close} run on the task thread. Outcomes
 * may be reported on any thread, even before {@link #send} returns. No call may block longer than
 * the client's own request timeout.
 *
 * <p><b>Failures.</b> After a retriable {@link BrokerException}, the engine calls {@link #close()},
 * then {@link #open} with backoff, and resends the unconfirmed messages in order. A non-retriable
 * exception fails the task. Unless it breaks the connection, one message's failure is reported
 * through {@link Send} and not thrown, so that other messages continue.
 */
public interface Sender extends AutoCloseable {
  /**
   * Connects, and checks that every fixed destination exists.
   *
   * @param lost receives, on any thread, a connection failure that occurs outside a call
   * @throws BrokerException if the broker is unreachable or refuses the settings
   */
  void open(Consumer<BrokerException> lost) throws BrokerException;

  /**
   * Sends messages in order, in as few calls as the broker's count and byte limits allow, without
   * waiting between messages. No timer holds a message back for a fuller batch.
   *
   * @param sends messages for any destinations, within the in-flight limits
   * @throws BrokerException on an outage or a misconfiguration; sends without an outcome are then
   *     repeated after the next {@link #open}
   * @throws InterruptedException if the task is being stopped
   */
  void send(List<Send> sends) throws BrokerException, InterruptedException;

  /**
   * Whether the responses to the last {@link #send} must still be read with {@link #readAnswers},
   * because the client has no receiving thread. No other send follows until they are read. False
   * while closed.
   */
  default boolean hasUnreadAnswers() {
    return false;
  }

  /**
   * Waits for the responses to the last send and reports its outcomes.
   *
   * @throws BrokerException as {@link #send} does
   */
  default void readAnswers() throws BrokerException {}

  /**
   * Whether the broker or the sender keeps later messages from overtaking a failed message, and
   * reports those messages for retry. Otherwise the engine sends one message at a time after a
   * failure. True for a sender that uses {@link GroupedSends}.
   */
  default boolean holdsBack() {
    return false;
  }

  /**
   * Whether the client knows, for example from heartbeats, that the broker is alive, even if it
   * confirms nothing. The engine then waits much longer, since resending over a new connection only
   * creates duplicates.
   */
  default boolean isAlive() {
    return false;
  }

  /**
   * Starts a check of whether the broker responds at all. Called after {@link Send#unavailable} if
   * nothing else has had a response; must not wait.
   *
   * @return a future that fails, within a time limit, unless the broker responds. By default it has
   *     failed, and the connection counts as lost
   */
  default CompletableFuture<?> probe() {
    return CompletableFuture.failedFuture(new UnsupportedOperationException());
  }

  /**
   * Whether a message may have caused the failure that was just thrown. If not, as when the broker
   * is no longer the master, the engine neither blames a message nor lets later messages overtake
   * it.
   */
  default boolean mayHaveFailedByMessage() {
    return true;
  }

  /** Whether the broker's error says that it closed the connection because of a sent message. */
  default boolean blamesMessage(BrokerException failure) {
    return false;
  }

  /**
   * Whether the message belongs to a FIFO group or session, so that no message may ever overtake
   * it.
   */
  default boolean isInGroup(OutboundMessage message) {
    return message.properties().get(MessageProperty.GROUP) != null;
  }

  /**
   * Returns the sender's loss detection, or by default null if it has none. The result never
   * changes.
   */
  default @Nullable LossDetection lossDetection() {
    return null;
  }

  /**
   * Sets the multiplier of the client's response timeout. Called before each {@link #open}.
   *
   * @param times the multiplier, which is 1 until a connection has ended without a response
   */
  default void patience(int times) {}

  /**
   * Reports {@link Send#unsent} for the messages that wait in the sender, because the connector is
   * paused. Called repeatedly, and only while open; must not wait.
   */
  default void returnUnsent() {}

  /**
   * Releases exclusive resources of revoked partitions, such as named producers. Also called while
   * closed; must not wait.
   */
  default void revoked(Collection<TopicPartition> partitions) {}

  /**
   * Closes the connection; never throws. Sends without an outcome may or may not have arrived. It
   * may be called without a preceding {@link #open}. The final call runs on a separate thread, for
   * which the task waits at most 1 s, so that a hanging broker cannot delay a stop.
   */
  @Override
  void close();
}
