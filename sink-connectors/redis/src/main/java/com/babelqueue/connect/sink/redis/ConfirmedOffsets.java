package com.babelqueue.connect.sink.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What Redis has confirmed of one partition, for each queue. If the offset stored beside a queue is
 * lower, Redis has lost messages. Owned by the task's thread.
 *
 * <p>Two cases leave no stored offset to go back to: Redis has none for the queue, or the queue is
 * one too many to be remembered. Then only the <i>recent</i> records are sent again, those of the
 * last one or two {@link #WINDOW}s. A replica lags less; a server without older offsets was emptied
 * or replaced, and must not get the whole topic again.
 *
 * <p>A checkpoint is {@code redis/1 <partition id> <recent from> <forgotten up to>}, then {@code
 * <queue>:<first>:<last>} for the queues written last, the latest first, their names URL-encoded.
 */
final class ConfirmedOffsets {
  static final Duration WINDOW = Duration.ofMinutes(10);

  /** Begins a checkpoint, before its version. */
  static final String FORMAT = "redis/";

  private static final String VERSION = FORMAT + 1;
  private static final int MOST_QUEUES = 1_000;

  /** A quarter of what Kafka allows by default ({@code offset.metadata.max.bytes}). */
  private static final int MOST_CHARACTERS = 1_000;

  /** For id and queues. Event Hubs allows 1,024 in all, and a stall report needs its share. */
  private static final int MOST_ON_EVENT_HUBS = 300;

  private static final long NONE = -1;

  /** The queue written last is last. */
  private final Map<String, Range> queues = new LinkedHashMap<>();

  /** The partition's field in the hashes; empty before the first confirmation. */
  private String id = "";

  private long recentFrom = NONE;

  /** The highest offset of a queue that is no longer remembered. */
  private long forgottenUpTo = NONE;

  /** The first offset of the current window, and the ticker value at which that began. */
  private long windowFrom = NONE;

  private long windowBegan;

  /**
   * Reads what the partition's previous owner committed. Anything from the committed offset on is
   * sent again anyway.
   *
   * @param inUse whether the connector still writes to a queue
   * @throws IllegalArgumentException for a checkpoint of another version, or a damaged one
   */
  static ConfirmedOffsets read(String metadata, long committed, Predicate<String> inUse) {
    ConfirmedOffsets read = new ConfirmedOffsets();
    int begin = metadata.indexOf(FORMAT);
    if (begin < 0) {
      return read;
    }
    String[] words = metadata.substring(begin).split(" ", -1);
    if (!words[0].equals(VERSION) || words.length < 4) {
      throw new IllegalArgumentException("unknown format " + words[0]);
    }
    read.id = words[1];
    read.recentFrom = Math.min(committed, Long.parseLong(words[2]));
    read.forgottenUpTo = Long.parseLong(words[3]);
    for (int i = words.length - 1; i > 3; i--) {
      String[] parts = words[i].split(":", -1);
      if (parts.length < 3) {
        continue;
      }
      String queue = URLDecoder.decode(parts[0], UTF_8);
      long first = Long.parseLong(parts[1]);
      if (first < committed && inUse.test(queue)) {
        read.queues.put(queue, new Range(first, Math.min(committed - 1, Long.parseLong(parts[2]))));
      }
    }
    return read;
  }

  /** Empty before the first confirmation. */
  String checkpoint() {
    return checkpoint(MOST_CHARACTERS);
  }

  /** The same with fewer queues. */
  String checkpointForEventHubs() {
    return checkpoint(MOST_ON_EVENT_HUBS - id.length());
  }

  private String checkpoint(int mostCharacters) {
    if (id.isEmpty()) {
      return "";
    }
    StringBuilder listed = new StringBuilder();
    long forgotten = forgottenUpTo;
    List<Map.Entry<String, Range>> all = new ArrayList<>(queues.entrySet());
    for (int i = all.size() - 1; i >= 0; i--) {
      Range range = all.get(i).getValue();
      String word =
          " "
              + URLEncoder.encode(all.get(i).getKey(), UTF_8)
              + ":"
              + range.first
              + ":"
              + range.last;
      if (listed.length() + word.length() <= mostCharacters) {
        listed.append(word);
      } else {
        forgotten = Math.max(forgotten, range.last);
      }
    }
    return VERSION + " " + id + " " + recentFrom + " " + forgotten + listed;
  }

  /** Notes that Redis has stored the offset {@code last}, or a higher one, beside a queue. */
  void confirm(String partitionId, String queue, long first, long last, long now) {
    if (!partitionId.equals(id)) {
      // Another topic of the same name.
      id = partitionId;
      queues.clear();
      recentFrom = first;
      forgottenUpTo = NONE;
      windowFrom = NONE;
    }
    if (windowFrom == NONE || now - windowBegan >= WINDOW.toNanos()) {
      recentFrom = Math.max(recentFrom, windowFrom);
      windowFrom = first;
      windowBegan = now;
    }
    recentFrom = Math.min(recentFrom, first);
    Range before = queues.remove(queue);
    queues.put(
        queue,
        before == null
            ? new Range(first, last)
            : new Range(Math.min(before.first, first), Math.max(before.last, last)));
    if (queues.size() > MOST_QUEUES) {
      Map.Entry<String, Range> oldest = queues.entrySet().iterator().next();
      forgottenUpTo = Math.max(forgottenUpTo, oldest.getValue().last);
      queues.remove(oldest.getKey());
    }
  }

  String id() {
    return id;
  }

  /** A copy. */
  Set<String> queues() {
    return Set.copyOf(queues.keySet());
  }

  /** The least that Redis must have stored beside a queue; -1 where nothing is known. */
  long expected(String partitionId, String queue) {
    Range range = queues.get(queue);
    return range == null || !partitionId.equals(id) ? NONE : range.last;
  }

  /**
   * Accepts that Redis has less than expected.
   *
   * @param stored the offset beside the queue; null where there is none
   * @return where to read again from; empty when that would be more than the recent records
   */
  OptionalLong lost(String queue, @Nullable Long stored) {
    Range range = queues.remove(queue);
    if (range == null || (stored == null && range.first < recentFrom)) {
      return OptionalLong.empty();
    }
    long from = range.first;
    if (stored != null && stored >= range.first) {
      queues.put(queue, new Range(range.first, stored));
      from = stored + 1;
    }
    return OptionalLong.of(forgottenUpTo >= recentFrom ? Math.min(from, recentFrom) : from);
  }

  /** The first and the last offset that were confirmed for a queue. */
  private record Range(long first, long last) {}
}
