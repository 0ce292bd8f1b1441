package com.babelqueue.connect.sink;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.message.MessageProperty;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The narrow hook below which a sink connector knows its broker: it sends messages and reports, for
 * each of them, what became of it. Bounds, order after a failure, offsets, retries, dead letters
 * and reconnects are the engine's and are written once.
 *
 * <p><b>Threads.</b> Every method is called on the task's thread, but for the last {@link #close}.
 * Outcomes may be reported on any thread, also before {@link #send} returns. No call may block
 * longer than the client's own request timeout.
 *
 * <p><b>Failures.</b> A method throws {@link BrokerException}: a retriable one makes the engine
 * {@link #close()} the sender, {@link #open} it again with backoff and send again, in order, what
 * had not been confirmed; any other one fails the task. One message's fault is never an exception
 * but an outcome, so that its neighbours go on.
 */
public interface Sender extends AutoCloseable {
  /**
   * Connects, and checks that every destination the settings fix exists.
   *
   * @param lost takes the failure of a connection that breaks outside of any call; any thread
   * @throws BrokerException when the broker cannot be reached or refuses the settings
   */
  void open(Consumer<BrokerException> lost) throws BrokerException;

  /**
   * Sends messages in this order, as few calls to the broker as its limits of count and bytes
   * allow, and without waiting for one message before the next. Nothing is kept back for a fuller
   * batch.
   *
   * @param sends at most as many as may be in flight, of any destinations
   * @throws BrokerException on an outage or a misconfiguration; sends without an outcome are then
   *     repeated after the next {@link #open}
   * @throws InterruptedException when the task is being torn down
   */
  void send(List<Send> sends) throws BrokerException, InterruptedException;

  /**
   * Whether the last {@link #send} has left its outcomes to {@link #readAnswers}, as a client does
   * that has no thread to receive them. No other send follows until then. False while closed.
   */
  default boolean hasUnreadAnswers() {
    return false;
  }

  /**
   * Waits for the answers to the last send and reports its outcomes.
   *
   * @throws BrokerException as {@link #send} does
   */
  default void readAnswers() throws BrokerException {}

  /**
   * Whether a message that fails keeps back those behind it that must not overtake it, by the
   * broker's doing or the sender's, which then ask to be sent again. Otherwise messages go one by
   * one after a failure. True for a sender that uses {@link GroupedSends}.
   */
  default boolean holdsBack() {
    return false;
  }

  /**
   * Whether the broker is known to be there although it does not confirm, such as by heartbeats.
   * Its answers are waited for much longer then, since to send again over a new connection only
   * makes copies.
   */
  default boolean isAlive() {
    return false;
  }

  /**
   * Whether a message may have caused the failure that was just thrown. If not, as when the broker
   * has said that it is no longer the master, none is singled out, and the order is kept.
   */
  default boolean mayHaveFailedByMessage() {
    return true;
  }

  /** Whether the broker gave what it was sent as the reason for ending the connection. */
  default boolean blamesMessage(BrokerException failure) {
    return false;
  }

  /** Whether the message belongs to a FIFO group or session, so that none may ever overtake it. */
  default boolean isInGroup(OutboundMessage message) {
    return message.properties().get(MessageProperty.GROUP) != null;
  }

  /** Null, by default, where the sender cannot tell what its broker has lost. Does not change. */
  default @Nullable LossDetection lossDetection() {
    return null;
  }

  /**
   * Called before each {@link #open}.
   *
   * @param times how many times longer than the settings say the client is to wait for an answer: 1
   *     until a connection has ended without one
   */
  default void patience(int times) {}

  /**
   * Reports {@link Send#unsent} for the messages that wait in the sender, because the connector is
   * paused. Called repeatedly, and only while open; must not wait.
   */
  default void returnUnsent() {}

  /**
   * These partitions are another task's now, and what only one may hold for each has to be let go.
   * Also called while closed; must not wait.
   */
  default void revoked(Collection<TopicPartition> partitions) {}

  /**
   * Closes the connection; never throws. Sends without an outcome may or may not have arrived. Also
   * called without {@link #open} before it, and once at the very end on a thread of its own, while
   * the task's waits for it no longer than 2 s, so that a broker that hangs cannot hold up a stop.
   */
  @Override
  void close();
}
