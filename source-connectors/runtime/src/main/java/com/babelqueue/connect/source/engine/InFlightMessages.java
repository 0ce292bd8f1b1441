package com.babelqueue.connect.source.engine;

import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.engine.InFlightMessage.State;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The received and unsettled messages in order of arrival, and the limits on them. Owned by the
 * engine's thread.
 */
final class InFlightMessages {
  private final int maxMessages;
  private final long maxBytes;
  private final SourceMetrics metrics;

  private final Set<InFlightMessage> open = new LinkedHashSet<>();

  /** The total bytes of all messages in flight, including those {@link #awaitingResponse}. */
  private long bytes;

  private long received;
  private long arrivedBytes;
  private long meanBytes = 1;

  /**
   * Whether the in-flight limits are raised by 10%, since paused queues may have used up the
   * capacity.
   */
  boolean extended;

  private long now;

  private int awaitingResponse;

  InFlightMessages(int maxMessages, long maxBytes, SourceMetrics metrics) {
    this.maxMessages = maxMessages;
    this.maxBytes = maxBytes;
    this.metrics = metrics;
    metrics.bounds(maxMessages, maxBytes);
  }

  /** Sets the time of receipt for the next deliveries. */
  void now(long ticks) {
    now = ticks;
    metrics.oldest(open.isEmpty() ? null : (Long) open.iterator().next().receivedAt());
  }

  InFlightMessage add(Delivery delivery) {
    InFlightMessage message = new InFlightMessage(delivery, received++, now);
    message.countIn(metrics.totals);
    open.add(message);
    bytes += delivery.size();
    arrivedBytes += delivery.size();
    meanBytes = Math.max(1, bytes / count());
    publish();
    return message;
  }

  /** Closes a message that can no longer be settled; does nothing if it is not open. */
  void close(InFlightMessage message) {
    if (open.remove(message)) {
      message.closed();
      bytes -= message.delivery().size();
      publish();
    }
  }

  /**
   * Notes that the message's settlement is being sent. The message counts against the in-flight
   * limits until the broker responds.
   */
  void settling(InFlightMessage message) {
    if (open.remove(message)) {
      message.settling();
      awaitingResponse++;
    }
  }

  /** Returns a {@link #settling} message to the end of the unsettled messages. */
  void reopen(InFlightMessage message) {
    message.resumed();
    awaitingResponse--;
    open.add(message);
  }

  /**
   * Closes messages that were {@link #settling}, once the broker has responded or the call was
   * abandoned.
   */
  void settled(List<InFlightMessage> messages) {
    for (InFlightMessage message : messages) {
      if (message.state() == State.SETTLING) {
        message.closed();
        awaitingResponse--;
        bytes -= message.delivery().size();
      }
    }
    publish();
  }

  int freeMessages() {
    return maxMessages - count() + (extended ? Math.min(count(), maxMessages / 10 + 1) : 0);
  }

  /** How many messages are in flight, including those being settled. */
  int count() {
    return open.size() + awaitingResponse;
  }

  boolean isIdle() {
    return count() == 0;
  }

  /** The free capacity in bytes; zero or less at the limit. */
  long freeBytes() {
    return maxBytes - bytes + (extended ? Math.min(bytes, maxBytes / 10) : 0);
  }

  long arrivedBytes() {
    return arrivedBytes;
  }

  /** The mean size of the messages in flight when the latest message arrived; at least 1. */
  long meanBytes() {
    return meanBytes;
  }

  /** How many more messages of the mean size bring the bytes in flight to {@code total}. */
  long fitting(long total) {
    return total > bytes ? (total - bytes - 1) / meanBytes + 1 : 0;
  }

  /** The age of the oldest unsettled message; 0 if there is none. */
  long oldestNanos() {
    return open.isEmpty() ? 0 : now - open.iterator().next().receivedAt();
  }

  /** The number of the oldest message on its way to Kafka; {@code Long.MAX_VALUE} if none is. */
  long oldestPending() {
    for (InFlightMessage message : open) {
      if (message.state() != State.HELD && message.state() != State.DECIDED) {
        return message.number;
      }
    }
    return Long.MAX_VALUE;
  }

  /** Whether at most half of each limit is used. */
  boolean isMostlyFree() {
    return !areMostlyTakenBy(count(), bytes);
  }

  /** How many messages are in flight and not being settled yet. */
  int size() {
    return open.size();
  }

  /** Whether this many messages or bytes exceed half of the in-flight limit. */
  boolean areMostlyTakenBy(int messages, long size) {
    return messages > maxMessages / 2 || size > maxBytes / 2;
  }

  boolean isEmpty() {
    return open.isEmpty();
  }

  /** The unsettled messages that match, oldest first. */
  List<InFlightMessage> select(Predicate<InFlightMessage> condition) {
    return open.stream().filter(condition).toList();
  }

  private void publish() {
    // lazySet suffices, since gauges may lag; a volatile write would dominate this class's cost.
    metrics.inFlightMessages.lazySet(count());
    metrics.inFlightBytes.lazySet(bytes);
  }
}
