package com.babelqueue.connect.source.watch;

import java.time.Duration;
import java.util.AbstractList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.source.SourceRecord;

/**
 * The records of a transaction that Connect will abort. Connect aborts as soon as it has iterated
 * over them, and logs an error for each record that its producer has not sent yet (CONNECT-23). So
 * the iterator pauses briefly at its end. Used by the task's thread.
 */
public final class AbortedBatch extends AbstractList<SourceRecord> {
  private static final Duration SENDING = Duration.ofMillis(50);

  private final List<SourceRecord> records;
  private final Duration wait;

  /**
   * Wraps the records.
   *
   * @param settings the task's settings; the pause includes the producer's {@code linger.ms} if
   *     that is below a second
   */
  public AbortedBatch(List<SourceRecord> records, Map<String, String> settings) {
    String linger = String.valueOf(settings.get("producer.override.linger.ms"));
    this.records = records;
    this.wait = SENDING.plusMillis(linger.matches("\\d{1,3}") ? Long.parseLong(linger) : 0);
  }

  @Override
  public SourceRecord get(int index) {
    return records.get(index);
  }

  @Override
  public int size() {
    return records.size();
  }

  @Override
  public Iterator<SourceRecord> iterator() {
    Iterator<SourceRecord> all = records.iterator();
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        if (!all.hasNext()) {
          try {
            Thread.sleep(wait.toMillis());
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
        }
        return all.hasNext();
      }

      @Override
      public SourceRecord next() {
        return all.next();
      }
    };
  }
}
