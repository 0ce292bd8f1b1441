package com.babelqueue.connect.broker.message;

import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link BridgeMark} holds about its message: where the message was written, and the parts
 * of it that both its writer and its reader can see. Marks store these digests, so any change needs
 * a new version there.
 *
 * @param digests the destination's digest, then one for each part; empty for an unknown part
 */
public record Fingerprint(List<String> digests) {
  private static final int DIGITS = 16;
  private static final String UNKNOWN = "";

  /** The prefix that JMS clients add to a message id, and that a sink may remove. */
  private static final String JMS_PREFIX = "ID:";

  /**
   * Returns the fingerprint of a Kafka record.
   *
   * @param replay whether the record has the replay header
   * @param value the bytes in Kafka, which are empty for a tombstone; null if they are unknown
   * @param timestamp the producer's timestamp; null if it is unknown
   */
  public static Fingerprint ofRecord(
      String topic, boolean replay, byte @Nullable [] value, @Nullable Long timestamp) {
    return new Fingerprint(
        List.of(
            digest("record " + replay + " " + topic),
            digest(value),
            digest(timestamp == null ? null : timestamp.toString())));
  }

  /**
   * Returns the fingerprint of a broker's message.
   *
   * @param destination the queue or topic, or an exchange and its routing key
   * @param replay whether the message has the replay header
   * @param id the id in the broker's own field, or null if the writer leaves that to others
   * @param type the type in the broker's own field, or null if the writer leaves that to others
   */
  public static Fingerprint ofMessage(
      List<String> destination,
      boolean replay,
      byte[] body,
      @Nullable Object id,
      @Nullable Object type) {
    // A sender may give a replay a new id, so that the broker does not drop it as a duplicate.
    String idText = id == null || replay ? null : NativeText.of(id);
    if (idText != null && idText.startsWith(JMS_PREFIX)) {
      idText = idText.substring(JMS_PREFIX.length());
    }
    return new Fingerprint(
        List.of(
            digest("message " + replay + " " + String.join("\n", destination)),
            digest(body),
            digest(idText),
            digest(type == null ? null : NativeText.of(type))));
  }

  static String digest(@Nullable String text) {
    return text == null ? UNKNOWN : digest(ExactText.bytes(text));
  }

  private static String digest(byte @Nullable [] bytes) {
    return bytes == null ? UNKNOWN : DigestedId.of(bytes).substring(0, DIGITS);
  }

  /**
   * Whether both describe one message. The destination and every part that both know must be equal.
   * The destination alone proves nothing, so at least one part must be known to both.
   */
  boolean matches(Fingerprint other) {
    return !differsInContent(other)
        && digests.get(0).equals(other.digests.get(0))
        && partsKnownToBoth(other).findAny().isPresent();
  }

  /** Whether a part that both know differs, wherever the two messages were written. */
  boolean differsInContent(Fingerprint other) {
    return digests.size() != other.digests.size()
        || partsKnownToBoth(other).anyMatch(i -> !digests.get(i).equals(other.digests.get(i)));
  }

  private IntStream partsKnownToBoth(Fingerprint other) {
    return IntStream.range(1, digests.size())
        .filter(i -> !digests.get(i).equals(UNKNOWN) && !other.digests.get(i).equals(UNKNOWN));
  }
}
