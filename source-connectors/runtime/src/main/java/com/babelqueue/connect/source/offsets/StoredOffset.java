package com.babelqueue.connect.source.offsets;

import com.babelqueue.connect.logging.ConnectErrors;
import com.babelqueue.connect.source.Delivery;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.connect.errors.ConnectException;

/**
 * The offset that Connect stores for a queue, in human-readable form and in the same transaction as
 * the queue's records. Each task run writes its own offset, so that the offsets of earlier runs
 * stay as a crash left them.
 *
 * <p>Version 2 adds the {@link Evidence}. Queues with unique broker ids need no evidence, and keep
 * version 1, which every release reads.
 *
 * @param start the number of the task run, from 1; only runs that stored an offset for the queue
 *     count
 * @param since the earliest task run whose messages may still be redelivered
 * @param written when the offset was written; for human readers, and to ignore offsets that are too
 *     old
 * @param messages the identities of the messages that are in Kafka and perhaps not settled;
 *     messages without an id come last
 */
public record StoredOffset(
    long start, long since, Instant written, List<String> messages, Evidence evidence) {
  /** How many task runs keep their offsets. The next run overwrites the oldest offset. */
  static final int STARTS = 50;

  private static final String QUEUE = "queue";
  private static final String START = "start";
  private static final String SINCE = "since";
  private static final String WRITTEN = "written";
  private static final String MESSAGES = "messages";
  private static final String VERSION = "version";
  private static final String WITHOUT_ID = "withoutId";
  private static final String FOLLOWED = "followed";
  private static final String IDS_UNTIL_UNIQUE = "idsUntilUnique";
  private static final String CONTENT_REPEATS = "contentRepeats";

  /** Creates a version 1 offset. */
  public StoredOffset(long start, long since, Instant written, List<String> messages) {
    this(start, since, written, messages, Evidence.NONE);
  }

  /**
   * The facts that help to tell a redelivery from a new, equal message, where the broker assigns no
   * unique ids.
   *
   * @param withoutId how many of the messages have no id; -1 where the offset does not say
   * @param followed whether the listed messages are followed on the queue by a message that has an
   *     id and is not in Kafka. That message stays on the queue until another offset is stored, so
   *     it is redelivered before any new message that equals a listed message
   * @param idsUntilUnique how many more messages with an id have to come without a repeat until ids
   *     count as unique
   * @param contentRepeats whether the queue has ever had two equal messages without an id
   */
  public record Evidence(
      int withoutId, boolean followed, int idsUntilUnique, boolean contentRepeats) {
    /** The evidence of an offset of version 1, which stores none. */
    static final Evidence NONE = new Evidence(-1, false, 0, false);
  }

  /** Whether the message at this index is known to have an id. */
  boolean hasId(int index) {
    return evidence.withoutId() < 0
        ? !MessageIdentity.isOfContent(messages.get(index))
        : index < messages.size() - evidence.withoutId();
  }

  /**
   * Returns the source partition for one task run's offset. The map has one entry only, since
   * Connect compares keys by their bytes (CONNECT-16).
   *
   * @param queue the queue's name, as in {@link Delivery#queue}
   */
  public static Map<String, String> partition(String queue, long start) {
    return Map.of(QUEUE, queue + "/" + start % STARTS);
  }

  public Map<String, Object> toMap() {
    Map<String, Object> fields = new TreeMap<>();
    fields.put(START, start);
    fields.put(SINCE, since);
    fields.put(WRITTEN, written.toString());
    fields.put(MESSAGES, String.join(" ", messages));
    if (!evidence.equals(Evidence.NONE)) {
      fields.put(VERSION, 2L);
      fields.put(WITHOUT_ID, (long) evidence.withoutId());
      fields.put(FOLLOWED, evidence.followed());
      fields.put(IDS_UNTIL_UNIQUE, (long) evidence.idsUntilUnique());
      fields.put(CONTENT_REPEATS, evidence.contentRepeats());
    }
    return fields;
  }

  /**
   * Parses the result of {@link #toMap}, and ignores unknown fields.
   *
   * @throws ConnectException if the fields are not such an offset
   */
  static StoredOffset of(Map<String, ?> fields) {
    boolean hasEvidence = String.valueOf(fields.get(VERSION)).equals("2");
    if (!hasEvidence) {
      requireKnownVersion("An exactly-once offset", fields);
    }
    if (fields.get(START) instanceof Number start
        && fields.get(SINCE) instanceof Number since
        && fields.get(WRITTEN) instanceof String written
        && fields.get(MESSAGES) instanceof String messages
        && 0 < since.longValue()
        && since.longValue() <= start.longValue()) {
      try {
        return new StoredOffset(
            start.longValue(),
            since.longValue(),
            Instant.parse(written),
            identities(messages),
            hasEvidence ? evidence(fields) : Evidence.NONE);
      } catch (DateTimeException e) {
        // Falls through to the error for a malformed offset.
      }
    }
    throw ConnectErrors.fatal(
        "a queue's offset is invalid; it needs the fields 'start' and 'since' (numbers, 0 < since <= start), 'written' (an ISO 8601 time) and 'messages' (text)");
  }

  private static Evidence evidence(Map<String, ?> fields) {
    if (fields.get(WITHOUT_ID) instanceof Number withoutId
        && fields.get(FOLLOWED) instanceof Boolean followed
        && fields.get(IDS_UNTIL_UNIQUE) instanceof Number ids
        && fields.get(CONTENT_REPEATS) instanceof Boolean content) {
      return new Evidence(withoutId.intValue(), followed, ids.intValue(), content);
    }
    throw ConnectErrors.fatal(
        "an offset of version 2 needs the numbers withoutId and idsUntilUnique, and true or false for"
            + " followed and contentRepeats");
  }

  private static List<String> identities(String messages) {
    List<String> identities = messages.isEmpty() ? List.of() : List.of(messages.split(" ", -1));
    for (String identity : identities) {
      String version = MessageIdentity.unknownVersion(identity);
      if (version != null) {
        throw unknownVersion("A digest in an exactly-once offset", version);
      }
    }
    return identities;
  }

  /**
   * Checks that an offset of any kind has version 1, which is the default.
   *
   * @param what how the error message names the offset, such as "An exactly-once offset"
   * @throws ConnectException if the offset has another version
   */
  public static void requireKnownVersion(String what, Map<String, ?> fields) {
    Object version = fields.get(VERSION);
    if (version != null && !version.toString().equals("1")) {
      throw unknownVersion(what, version);
    }
  }

  private static ConnectException unknownVersion(String what, Object version) {
    return ConnectErrors.fatal(
        what
            + " has version "
            + version
            + ", which this release cannot read. Install the release that wrote it, or stop the"
            + " connector and reset its offsets");
  }

  /**
   * Validates an offset that a user wants to store through Connect's REST API.
   *
   * @throws ConnectException when no task could have written it
   */
  public static void check(Map<String, ?> partition, Map<String, ?> fields) {
    if (partition == null
        || !(partition.get(QUEUE) instanceof String key)
        || partition.size() != 1
        || !key.endsWith("/" + of(fields).start() % STARTS)) {
      throw ConnectErrors.fatal(
          "invalid source partition; write QUEUE/N, where N is the offset's 'start' value modulo "
              + STARTS
              + ", as in {\"queue\": \"orders/7\"}");
    }
  }
}
