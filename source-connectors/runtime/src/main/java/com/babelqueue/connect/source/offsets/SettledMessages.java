package com.babelqueue.connect.source.offsets;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The latest settled messages of one queue. A broker confirms an acknowledgement before writing it
 * to disk, so a crash may cause these messages to be redelivered. Guarded by the lock of their
 * {@link QueueOffset}; times are epoch ms.
 */
final class SettledMessages {
  /** The time within which an acknowledgement is assumed to reach the broker's disk. */
  static final Duration UNTIL_DURABLE = Duration.ofSeconds(10);

  /**
   * The maximum number of settled messages that an offset lists. A RabbitMQ classic queue writes to
   * disk after 4,096 acknowledgements.
   */
  static final int MAX_NAMED = 5_000;

  /**
   * The lowest rate, in messages per second, at which offsets also list settled messages. Below
   * this rate a transaction holds only a few messages, and offsets that list settled messages would
   * be many times the size of their records.
   */
  private static final int BUSY = 500;

  private final Deque<RecordedMessage> messages = new ArrayDeque<>();

  /** Acknowledgements since this time may have been lost. */
  private long doubtfulFrom;

  /**
   * The time until which offsets list the messages whose acknowledgements may have been lost;
   * {@link Long#MAX_VALUE} while there is no connection.
   */
  private long doubtfulUntil;

  void add(RecordedMessage message) {
    messages.add(message);
  }

  /**
   * Removes and returns the oldest message if there are more than {@code kept}; otherwise returns
   * null.
   */
  @Nullable RecordedMessage removeBeyond(int kept) {
    return messages.size() > kept ? messages.remove() : null;
  }

  /**
   * Called when the connection is lost, which may mean that the broker has crashed.
   *
   * @param inFlight whether messages were in flight. If so, the crash is assumed to follow the last
   *     settlement directly, since a half-open connection is noticed late
   */
  void connectionLost(long now, boolean inFlight) {
    if (!areDoubtful(now)) {
      long alive = inFlight && !messages.isEmpty() ? messages.getLast().since : now;
      doubtfulFrom = unsavedFrom(alive);
    }
    doubtfulUntil = Long.MAX_VALUE;
  }

  /**
   * Returns the time of the oldest acknowledgement that may not be on disk. A RabbitMQ classic
   * queue keeps thousands of acknowledgements in memory, however old they are, until it is idle.
   */
  private long unsavedFrom(long alive) {
    long first = alive;
    Iterator<RecordedMessage> all = messages.descendingIterator();
    for (int count = 0; count < MAX_NAMED && all.hasNext(); count++) {
      long since = all.next().since;
      if (first - since > UNTIL_DURABLE.toMillis()) {
        break;
      }
      first = since;
    }
    return Math.min(first, alive - UNTIL_DURABLE.toMillis());
  }

  /**
   * Called for each new connection. If the previous connection was lost, returns the messages whose
   * acknowledgements the broker may have forgotten.
   *
   * @param rolledBack whether the broker is known to have rolled back; all remembered messages are
   *     then returned
   */
  List<RecordedMessage> reconnected(long now, boolean rolledBack) {
    if (isConnected()) {
      return List.of();
    }
    doubtfulUntil = now + UNTIL_DURABLE.toMillis();
    return latest(rolledBack ? 0 : doubtfulFrom, Integer.MAX_VALUE);
  }

  boolean isConnected() {
    return doubtfulUntil != Long.MAX_VALUE;
  }

  /** Whether a connection was lost so recently that settled messages may still be redelivered. */
  boolean areDoubtful(long now) {
    return now < doubtfulUntil;
  }

  /** Returns the settled messages that an offset should list, oldest first. */
  List<RecordedMessage> named(long now) {
    if (areDoubtful(now)) {
      return latest(doubtfulFrom, MAX_NAMED);
    }
    return latest(now - 1_000, BUSY).size() == BUSY
        ? latest(now - UNTIL_DURABLE.toMillis(), MAX_NAMED)
        : List.of();
  }

  private List<RecordedMessage> latest(long from, int max) {
    List<RecordedMessage> latest = new ArrayList<>();
    Iterator<RecordedMessage> all = messages.descendingIterator();
    while (latest.size() < max && all.hasNext()) {
      RecordedMessage message = all.next();
      if (message.since < from) {
        break;
      }
      latest.add(message);
    }
    Collections.reverse(latest);
    return latest;
  }
}
