package com.babelqueue.connect.transforms;

import com.babelqueue.connect.config.Setting;
import com.babelqueue.connect.envelope.AsciiWhitespace;
import com.babelqueue.connect.envelope.AttemptsRule;
import com.babelqueue.connect.envelope.ContractHeaders;
import com.babelqueue.connect.envelope.DeadLetter;
import com.babelqueue.connect.envelope.Envelope;
import com.babelqueue.connect.envelope.ForbiddenKeyWarnings;
import com.babelqueue.connect.envelope.HeaderText;
import com.babelqueue.connect.envelope.RecordBody;
import com.babelqueue.connect.envelope.StructuredEnvelope;
import java.time.Clock;
import java.util.Set;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.header.Headers;

/**
 * Converts the error headers of a record from Connect's dead-letter queue into the contract's
 * {@code dead_letter} block (DL-1 to DL-3), so that any BabelQueue tool can redrive the record.
 *
 * <p>Use it in a connector that reads the dead-letter queue. A record without such headers, or
 * whose value is not an acceptable envelope, passes unchanged (DL-5). The attempts counter is
 * incremented in the block, the envelope and {@code bq-attempts} (DL-2). Forbidden keys are removed
 * (FORB-6) and {@code bq-original-topic} is set (KFK-8).
 *
 * <p>Idempotent with {@code connect.headers=remove}. Connect calls it from one thread at a time.
 *
 * @param <R> source or sink record
 */
public final class AnnotateDeadLetter<R extends ConnectRecord<R>> extends EnvelopeTransform<R> {
  /** The summary of this transform for the generated docs. */
  public static final String OVERVIEW_DOC =
      "Write the error headers of a record from Connect's dead-letter queue into the dead_letter block of"
          + " the BabelQueue envelope in its value.";

  /**
   * The stages in which a record fails because of its content, so that a retry cannot help (POI-1).
   */
  private static final Set<String> POISON_STAGES =
      Set.of("KEY_CONVERTER", "VALUE_CONVERTER", "HEADER_CONVERTER", "TRANSFORMATION");

  private enum ConnectHeaders {
    REMOVE,
    KEEP
  }

  private static final Setting<ConnectHeaders> CONNECT_HEADERS =
      Setting.oneOf("connect.headers", ConnectHeaders.REMOVE)
          .medium(
              "Whether to remove or keep the __connect.errors.* headers after writing the "
                  + "envelope's dead_letter block. remove loses the partition, offset, "
                  + "connector, task and stack trace. With keep, applying this transform to the "
                  + "record again increments attempts again.");

  public static final ConfigDef CONFIG_DEF = Setting.define(baseConfig(), CONNECT_HEADERS);

  private final Clock clock;
  private final ForbiddenKeyWarnings warnings = new ForbiddenKeyWarnings();
  private final StructuredEnvelope structured = new StructuredEnvelope();
  private boolean removesHeaders = true;

  public AnnotateDeadLetter() {
    this(Clock.systemUTC());
  }

  AnnotateDeadLetter(Clock clock) {
    this.clock = clock;
  }

  @Override
  void configure(AbstractConfig config) {
    removesHeaders = CONNECT_HEADERS.of(config) == ConnectHeaders.REMOVE;
  }

  @Override
  R apply(R record, RecordBody body, Envelope envelope) {
    if (!ConnectErrorHeaders.isPresent(record.headers())) {
      return record;
    }
    warnings.report(envelope, record);
    Headers headers = record.headers().duplicate();
    DeadLetter block = block(record, envelope);
    Object value = annotated(record.value(), body, envelope, block);
    if (removesHeaders) {
      ConnectErrorHeaders.removeAll(headers);
    }
    ContractHeaders.PROJECTED.forEach(headers::remove);
    ContractHeaders.project(
        envelope, block.attempts(), (name, text) -> headerType().add(headers, name, text));
    headers.remove(ContractHeaders.ORIGINAL_TOPIC);
    headerType().add(headers, ContractHeaders.ORIGINAL_TOPIC, block.originalQueue());
    Schema schema = StructuredEnvelope.schemaOf(value);
    return ChangedRecord.value(
        record, schema == null ? record.valueSchema() : schema, value, headers);
  }

  private Object annotated(Object value, RecordBody body, Envelope envelope, DeadLetter block) {
    if (StructuredEnvelope.isStructured(value)) {
      Object counted = body.withAttempts(envelope, block.attempts());
      return structured.deadLettered(structured.normalized(counted), block);
    }
    return body.withBytes(
        envelope.edit().deadLetter(block).removeForbiddenKeys().urnToJob().toBytes());
  }

  private DeadLetter block(R record, Envelope envelope) {
    Headers headers = record.headers();
    int before =
        AttemptsRule.KAFKA.reconcile(
            envelope.attempts(), HeaderText.last(headers, ContractHeaders.ATTEMPTS));
    String stage = HeaderText.lastText(headers, ConnectErrorHeaders.STAGE);
    boolean poison = stage != null && POISON_STAGES.contains(stage);
    return new DeadLetter(
        poison ? DeadLetter.Reason.POISON : DeadLetter.Reason.FAILED,
        HeaderText.lastText(headers, ConnectErrorHeaders.EXCEPTION_MESSAGE),
        HeaderText.lastText(headers, ConnectErrorHeaders.EXCEPTION_CLASS),
        clock.millis(),
        originalQueue(record, envelope),
        before == Integer.MAX_VALUE ? before : before + 1);
  }

  /**
   * Returns the original queue: {@code bq-original-topic} for a retried record, or else the topic
   * in {@code __connect.errors.topic} (DL-3).
   */
  private String originalQueue(R record, Envelope envelope) {
    String work = HeaderText.lastText(record.headers(), ContractHeaders.ORIGINAL_TOPIC);
    if (work != null && !AsciiWhitespace.isBlank(work)) {
      return work;
    }
    String consumed = HeaderText.lastText(record.headers(), ConnectErrorHeaders.TOPIC);
    if (consumed != null && !AsciiWhitespace.isBlank(consumed)) {
      return consumed;
    }
    String queue = envelope.queue();
    return queue != null ? queue : record.topic();
  }

  @Override
  public ConfigDef config() {
    return CONFIG_DEF;
  }
}
