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
 * The offsets of one partition that Redis has confirmed, for each queue. If the offset that Redis
 * stores for a queue is lower than the confirmed offset, Redis has lost messages. Owned by the task
 * thread.
 *
 * <p>If Redis has no offset for a queue, or this class no longer tracks the queue, the rewind
 * position is unknown. Then only the <i>recent</i> records are resent, those of the last one or two
 * {@link #WINDOW}s, since a failover loses only recent writes. If older offsets are missing too,
 * the cause is not a failover, and nothing is resent.
 *
 * <p>A checkpoint, stored in the committed offset's metadata, is {@code redis/1 <partition id>
 * <first recent offset> <highest offset of an untracked queue>}, then {@code
 * <queue>:<first>:<last>} for the most recently written queues, newest first, with URL-encoded
 * names.
 */
final class ConfirmedOffsets {
  static final Duration WINDOW = Duration.ofMinutes(10);

  /** The prefix of a checkpoint, followed by the format version. */
  static final String FORMAT = "redis/";

  private static final String VERSION = FORMAT + 1;
  private static final int MAX_QUEUES = 1_000;

  /**
   * The length limit of the queue list: a quarter of Kafka's default {@code
   * offset.metadata.max.bytes}.
   */
  private static final int MAX_CHARACTERS = 1_000;

  /**
   * The most characters for a checkpoint's partition id and queue list on Event Hubs. Event Hubs
   * limits offset metadata to 1,024 characters, and the metadata must also hold a stall report.
   */
  private static final int MAX_CHARACTERS_ON_EVENT_HUBS = 300;

  private static final long NONE = -1;

  /** The confirmed range of each queue, least recently written first. */
  private final Map<String, Range> queues = new LinkedHashMap<>();

  /**
   * The partition id, which is the field name in Redis's offset hashes; empty before the first
   * confirmation.
   */
  private String id = "";

  private long recentFrom = NONE;

  /** The highest confirmed offset of any queue that is no longer tracked. */
  private long forgottenUpTo = NONE;

  /** The first offset of the current window, and the window's monotonic start time in ns. */
  private long windowFrom = NONE;

  private long windowBegan;

  /**
   * Parses the checkpoint of the partition's previous owner. Offsets at or above the committed
   * offset are ignored, since those records are resent anyway.
   *
   * @param inUse whether the connector still writes to a queue
   * @throws IllegalArgumentException if the checkpoint is damaged or of another version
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

  /** Returns the checkpoint, which is empty before the first confirmation. */
  String checkpoint() {
    return checkpoint(MAX_CHARACTERS);
  }

  /** Returns a checkpoint with fewer queues, to fit the limit of Event Hubs. */
  String checkpointForEventHubs() {
    return checkpoint(MAX_CHARACTERS_ON_EVENT_HUBS - id.length());
  }

  private String checkpoint(int maxCharacters) {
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
      if (listed.length() + word.length() <= maxCharacters) {
        listed.append(word);
      } else {
        forgotten = Math.max(forgotten, range.last);
      }
    }
    return VERSION + " " + id + " " + recentFrom + " " + forgotten + listed;
  }

  /**
   * Records that Redis has stored the offset {@code last}, or a higher one, in a queue's offset
   * hash.
   */
  void confirm(String partitionId, String queue, long first, long last, long now) {
    if (!partitionId.equals(id)) {
      // A new id means that the topic was recreated under the same name.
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
    if (queues.size() > MAX_QUEUES) {
      Map.Entry<String, Range> oldest = queues.entrySet().iterator().next();
      forgottenUpTo = Math.max(forgottenUpTo, oldest.getValue().last);
      queues.remove(oldest.getKey());
    }
  }

  String id() {
    return id;
  }

  Set<String> queues() {
    return Set.copyOf(queues.keySet());
  }

  /** Returns the lowest offset that a queue's offset hash must hold, or -1 if unknown. */
  long expected(String partitionId, String queue) {
    Range range = queues.get(queue);
    return range == null || !partitionId.equals(id) ? NONE : range.last;
  }

  /**
   * Records that Redis has lost messages of a queue.
   *
   * @param stored the offset in the queue's offset hash, or null if there is none
   * @return the offset to rewind to; empty if that would resend more than the recent records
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

  /** A queue's first and last confirmed offset. */
  private record Range(long first, long last) {}
}
