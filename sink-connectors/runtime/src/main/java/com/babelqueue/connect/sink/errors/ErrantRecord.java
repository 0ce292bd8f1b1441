package com.babelqueue.connect.sink.errors;

import com.babelqueue.connect.envelope.Envelope;
import com.babelqueue.connect.sink.RecordOrigin;
import com.babelqueue.connect.sink.mapping.RecordError;
import org.apache.kafka.connect.sink.SinkRecord;
import org.jspecify.annotations.Nullable;

/**
 * A record that cannot be sent, at least for now, and the reason.
 *
 * @param record the record that Connect passed or a {@code newRecord} of it, since only those hold
 *     the consumed bytes
 * @param origin its position in Kafka
 * @param envelope the record's valid envelope, or null, in which case the value is not edited as an
 *     envelope (DL-5)
 * @param attempts the attempts count, reconciled from header and body (KFK-4); 0 without an
 *     envelope
 * @param error the reason
 */
public record ErrantRecord(
    SinkRecord record,
    RecordOrigin origin,
    @Nullable Envelope envelope,
    int attempts,
    RecordError error) {

  /**
   * Returns the attempts count after a failed delivery (ATT-2). A negative count is treated as 0.
   */
  static int attemptsAfter(int attemptsBefore) {
    return Math.min(Math.max(attemptsBefore, 0), Integer.MAX_VALUE - 1) + 1;
  }
}
