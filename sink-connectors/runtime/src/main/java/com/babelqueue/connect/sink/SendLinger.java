package com.babelqueue.connect.sink;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.sink.sending.SendPipeline;
import com.babelqueue.connect.sink.sending.SenderConnection;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Postpones {@link Sender#readAnswers} while the responses are probably still in transit, so that
 * the task can fetch more records during the round trip. After an idle period, the response to a
 * single message is read immediately. Owned by the task thread.
 */
final class SendLinger {

  private static final long MAX_NANOS = NextCall.SOON.toNanos();

  /**
   * The fraction of the measured round trip to wait next time. It is below 1 because the
   * measurement includes any time that the response waited to be read.
   */
  private static final double SHRINK_FACTOR = 7.0 / 8;

  /**
   * The task counts as idle if more than this many ns pass between reading responses and the next
   * send. With a backlog, Connect delivers records sooner.
   */
  private static final long IDLE_NANOS = Duration.ofMillis(1).toNanos();

  private final SenderConnection connection;
  private final SendPipeline pipeline;
  private final LongSupplier ticker;

  /** The monotonic time of the last send, in ns. */
  private long sentAt;

  /** The monotonic time in ns when responses were last read. */
  private long readAt;

  private long nanos;

  SendLinger(SenderConnection connection, SendPipeline pipeline, LongSupplier ticker) {
    this.connection = connection;
    this.pipeline = pipeline;
    this.ticker = ticker;
  }

  /** Records that a send of this many messages has just returned. */
  void sent(int messages) {
    sentAt = ticker.getAsLong();
    if (messages == 1 && sentAt - readAt > IDLE_NANOS) {
      nanos = 0;
    }
  }

  /**
   * Reads pending responses, unless they are probably still in transit and more records can be
   * accepted.
   *
   * @param gathers whether there is capacity for more records; even after an empty put, the next
   *     fetch may bring records
   * @return whether all responses are read
   */
  boolean readAnswers(BooleanSupplier gathers) throws BrokerException {
    if (connection.hasUnreadAnswers()) {
      long begun = ticker.getAsLong();
      if (begun - sentAt < nanos && gathers.getAsBoolean()) {
        return false;
      }
      pipeline.readAnswers();
      readAt = ticker.getAsLong();
      long roundTrip = Math.min(nanos, begun - sentAt) + readAt - begun;
      nanos = Math.min(MAX_NANOS, (long) (roundTrip * SHRINK_FACTOR));
    }
    return true;
  }
}
