package com.babelqueue.connect.sink.reinject.redrive;

import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;

/** The results of a redrive so far. Owned by the redrive's thread. */
public final class RedriveReport {
  private final Map<String, Long> redriven = new TreeMap<>();
  private final Map<String, Long> restored = new TreeMap<>();
  private final Map<Skip, Long> skipped = new EnumMap<>(Skip.class);
  private final Map<Skip, Example> examples = new EnumMap<>(Skip.class);
  private boolean repeats;

  /** The position and origin of the first dead letter that was skipped for a given reason. */
  public record Example(TopicPartition partition, long offset, String origin) {}

  void countWritten(String topic, boolean putBack) {
    (putBack ? restored : redriven).merge(topic, 1L, Long::sum);
  }

  void noteRepeat() {
    repeats = true;
  }

  /**
   * Whether any redriven record returns to the topic from which a sink originally read it. A
   * source's dead letter never does.
   */
  public boolean repeats() {
    return repeats;
  }

  void countSkipped(Skip why, Example letter) {
    skipped.merge(why, 1L, Long::sum);
    examples.putIfAbsent(why, letter);
  }

  /** Returns the redriven counts by target topic; in a dry run, the predicted counts. */
  public Map<String, Long> redriven() {
    return Collections.unmodifiableMap(redriven);
  }

  /**
   * Returns, by topic, how many dead letters a redrive without a ledger has copied to the topic's
   * end.
   */
  public Map<String, Long> restored() {
    return Collections.unmodifiableMap(restored);
  }

  public long totalRedriven() {
    return redriven.values().stream().mapToLong(Long::longValue).sum();
  }

  public Map<Skip, Long> skipped() {
    return Collections.unmodifiableMap(skipped);
  }

  /** Returns an example for a reason, which must be in {@link #skipped}. */
  public Example example(Skip why) {
    return Objects.requireNonNull(examples.get(why));
  }
}
