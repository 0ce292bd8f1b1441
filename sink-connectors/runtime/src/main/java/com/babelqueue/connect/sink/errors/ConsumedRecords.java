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
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.connect.header.ConnectHeaders;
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
    ConsumerRecord<?, ?> consumed = consumed(errant);
    ConnectHeaders headers = new ConnectHeaders();
    consumed.headers().forEach(header -> headers.addBytes(header.key(), header.value()));
    SinkRecord record =
        errant
            .record()
            .newRecord(
                consumed.topic(),
                consumed.partition(),
                null,
                consumed.key(),
                null,
                consumed.value(),
                consumed.timestamp(),
                headers);
    Envelope envelope =
        errant.envelope() != null && consumed.value() instanceof byte[] body
            ? scanner.scan(body)
            : null;
    if (envelope == null || envelope.refusal() != null) {
      return topic.take(new ErrantRecord(record, errant.origin(), null, 0, errant.error()));
    }
    int attempts =
        AttemptsRule.KAFKA.reconcile(
            envelope.attempts(), HeaderText.last(headers, ContractHeaders.ATTEMPTS));
    return topic.take(
        new ErrantRecord(record, errant.origin(), envelope, attempts, errant.error()));
  }

  private static ConsumerRecord<?, ?> consumed(ErrantRecord errant) {
    try {
      return WorkerRecords.consumed(errant.record());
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
