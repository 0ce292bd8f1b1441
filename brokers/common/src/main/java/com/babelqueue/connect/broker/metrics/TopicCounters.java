package com.babelqueue.connect.broker.metrics;

import com.babelqueue.connect.logging.PrintableText;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** Counts events per topic, in the form that JMX shows. Thread-safe. */
public final class TopicCounters {
  /** The maximum number of counters, needed since dynamic routing may name any number of topics. */
  private static final int MAX_TOPICS = 1_000;

  private static final String OTHERS = "(others)";

  private final Map<String, LongAdder> counters = new ConcurrentHashMap<>();

  /** Increments a topic's counter. Topics beyond the first thousand share one counter. */
  public void increment(String topic) {
    LongAdder counter = counters.get(topic);
    if (counter == null) {
      String name = counters.size() < MAX_TOPICS ? topic : OTHERS;
      counter = counters.computeIfAbsent(name, key -> new LongAdder());
    }
    counter.increment();
  }

  /**
   * Returns the current counts, sorted by topic. Names are escaped, since they may come from
   * messages.
   */
  public Map<String, Long> snapshot() {
    Map<String, Long> counts = new TreeMap<>();
    counters.forEach(
        (topic, count) -> counts.merge(PrintableText.of(topic), count.sum(), Long::sum));
    return counts;
  }
}
