package com.babelqueue.connect.sink.rabbitmq;

import com.babelqueue.connect.broker.client.LogContext;
import com.babelqueue.connect.logging.EscapingLogger;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Aborts a blocked write by closing the socket. A broker with a memory alarm stops reading, and a
 * write to a full socket can be neither timed out nor interrupted.
 *
 * <p>Used by the task thread; it has one daemon thread.
 */
final class WriteDeadline implements AutoCloseable {
  private static final EscapingLogger LOG = EscapingLogger.of(WriteDeadline.class);

  /** The interval between deadline checks, and so the maximum lateness of an abort. */
  private static final Duration PRECISION = Duration.ofMillis(250);

  private static final long NONE = Long.MIN_VALUE;

  private final ScheduledExecutorService timer;

  /**
   * The socket that the client opened last, which the connection uses. Set before its use, and read
   * by the timer.
   */
  private volatile @Nullable Socket socket;

  /**
   * The current write's deadline on the nanosecond clock, or {@link #NONE} if there is no write or
   * it was aborted. Set by the task thread, and cleared by the task thread or the timer.
   */
  private final AtomicLong end = new AtomicLong(NONE);

  /**
   * @param name the timer thread's name
   */
  WriteDeadline(String name) {
    timer = Executors.newSingleThreadScheduledExecutor(work -> LogContext.thread(work, name));
    // A periodic check costs less than a timer for each of the many writes.
    ScheduledFuture<?> unused =
        timer.scheduleWithFixedDelay(
            this::checkDeadline, PRECISION.toMillis(), PRECISION.toMillis(), TimeUnit.MILLISECONDS);
  }

  void watch(Socket opened) {
    socket = opened;
  }

  /**
   * Runs a write. At the deadline the socket is closed, and the write fails as on a lost
   * connection.
   *
   * @throws X what {@code work} throws
   */
  <X extends Exception> void within(Duration limit, Writing<X> work) throws X {
    end.set(System.nanoTime() + limit.toNanos());
    try {
      work.run();
    } finally {
      end.set(NONE);
    }
  }

  private void checkDeadline() {
    long due = end.get();
    if (due != NONE && System.nanoTime() - due > 0 && end.compareAndSet(due, NONE)) {
      closeSocket();
    }
  }

  private void closeSocket() {
    Socket watched = socket;
    if (watched == null) {
      return;
    }
    LOG.warn("RabbitMQ has stopped reading from the connection; reconnecting");
    try {
      // Otherwise, closing a TLS socket would wait for the blocked write.
      watched.setSoLinger(true, 0);
      watched.close();
    } catch (IOException e) {
      LOG.debug("The socket could not be closed", e);
    }
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }

  /**
   * An action that writes to the socket.
   *
   * @param <X> what it throws
   */
  @FunctionalInterface
  interface Writing<X extends Exception> {
    void run() throws X;
  }
}
