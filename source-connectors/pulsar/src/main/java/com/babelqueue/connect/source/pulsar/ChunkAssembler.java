package com.babelqueue.connect.source.pulsar;

import com.babelqueue.connect.broker.pulsar.internal.EntryNote;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.SourceConfig;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import org.apache.pulsar.client.api.MessageId;
import org.jspecify.annotations.Nullable;

/**
 * Joins chunks into messages, which are delivered in the order in which they complete. Acknowledges
 * nothing.
 *
 * <p>Incomplete messages may take half of {@code max.in.flight.bytes}; a single message may take
 * more. Beyond that limit, payloads are evicted. When the last chunk of an evicted message arrives,
 * reading stops, and the consumers are replaced. The broker then redelivers the message's chunks,
 * and this time they are not evicted.
 *
 * <p>A message is stalled if it gets no more chunks. Its redelivery is then requested once, since
 * another consumer may have received or acknowledged the missing chunks. If the message stays
 * incomplete, its chunks are delivered one by one as unreadable.
 *
 * <p>Guarded by the receiver's lock.
 */
final class ChunkAssembler {

  private static final EscapingLogger LOG = EscapingLogger.of(ChunkAssembler.class);

  /**
   * The time without a new chunk after which a message has stalled: twice a producer's default send
   * timeout.
   */
  private static final Duration STALL_TIMEOUT = Duration.ofMinutes(1);

  /**
   * The longest wait for acknowledgements before replacing the consumers. The engine may hold a
   * message unacknowledged indefinitely.
   */
  private static final Duration SETTLE_TIMEOUT = Duration.ofSeconds(2);

  /**
   * The most that a gap between polls adds to {@link #clock}, since no chunks arrive while the task
   * is not polling.
   */
  private static final Duration MAX_CLOCK_STEP = Duration.ofSeconds(2);

  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  /**
   * The most incomplete messages to track. Beyond this, the oldest are forgotten, and stay
   * unacknowledged on the broker.
   */
  private static final int MAX_INCOMPLETE = 10_000;

  private final DeliveryReader reader;
  private final BiPredicate<String, List<MessageId>> redeliver;
  private final long maxBytes;
  private final long maxInMemory;
  private final Duration expiry;

  /** The incomplete messages, in the order of their first chunks. */
  private final Map<Key, ChunkedMessage> incomplete = new LinkedHashMap<>();

  /** The {@link #clock} time at which each message was found stalled. */
  private final Map<Key, Long> stalled = new HashMap<>();

  private final Deque<Delivery> ready = new ArrayDeque<>();

  /** The chunked message that new consumers must read again. It is never evicted. */
  private @Nullable Key awaited;

  /** The {@link #clock} time at which reading stopped to await new consumers; otherwise null. */
  private @Nullable Long blockedAt;

  /** The assembler's clock, in nanoseconds. It advances only while the task polls. */
  private long clock;

  private long checkedAt;

  /** The ticker value of the last poll; null before the first. */
  private @Nullable Long polledAt;

  /**
   * @param redeliver requests redelivery of a topic's entries; returns false if the consumers must
   *     be replaced instead
   */
  ChunkAssembler(PulsarSourceConfig config, BiPredicate<String, List<MessageId>> redeliver) {
    this.redeliver = redeliver;
    this.reader = config.reader();
    this.maxBytes = SourceConfig.MAX_IN_FLIGHT_BYTES.of(config) / 2;
    this.maxInMemory = config.maxPendingChunkedMessages();
    this.expiry = config.chunkExpiry();
  }

  void add(Taken chunk, EntryNote note) {
    Key key =
        new Key(chunk.message().getTopicName(), note.uuid(), note.chunkCount(), note.joinedSize());
    ChunkedMessage message =
        incomplete.computeIfAbsent(
            key, ignored -> new ChunkedMessage(chunk.source(), note, reader));
    message.progressAt = clock;
    ready.addAll(message.add(note.chunkIndex(), chunk));
    if (!message.isComplete()) {
      evict();
    } else if (message.isInMemory() || message.isTooLarge()) {
      ready.add(message.whole(chunk));
      forget(key);
    } else {
      readAgain(key);
    }
  }

  /**
   * Evicts payloads beyond the limits: stalled messages first, then the newest, which are likely to
   * complete last.
   */
  private void evict() {
    if (incomplete.size() > MAX_INCOMPLETE) {
      incomplete.remove(incomplete.keySet().iterator().next());
    }
    List<Map.Entry<Key, ChunkedMessage>> inMemory = new ArrayList<>(incomplete.entrySet());
    inMemory.removeIf(entry -> !entry.getValue().isInMemory());
    inMemory.sort(
        Comparator.comparingInt(entry ->
            entry.getKey().equals(awaited) ? 0 : stalled.containsKey(entry.getKey()) ? 2 : 1));
    long bytes = inMemory.stream().mapToLong(entry -> entry.getValue().bytesInMemory()).sum();
    while (inMemory.size() > 1 && (bytes > maxBytes || inMemory.size() > maxInMemory)) {
      ChunkedMessage last = inMemory.remove(inMemory.size() - 1).getValue();
      bytes -= last.bytesInMemory();
      last.evict();
    }
  }

  private void forget(Key key) {
    incomplete.remove(key);
    stalled.remove(key);
    if (key.equals(awaited)) {
      awaited = null;
    }
  }

  private void readAgain(Key key) {
    if (blockedAt == null) {
      awaited = key;
      blockedAt = clock;
    }
  }

  /**
   * Advances the clock, and handles stalled messages.
   *
   * @param now the ticker's value
   */
  void tick(long now) {
    clock += polledAt == null ? 0 : Math.min(now - polledAt, MAX_CLOCK_STEP.toNanos());
    polledAt = now;
    if (isBlocked() || clock - checkedAt < CHECK_INTERVAL.toNanos()) {
      return;
    }
    checkedAt = clock;
    Duration stall = expiry.compareTo(STALL_TIMEOUT) < 0 ? expiry : STALL_TIMEOUT;
    for (Map.Entry<Key, ChunkedMessage> entry : new LinkedHashMap<>(incomplete).entrySet()) {
      if (clock - entry.getValue().progressAt >= stall.toNanos()) {
        handleStall(entry.getKey(), entry.getValue());
      }
    }
  }

  private void handleStall(Key key, ChunkedMessage message) {
    Long since = stalled.get(key);
    if (since == null) {
      LOG.warn(
          "Chunked message {} of topic {} is incomplete, and its chunks are read again. If the message stays incomplete, its chunks are handled according to poison.policy after the time in {}",
          key.uuid(),
          key.topic(),
          PulsarSourceConfig.CHUNK_EXPIRY);
      if (stalled.size() >= MAX_INCOMPLETE) {
        stalled.keySet().retainAll(incomplete.keySet());
      }
      stalled.put(key, clock);
      if (redeliver.test(message.source, message.ids())) {
        incomplete.remove(key);
      } else {
        readAgain(key);
      }
    } else if (Duration.ofNanos(clock - since).compareTo(expiry) >= 0) {
      if (message.isInMemory()) {
        ready.addAll(message.parts());
        forget(key);
      } else if (!message.isTooLarge()) {
        readAgain(key);
      }
    }
  }

  @Nullable Delivery poll() {
    return ready.poll();
  }

  boolean hasReady() {
    return !ready.isEmpty();
  }

  /**
   * Whether reading must stop until the consumers are replaced, so that later messages do not
   * overtake the message that is read again.
   */
  boolean isBlocked() {
    return blockedAt != null;
  }

  /**
   * Whether the consumers should be replaced now.
   *
   * @param unsettled how many messages the engine has not settled
   */
  boolean needsNewConsumers(int unsettled) {
    return blockedAt != null
        && ready.isEmpty()
        && (unsettled == 0 || clock - blockedAt >= SETTLE_TIMEOUT.toNanos());
  }

  /**
   * Forgets all chunks after the consumers have closed, since the broker redelivers them.
   *
   * @return the number of messages affected
   */
  int consumersEnded() {
    int messages = incomplete.size() + ready.size();
    incomplete.clear();
    ready.clear();
    blockedAt = null;
    return messages;
  }

  /** Identifies a chunked message by the fields that all its chunks share. */
  private record Key(String topic, String uuid, int chunks, int bytes) {}
}
