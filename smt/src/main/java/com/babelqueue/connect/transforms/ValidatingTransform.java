package com.babelqueue.connect.transforms;

import com.babelqueue.connect.envelope.Envelope;
import com.babelqueue.connect.envelope.EnvelopeScanner;
import com.babelqueue.connect.envelope.RecordBody;
import com.babelqueue.connect.envelope.Refusal;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.errors.DataException;
import org.jspecify.annotations.Nullable;

/**
 * The base of transforms that validate an envelope: a record passes unchanged or is refused; see
 * {@link RefusedRecords}. All of them refuse an unacceptable envelope, and a value whose type
 * cannot hold an envelope (POI-1); a null value passes.
 *
 * <p>Configured once, then called by the one task thread that owns the chain.
 */
abstract class ValidatingTransform<R extends ConnectRecord<R>> extends RecordTransform<R> {

  /**
   * Why a record is refused.
   *
   * @param code the reason's stable code, for the error header
   * @param description text that follows the words "The record at … "
   */
  private record Fault(String code, String description) {}

  private final EnvelopeScanner scanner;
  private RefusedRecords refused;

  ValidatingTransform(EnvelopeScanner scanner) {
    this.scanner = scanner;
  }

  @Override
  final void read(AbstractConfig config) {
    refused = new RefusedRecords(config);
    configure(config);
  }

  @Override
  final @Nullable R transform(R record) {
    Fault fault = faultOf(record);
    return fault == null ? record : refused.refuse(record, fault.code(), fault.description());
  }

  private @Nullable Fault faultOf(R record) {
    RecordBody body;
    try {
      body = RecordBody.of(record);
    } catch (DataException e) {
      return new Fault(
          Refusal.NOT_AN_OBJECT.code(),
          "has a value of type "
              + record.value().getClass().getName()
              + " that is not an envelope");
    }
    Envelope envelope = scanner.scan(body.bytes());
    Refusal refusal = envelope.refusal();
    if (refusal != null) {
      return new Fault(
          refusal.code(),
          "has no acceptable envelope: " + refusal.code() + ", " + refusal.description());
    }
    String fault = faultOf(envelope);
    return fault == null ? null : new Fault(ParseJson.MISMATCH_REASON, fault);
  }

  /** Reads the subclass's own settings. */
  abstract void configure(AbstractConfig config);

  /**
   * Validates an acceptable envelope further.
   *
   * @return text that follows the words "The record at … " and quotes nothing of the envelope but
   *     its URN; null if the envelope is valid
   */
  abstract @Nullable String faultOf(Envelope envelope);
}
