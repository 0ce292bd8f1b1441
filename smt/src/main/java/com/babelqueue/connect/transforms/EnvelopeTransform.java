package com.babelqueue.connect.transforms;

import com.babelqueue.connect.config.Setting;
import com.babelqueue.connect.envelope.Envelope;
import com.babelqueue.connect.envelope.EnvelopeScanner;
import com.babelqueue.connect.envelope.RecordBody;
import com.babelqueue.connect.envelope.RecordLocation;
import com.babelqueue.connect.envelope.Refusal;
import com.babelqueue.connect.logging.ConnectErrors;
import com.babelqueue.connect.logging.EscapingLogger;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.header.Headers;

/**
 * The base of transforms that read the envelope. It scans the value, and handles an invalid
 * envelope according to the setting {@code unacceptable} (PRJ-3, POI-1).
 *
 * <p>Configured once, then called by the one task thread that owns the chain.
 */
abstract class EnvelopeTransform<R extends ConnectRecord<R>> extends RecordTransform<R> {
  private static final EscapingLogger LOG = EscapingLogger.of(EnvelopeTransform.class);

  /** The policy for a record whose value is not an acceptable envelope. */
  enum Unacceptable {
    SKIP,
    FAIL
  }

  private static final Setting<Unacceptable> UNACCEPTABLE =
      Setting.oneOf("unacceptable", Unacceptable.SKIP)
          .medium(
              "What happens to a record whose value is not a valid envelope: skip passes it on unchanged, fail raises an error that names the reason.");

  private final EnvelopeScanner scanner = new EnvelopeScanner();
  private Unacceptable unacceptable = Unacceptable.SKIP;
  private HeaderType headerType = HeaderType.STRING;

  /** The settings of a transform that writes headers. */
  static ConfigDef baseConfig() {
    return HeaderType.define(headerlessConfig());
  }

  /** The settings of a transform that writes no header. */
  static ConfigDef headerlessConfig() {
    return Setting.define(new ConfigDef(), UNACCEPTABLE);
  }

  @Override
  final void read(AbstractConfig config) {
    unacceptable = UNACCEPTABLE.of(config);
    headerType = HeaderType.from(config);
    configure(config);
  }

  @Override
  final R transform(R record) {
    RecordBody body;
    try {
      body = RecordBody.of(record);
    } catch (DataException e) {
      if (unacceptable == Unacceptable.FAIL) {
        throw e;
      }
      return passedOn(record, Refusal.NOT_AN_OBJECT);
    }
    Envelope envelope = scanner.scan(body.bytes());
    Refusal refusal = envelope.refusal();
    if (refusal == null) {
      return apply(record, body, envelope);
    }
    if (unacceptable == Unacceptable.FAIL) {
      throw ConnectErrors.data(
          "The value at "
              + RecordLocation.of(record)
              + " is not an acceptable envelope: "
              + refusal.code()
              + ", "
              + refusal.description());
    }
    return passedOn(record, refusal);
  }

  private R passedOn(R record, Refusal refusal) {
    if (LOG.isDebugEnabled()) {
      LOG.debug(
          "Passing on the value at {} unchanged: {}", RecordLocation.of(record), refusal.code());
    }
    return record;
  }

  static <R extends ConnectRecord<R>> R copy(
      R record, Object value, Long timestamp, Headers headers) {
    return record.newRecord(
        record.topic(),
        record.kafkaPartition(),
        record.keySchema(),
        record.key(),
        record.valueSchema(),
        value,
        timestamp,
        headers);
  }

  final HeaderType headerType() {
    return headerType;
  }

  /** Reads the subclass's own settings. */
  abstract void configure(AbstractConfig config);

  /** Transforms a record whose value is an acceptable envelope. */
  abstract R apply(R record, RecordBody body, Envelope envelope);
}
