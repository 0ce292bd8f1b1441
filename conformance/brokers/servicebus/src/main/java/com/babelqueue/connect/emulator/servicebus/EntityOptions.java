package com.babelqueue.connect.emulator.servicebus;

import java.time.Duration;

/**
 * How a queue or subscription behaves.
 *
 * @param lockDuration how long a message, or a session, stays locked without renewal
 * @param maxDeliveryCount after so many failed deliveries a message goes to the dead-letter
 *     sub-queue
 * @param sessions whether messages are read session by session, and have to name one
 * @param maxMessageBytes the most bytes of one message, where the {@link Tier} allows as many
 * @param duplicateDetection whether a message is dropped whose id has come in the last ten minutes
 * @param partitioned whether messages are spread over {@link Partitions}
 * @param timeToLive the default time to live, which is only described; null for none
 */
public record EntityOptions(
    Duration lockDuration,
    int maxDeliveryCount,
    boolean sessions,
    int maxMessageBytes,
    boolean duplicateDetection,
    boolean partitioned,
    Duration timeToLive) {
  private static final Duration LOCK_DURATION = Duration.ofSeconds(30);
  private static final int MAX_DELIVERY_COUNT = 10;
  private static final int MAX_MESSAGE_BYTES = 1024 * 1024;

  /** An ordinary entity of any tier: locks of 30 s, ten deliveries, no sessions, up to 1 MiB. */
  public static EntityOptions standard() {
    return new EntityOptions(
        LOCK_DURATION, MAX_DELIVERY_COUNT, false, MAX_MESSAGE_BYTES, false, false, null);
  }

  /** The same with another lock. */
  public EntityOptions withLockDuration(Duration duration) {
    return new EntityOptions(
        duration,
        maxDeliveryCount,
        sessions,
        maxMessageBytes,
        duplicateDetection,
        partitioned,
        timeToLive);
  }

  /** The same with another number of deliveries. */
  public EntityOptions withMaxDeliveryCount(int count) {
    return new EntityOptions(
        lockDuration,
        count,
        sessions,
        maxMessageBytes,
        duplicateDetection,
        partitioned,
        timeToLive);
  }

  /** The same with sessions. */
  public EntityOptions withSessions() {
    return new EntityOptions(
        lockDuration,
        maxDeliveryCount,
        true,
        maxMessageBytes,
        duplicateDetection,
        partitioned,
        timeToLive);
  }

  /** The same for messages of another size. */
  public EntityOptions withMaxMessageBytes(int bytes) {
    return new EntityOptions(
        lockDuration,
        maxDeliveryCount,
        sessions,
        bytes,
        duplicateDetection,
        partitioned,
        timeToLive);
  }

  /** The same with duplicate detection. */
  public EntityOptions withDuplicateDetection() {
    return new EntityOptions(
        lockDuration, maxDeliveryCount, sessions, maxMessageBytes, true, partitioned, timeToLive);
  }

  /** The same with partitions. */
  public EntityOptions withPartitions() {
    return new EntityOptions(
        lockDuration,
        maxDeliveryCount,
        sessions,
        maxMessageBytes,
        duplicateDetection,
        true,
        timeToLive);
  }

  /** The same with a default time to live. */
  public EntityOptions withTimeToLive(Duration limit) {
    return new EntityOptions(
        lockDuration,
        maxDeliveryCount,
        sessions,
        maxMessageBytes,
        duplicateDetection,
        partitioned,
        limit);
  }
}
