package com.babelqueue.connect.source.watch;

import com.babelqueue.connect.broker.BoundedMap;
import com.babelqueue.connect.broker.rules.GroupRules;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.source.Delivery;
import java.util.Map;
import org.apache.kafka.clients.producer.RecordMetadata;

/**
 * Warns once when records of one FIFO group or session have reached different partitions because
 * they have no key. It reads the partitions from Kafka's acknowledgements. Thread-safe.
 */
final class SpreadGroups {
  private static final EscapingLogger LOG = EscapingLogger.of(SpreadGroups.class);
  private static final int MAX_GROUPS = 1_000;

  private final String task;

  /** The metadata of each recent group's last record. Guarded by this. */
  private final Map<String, RecordMetadata> last = BoundedMap.byInsertion(MAX_GROUPS);

  /** Whether the warning was logged. Guarded by this. */
  private boolean warned;

  SpreadGroups(String task) {
    this.task = task;
  }

  void written(Delivery delivery, RecordMetadata metadata) {
    String group = delivery.orderedGroup();
    if (group != null && metadata.serializedKeySize() < 0 && isFirstSpread(group, metadata)) {
      LOG.warn(
          "Task {}: {}", task, GroupRules.ofSpreadGroup(delivery.queue(), metadata.topic()).line());
    }
  }

  private synchronized boolean isFirstSpread(String group, RecordMetadata now) {
    if (warned) {
      return false;
    }
    RecordMetadata before = last.put(group, now);
    warned =
        before != null
            && before.partition() != now.partition()
            && before.topic().equals(now.topic());
    if (warned) {
      last.clear();
    }
    return warned;
  }
}
