package com.babelqueue.connect.source.watch;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Map;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.header.Headers;
import org.jspecify.annotations.Nullable;

/**
 * A record's progress through Connect, shared by the copies that transforms make of the record
 * (CONNECT-28). Owned by the task's thread; the producer's thread reads it afterwards.
 */
public final class RecordProgress {
  public enum Step {
    /** Connect is not processing this record, or the settings do not require tracking it. */
    UNWATCHED,
    /**
     * The record is in the transforms. It stays at this step if a transform filtered it, failed on
     * it, or built a new record.
     */
    TRANSFORMS,
    CONVERTERS,
    PRODUCER
  }

  /**
   * The assumed minimum length of a byte array's {@code toString()}, such as {@code [B@7b4ceb}.
   * That text is shorter for only one array in 30,000.
   */
  private static final int SHORTEST_ADDRESS = 8;

  public static final int LONGEST_ADDRESS = 11;

  Step step = Step.UNWATCHED;

  /** Whether the transforms are shown a null value in place of the dead letter's body. */
  boolean hides;

  /** The topic of the record's latest copy; the engine's thread reads this field too. */
  volatile String topic = "";

  /** The headers of the latest copy, which have the reason; null unless it is a dead letter. */
  @Nullable Headers letterHeaders;

  /** Whether the record is known to have passed all transforms. */
  boolean transformed;

  /** Whether the latest copy is a dead letter without a key. */
  boolean keylessLetter;

  /** The split dead letter of which the record is a part, if any. */
  @Nullable SplitDeadLetter split;

  /** Whether the value converter has read the value. */
  boolean converted;

  /** The length of the record's latest value if that is a byte array, otherwise -1. */
  private int bytes = -1;

  /**
   * The record's latest value, if it is a Struct or Map and the value converter is not known to
   * have read it.
   */
  private @Nullable Object structure;

  /** Notes that Connect starts on the record. */
  public void begin() {
    step = Step.TRANSFORMS;
  }

  /** Notes that Connect is done with the record, and returns the last step. */
  public Step end() {
    Step last = step;
    step = Step.UNWATCHED;
    return last;
  }

  void saw(@Nullable Object value) {
    bytes = value instanceof byte[] array ? array.length : -1;
    boolean hasFields =
        value instanceof Struct || (value instanceof Map<?, ?> map && !map.isEmpty());
    structure = hasFields && step == Step.TRANSFORMS ? value : null;
  }

  /**
   * Whether a converter may have written the {@code toString()} of the record's latest byte array,
   * Struct or Map instead of its content, judging by the value's size in Kafka.
   */
  public boolean mayBeGarbled(int size) {
    return structure != null
        ? size == structure.toString().getBytes(UTF_8).length
        : bytes >= 0 && size != bytes && size >= SHORTEST_ADDRESS && size <= LONGEST_ADDRESS;
  }

  /**
   * Whether this serialized size, for which {@link #mayBeGarbled} returned false, proves that the
   * converter does not write {@code toString()} output.
   */
  public boolean provesChain(int size) {
    return structure != null || (bytes >= 0 && size > LONGEST_ADDRESS);
  }

  /** Whether StringConverter would garble the record's latest value. */
  public boolean isAtRisk() {
    return bytes >= 0 || structure != null;
  }

  /**
   * Whether the value was hidden from the transforms, and the converter has not read the real
   * value.
   */
  public boolean isHidden() {
    return hides && !converted;
  }
}
