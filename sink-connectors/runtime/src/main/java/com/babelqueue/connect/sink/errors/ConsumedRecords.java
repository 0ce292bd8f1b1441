package com.babelqueue.connect.sink.errors;

import com.babelqueue.connect.broker.message.MessageFormat;
import com.babelqueue.connect.envelope.AttemptsRule;
import com.babelqueue.connect.envelope.ContractHeaders;
import com.babelqueue.connect.envelope.Envelope;
import com.babelqueue.connect.envelope.EnvelopeScanner;
import com.babelqueue.connect.envelope.HeaderText;
import com.babelqueue.connect.logging.ConnectErrors;
import com.babelqueue.connect.sink.SinkConfig;
import java.util.concurrent.Future;
import org.apache.kafka.connect.sink.SinkRecord;

/**
 * Writes the original record, as consumed before any transforms, to the retry or dead-letter topic.
 * A retried or redriven record passes the transforms again, which could otherwise filter it or
 * change it twice. Owned by the task thread.
 */
final class ConsumedRecords implements ErrantRecordHandler {
  private final ErrantRecordHandler topic;
  private final EnvelopeScanner scanner;

  private ConsumedRecords(ErrantRecordHandler topic, EnvelopeScanner scanner) {
    this.topic = topic;
    this.scanner = scanner;
  }

  /** Wraps a handler if the sink has transforms. */
  static ErrantRecordHandler to(ErrantRecordHandler topic, SinkConfig config) {
    return config.hasTransforms()
        ? new ConsumedRecords(topic, MessageFormat.scanner(config))
        : topic;
  }

  @Override
  public Future<?> take(ErrantRecord errant) {
    SinkRecord record = consumed(errant);
    Envelope envelope =
        errant.envelope() != null && record.value() instanceof byte[] body
            ? scanner.scan(body)
            : null;
    if (envelope == null || envelope.refusal() != null) {
      return topic.take(new ErrantRecord(record, errant.origin(), null, 0, errant.error()));
    }
    int attempts =
        AttemptsRule.KAFKA.reconcile(
            envelope.attempts(), HeaderText.last(record.headers(), ContractHeaders.ATTEMPTS));
    return topic.take(
        new ErrantRecord(record, errant.origin(), envelope, attempts, errant.error()));
  }

  private static SinkRecord consumed(ErrantRecord errant) {
    try {
      return WorkerRecords.unconverted(errant.record());
    } catch (ReflectiveOperationException | ClassCastException e) {
      throw ConnectErrors.fatal(
          "The record at "
              + errant.origin()
              + " cannot go to a retry or dead-letter topic, since this worker does not expose the record as it"
              + " was before the transforms. Remove kafka.bootstrap.servers, and use"
              + " errors.deadletterqueue.topic.name",
          e);
    }
  }
}
