package com.babelqueue.connect.source.flow;

import com.babelqueue.connect.logging.EscapingLogger;

/**
 * Limits the bytes that a broker has sent and the engine has not taken (SOURCE-3). Credit counts
 * messages and cannot be taken back, so a window that was right for small messages would fill the
 * heap when large ones follow.
 *
 * <p>The first message beyond the limit is an <b>overflow</b>. That message and all later messages
 * are refused: the receiver drops their bodies and asks for a reconnect, which requeues them in
 * order.
 *
 * <p><b>Recovery</b> follows, and lasts until requeued messages stop arriving. During recovery,
 * credit is calculated from the size of the largest message, and requeued messages are admitted
 * even during another overflow. So flow control redelivers a message at most once (SOURCE-14).
 *
 * <p>One budget serves all connections of a task. Thread-safe: the client's threads admit messages,
 * and the engine's thread takes them.
 */
public final class ByteBudget {

  /** The smallest byte limit, enough for a few large messages. */
  private static final long SMALLEST_LIMIT = 4L << 20;

  /** The default byte limit, half of the default {@code max.in.flight.bytes}. */
  private static final long USUAL_LIMIT = 32L << 20;

  /**
   * Overflow recovery ends only after at least this many consecutive messages that are not
   * redeliveries.
   */
  private static final int RECOVERY_MARGIN = 200;

  private static final EscapingLogger LOG = EscapingLogger.of(ByteBudget.class);

  private final long maxInFlightBytes;
  private final long limit;

  /**
   * The estimate of the mean message size. This field and all that follow are guarded by {@code
   * this}.
   */
  private final UsualSize usual = new UsualSize();

  private int alwaysAdmitted = 1;

  private int messages;

  private long bytes;
  private long redeliveredBytes;

  /** The size of the largest message that arrived since the last {@link #reset}. */
  private int largest;

  private boolean overflowed;

  /** The number of messages left until the overflow recovery ends. */
  private int recoveryLeft;

  private int largestRequeued;

  private long requeuedUnseen;

  public ByteBudget(long maxInFlightBytes) {
    this.maxInFlightBytes = maxInFlightBytes;
    this.limit =
        Math.max(
            maxInFlightBytes / 2,
            Math.min(USUAL_LIMIT, Math.max(SMALLEST_LIMIT, maxInFlightBytes)));
  }

  /** The most bytes of prefetched messages, in addition to {@code max.in.flight.bytes}. */
  public long limit() {
    return limit;
  }

  /** Sets how many messages may be buffered before the byte limit applies. The default is one. */
  public synchronized void alwaysAdmit(int count) {
    alwaysAdmitted = count;
  }

  /**
   * Counts a message that has arrived.
   *
   * @param redelivered whether the message may have been requeued before, and requeuing it again
   *     would count towards its delivery limit; always false where requeuing is free
   * @return false if the message is refused
   */
  public synchronized boolean admit(int size, boolean redelivered) {
    boolean requeued =
        redelivered && isRecovering() && size <= largestRequeued && redeliveredBytes < limit;
    overflowed |= !requeued && messages >= alwaysAdmitted && bytes + size > limit;
    count(1, size, redelivered);
    return requeued || !overflowed;
  }

  /**
   * Counts bytes against the budget without refusing them, for data that must be kept, such as the
   * rest of a producer's batch.
   *
   * @param count how many messages these bytes count as
   */
  public synchronized void count(int count, int size, boolean redelivered) {
    messages += count;
    bytes += size;
    redeliveredBytes += redelivered ? size : 0;
    largest = Math.max(largest, size);
  }

  /**
   * Frees the bytes and messages that {@link #admit} or {@link #count} counted with these
   * arguments.
   */
  public synchronized void release(int count, int size, boolean redelivered) {
    messages = Math.max(0, messages - count);
    bytes = Math.max(0, bytes - size);
    redeliveredBytes = Math.max(0, redeliveredBytes - (redelivered ? size : 0));
  }

  /** How many messages have arrived and were not taken, refused ones included. */
  public synchronized int messages() {
    return messages;
  }

  /** Whether a message was refused since the last {@link #reset}. */
  public synchronized boolean hasOverflowed() {
    return overflowed;
  }

  /** Whether an overflow has requeued messages since the task started. */
  synchronized boolean hasEverOverflowed() {
    return largestRequeued > 0;
  }

  /** Whether messages that an overflow requeued may still arrive. */
  public synchronized boolean isRecovering() {
    return recoveryLeft > 0;
  }

  /**
   * Clears the counts, and starts recovery after an overflow. Call it when all consumers have ended
   * and the broker has requeued the messages that were not taken.
   */
  public synchronized void reset() {
    if (overflowed) {
      largestRequeued = Math.max(largest, isRecovering() ? largestRequeued : 1);
      recoveryLeft += messages + RECOVERY_MARGIN;
      usual.assume(largestRequeued);
      LOG.info(
          "The prefetched messages exceeded the task's limit of {} bytes. {} messages were"
              + " requeued, and for a while the task prefetches {} messages at a time",
          limit,
          messages,
          safeCredit());
    }
    overflowed = false;
    messages = 0;
    bytes = 0;
    redeliveredBytes = 0;
    largest = 0;
  }

  /**
   * Calls {@link #reset} when consumers are replaced within one connection. Does nothing after an
   * overflow, because only a reconnect ends an overflow.
   */
  public synchronized void consumersReplaced() {
    if (!overflowed) {
      reset();
    }
  }

  /** Counts messages that were requeued before the engine took them. */
  public synchronized void requeued(long count) {
    requeuedUnseen += count;
  }

  /** Returns how many messages were {@link #requeued} since the last call. */
  public synchronized long takeRequeued() {
    long count = requeuedUnseen;
    requeuedUnseen = 0;
    return count;
  }

  /**
   * The limit on all queues' total credit during overflow recovery; otherwise {@link
   * Integer#MAX_VALUE}.
   */
  public synchronized int safeCredit() {
    return isRecovering()
        ? (int) Math.min(Integer.MAX_VALUE, Math.max(1, limit / 2 / largestRequeued))
        : Integer.MAX_VALUE;
  }

  /** Whether {@code count} messages of the mean size fit into the {@link #limit}. */
  public synchronized boolean canHold(int count) {
    return canHold(count, usual.bytes());
  }

  boolean canHold(int count, int size) {
    return (long) count * size <= limit;
  }

  /**
   * Updates the size estimate and the recovery countdown with a message that the engine has taken.
   */
  synchronized void seen(int size) {
    usual.seen(size);
    recoveryLeft = Math.max(0, recoveryLeft - 1);
  }

  /** Extends a running recovery to at least {@code count} more messages, plus a margin. */
  synchronized void prolongRecovery(int count) {
    if (isRecovering()) {
      recoveryLeft = Math.max(recoveryLeft, count + RECOVERY_MARGIN);
    }
  }

  /** How many messages of the mean size fit into {@code free} bytes, up to {@code max}. */
  synchronized int fitting(long free, int max) {
    return usual.fitting(free, max);
  }

  long maxInFlightBytes() {
    return maxInFlightBytes;
  }
}
