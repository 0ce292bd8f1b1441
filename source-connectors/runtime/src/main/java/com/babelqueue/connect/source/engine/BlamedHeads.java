package com.babelqueue.connect.source.engine;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Counts the bad records of a {@link StoppedQueue}, to decide when another probe (a later message,
 * sent to rule out an outage) is needed. A <em>head</em> is the first waiting message, and is
 * <em>blamed</em> when judged bad. A <em>run</em> is the heads blamed since a record was last
 * written in order.
 *
 * <p>Probes should be rare, since each probe that Kafka accepts may cause a duplicate. But with
 * only one probe for a run, an outage that begins inside the run would dead-letter the whole
 * backlog. So a probe is due for the 1st, 2nd, 4th, 8th... head, and such an outage dead-letters at
 * most as many good messages as the run had bad records. Owned by the engine's thread.
 */
final class BlamedHeads {
  /**
   * The number of consecutive bad records, by topic, since a routing transform may spread a stopped
   * queue's messages over several topics.
   */
  private final Map<String, Integer> runLengths = new HashMap<>();

  /**
   * The topics for which a message in the current run of bad records has used up {@code
   * max.deliveries}.
   */
  private final Set<String> exhaustedTopics = new HashSet<>();

  /** The number of bad records in all runs. */
  private int total;

  void add(InFlightMessage head) {
    runLengths.merge(head.refusedTopic, 1, Integer::sum);
    total++;
  }

  /**
   * Notes that a queue's first message has used up {@code max.deliveries}; the bad records that
   * directly follow get one attempt each.
   */
  void addExhausted(InFlightMessage head) {
    exhaustedTopics.add(head.refusedTopic);
  }

  void endRun() {
    runLengths.clear();
    exhaustedTopics.clear();
  }

  /** Whether more bad records are likely to follow. */
  boolean isInRun() {
    return isExhausted() || runLengths.values().stream().anyMatch(length -> length > 1);
  }

  boolean isExhausted() {
    return !exhaustedTopics.isEmpty();
  }

  /**
   * Whether a queue's first message, just refused in its own batch, counts as a bad record without
   * a probe.
   */
  boolean continuesRun(InFlightMessage head) {
    return exhaustedTopics.contains(head.refusedTopic)
        || !isProbeDue(runLengths.getOrDefault(head.refusedTopic, 0));
  }

  /**
   * Whether an earlier probe's result may be reused. Reuse saves a new probe for each short run of
   * bad records.
   */
  boolean mayReuseProbe() {
    return !isProbeDue(total);
  }

  private static boolean isProbeDue(int blamed) {
    return Integer.bitCount(blamed + 1) == 1;
  }
}
