package com.babelqueue.connect.source.watch;

import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.connect.source.SourceRecord;

/**
 * The parts of a split dead letter, which together replace a record that Connect is processing. The
 * engine knows only the replaced record, so Connect's reports ({@code commitRecord} calls) for the
 * parts are merged into one report. The task's thread sends the parts; the producer's thread may
 * report them.
 */
final class SplitDeadLetter {
  private final int count;
  private final Iterator<SourceRecord> unsent;
  private final AtomicInteger reported = new AtomicInteger();
  private final AtomicInteger written = new AtomicInteger();
  private boolean pastFirst;

  /** Creates an instance from all parts; the caller sends the first one itself. */
  SplitDeadLetter(List<SourceRecord> parts) {
    this.count = parts.size();
    this.unsent = parts.listIterator(1);
  }

  boolean hasNext() {
    return unsent.hasNext();
  }

  /** Returns the next part, addressed to the topic to which the transforms sent the first. */
  SourceRecord next(String topic) {
    pastFirst = true;
    SourceRecord part = unsent.next();
    return part.newRecord(
        topic,
        part.kafkaPartition(),
        part.keySchema(),
        part.key(),
        part.valueSchema(),
        part.value(),
        part.timestamp());
  }

  /** Whether the first part was sent, so that no routing transform may change the topic again. */
  boolean isPastFirst() {
    return pastFirst;
  }

  /** Takes Connect's report of a part, and returns whether all parts are now reported. */
  boolean report(boolean inKafka) {
    if (inKafka) {
      written.incrementAndGet();
    }
    return reported.incrementAndGet() == count;
  }

  /** Whether Kafka has some parts and lacks others; valid after the last report. */
  boolean isTorn() {
    return written.get() > 0 && written.get() < count;
  }
}
