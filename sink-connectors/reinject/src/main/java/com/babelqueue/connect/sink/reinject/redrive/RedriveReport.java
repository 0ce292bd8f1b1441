package com.babelqueue.connect.sink.reinject.redrive;

import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;

/** What a redrive has done so far. Owned by the redrive's thread. */
public final class RedriveReport {
  private final Map<String, Long> redriven = new TreeMap<>();
  private final Map<String, Long> restored = new TreeMap<>();
  private final Map<Skip, Long> skipped = new EnumMap<>(Skip.class);
  private final Map<Skip, Example> examples = new EnumMap<>(Skip.class);
  private final Set<String> keyless = new TreeSet<>();
  private boolean repeats;

  /** Where the first dead letter is that was skipped for a reason, and where it came from. */
  public record Example(TopicPartition partition, long offset, String origin) {}

  void countWritten(String topic, boolean putBack) {
    (putBack ? restored : redriven).merge(topic, 1L, Long::sum);
  }

  void noteKeyless(String topic) {
    keyless.add(topic);
  }

  /** The topics that get a record without a key. */
  public Set<String> keyless() {
    return Collections.unmodifiableSet(keyless);
  }

  void noteRepeat() {
    repeats = true;
  }

  /** Whether a redriven record has been in its topic before, unlike a source's dead letter. */
  public boolean repeats() {
    return repeats;
  }

  void countSkipped(Skip why, Example letter) {
    skipped.merge(why, 1L, Long::sum);
    examples.putIfAbsent(why, letter);
  }

  /** By target topic; in a dry run those that would be redriven. */
  public Map<String, Long> redriven() {
    return Collections.unmodifiableMap(redriven);
  }

  /** What a redrive without a ledger has copied to the end of its topic, by that topic. */
  public Map<String, Long> restored() {
    return Collections.unmodifiableMap(restored);
  }

  public long totalRedriven() {
    return redriven.values().stream().mapToLong(Long::longValue).sum();
  }

  public Map<Skip, Long> skipped() {
    return Collections.unmodifiableMap(skipped);
  }

  /** For a reason that {@link #skipped} has. */
  public Example example(Skip why) {
    return Objects.requireNonNull(examples.get(why));
  }
}
