package com.babelqueue.connect.transforms;

import com.babelqueue.connect.envelope.ContractHeaders;
import com.babelqueue.connect.envelope.Envelope;
import com.babelqueue.connect.envelope.EnvelopeScanner;
import com.babelqueue.connect.envelope.RecordBody;
import com.babelqueue.connect.envelope.Refusal;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.transforms.MeshSettings.Key;
import com.babelqueue.connect.transforms.MeshSettings.Mode;
import com.babelqueue.connect.transforms.MeshSettings.SubjectIn;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.header.Headers;
import org.jspecify.annotations.Nullable;

/**
 * Validates mesh events, a module-to-module format of subject, headers and JSON payload. It also
 * builds them from a single JSON object, and converts them to and from BabelQueue envelopes (MESH-1
 * to MESH-10, K-MESH-1 to K-MESH-5).
 *
 * <p>Records with a null value, or already in the target form, pass unchanged. A value of bytes or
 * text keeps its type; a Map or Struct that changes becomes bytes. Connect calls it from one thread
 * at a time.
 *
 * @param <R> source or sink record
 */
public final class MeshEvent<R extends ConnectRecord<R>> extends RecordTransform<R> {
  /** The summary of this transform for the generated docs. */
  public static final String OVERVIEW_DOC =
      "Validate module-to-module mesh events (subject, headers and payload), build them from one JSON object, and convert them to and from the BabelQueue envelope.";

  private static final EscapingLogger LOG = EscapingLogger.of(MeshEvent.class);

  public static final ConfigDef CONFIG_DEF = MeshSettings.DEFINITION;

  private static final String REASON = "no_mesh_event";

  private final EnvelopeScanner scanner = new EnvelopeScanner().refusingUnpairedSurrogates();
  private final Clock clock;
  private MeshSettings settings;
  private boolean causationReported;

  public MeshEvent() {
    this(Clock.systemUTC());
  }

  MeshEvent(Clock clock) {
    this.clock = clock;
  }

  @Override
  void read(AbstractConfig config) {
    settings = new MeshSettings(config);
  }

  @Override
  @Nullable R transform(R record) {
    try {
      RecordBody body = body(record);
      return switch (settings.mode) {
        case VALIDATE -> {
          received(record, body);
          yield record;
        }
        case TO_BABELQUEUE ->
            isEnvelope(record, body) ? record : envelope(record, body, received(record, body));
        case FROM_FIXTURE -> event(record, body, MeshFixture.read(body.bytes()));
        case FROM_BABELQUEUE -> event(record, body, settings.envelopes.read(acceptable(body)));
      };
    } catch (MeshViolation violation) {
      return isConvertedEvent(record)
          ? record
          : settings.refused.refuse(record, REASON, String.valueOf(violation.getMessage()));
    }
  }

  /** Whether a record is already an envelope, as when a sink reads it back from a retry topic. */
  private boolean isEnvelope(R record, RecordBody body) throws MeshViolation {
    // A record with an event id header is an event, whatever its payload looks like.
    if (record.headers().lastWithName(MeshHeaders.EVENT_ID) != null) {
      return false;
    }
    Envelope envelope = scanner.scan(body.bytes());
    if (envelope.refusal() == Refusal.UNPAIRED_SURROGATE) {
      throw MeshViolation.unpairedSurrogate();
    }
    return envelope.isAcceptable() && envelope.id() != null;
  }

  /** The same for a record that is already an event, in the modes that create events. */
  private boolean isConvertedEvent(R record) {
    if (settings.mode == Mode.VALIDATE || settings.mode == Mode.TO_BABELQUEUE) {
      return false;
    }
    try {
      received(record, body(record));
      return true;
    } catch (MeshViolation violation) {
      return false;
    }
  }

  private RecordBody body(R record) throws MeshViolation {
    try {
      return RecordBody.of(record);
    } catch (DataException e) {
      throw new MeshViolation(
          "has a value that cannot be read as JSON, of type "
              + record.value().getClass().getName());
    }
  }

  private MeshMessage received(R record, RecordBody body) throws MeshViolation {
    String subject =
        settings.subjectIn == SubjectIn.TOPIC
            ? record.topic()
            : MeshHeaders.only(record.headers(), settings.subjectHeader);
    MeshHeaders headers = MeshHeaders.of(record.headers());
    report(headers.causationId());
    return MeshMessage.of(MeshSubject.parse(subject), headers, body.bytes(), Map.of());
  }

  /**
   * Warns once if a causation id is not formatted like an event id. The event is still accepted
   * (MESH-10).
   */
  private void report(@Nullable String causationId) {
    if (causationId != null && !causationReported && !MeshHeaders.isEventId(causationId)) {
      causationReported = true;
      LOG.warn(
          "Header x-causation-id does not have the form of an x-event-id (32 lower-case hex digits); MeshEvent keeps it unchanged");
    }
  }

  private Envelope acceptable(RecordBody body) throws MeshViolation {
    Envelope envelope = scanner.scan(body.bytes());
    Refusal refusal = envelope.refusal();
    if (refusal != null) {
      throw new MeshViolation("is not an acceptable envelope: " + refusal.code());
    }
    return envelope;
  }

  private R event(R record, RecordBody body, MeshMessage event) {
    Headers headers = record.headers().duplicate();
    ContractHeaders.removeAll(headers);
    event.headers().writeTo(headers, settings.headerType);
    event
        .others()
        .forEach((name, text) -> settings.headerType.add(headers.remove(name), name, text));
    String topic = record.topic();
    String subject = event.subject().text();
    if (settings.subjectIn == SubjectIn.TOPIC) {
      topic = subject;
    } else {
      settings.headerType.add(
          headers.remove(settings.subjectHeader), settings.subjectHeader, subject);
    }
    Object key = key(record, event);
    return record.newRecord(
        topic,
        record.kafkaPartition(),
        keySchema(record, key),
        key,
        schema(record),
        value(record, body, event.body()),
        ChangedRecord.timestamp(record, event.headers().millis(), clock),
        headers);
  }

  private @Nullable Object key(R record, MeshMessage event) {
    return switch (settings.key) {
      case NONE -> null;
      case KEEP -> record.key();
      case EVENT_ID -> typed(event.headers().eventId());
      case MODULE -> typed(event.subject().module());
    };
  }

  private Object typed(String text) {
    return settings.headerType == HeaderType.BYTES ? text.getBytes(StandardCharsets.UTF_8) : text;
  }

  private @Nullable Schema keySchema(R record, @Nullable Object key) {
    if (settings.key == Key.KEEP) {
      return record.keySchema();
    }
    if (key == null) {
      return null;
    }
    return key instanceof byte[] ? Schema.BYTES_SCHEMA : Schema.STRING_SCHEMA;
  }

  private R envelope(R record, RecordBody body, MeshMessage event) throws MeshViolation {
    byte[] envelope = settings.envelopes.write(event);
    Headers headers = record.headers().duplicate();
    MeshHeaders.removeFrom(headers);
    ContractHeaders.removeAll(headers);
    if (settings.subjectIn == SubjectIn.HEADER) {
      headers.remove(settings.subjectHeader);
    }
    return record.newRecord(
        record.topic(),
        record.kafkaPartition(),
        record.keySchema(),
        record.key(),
        schema(record),
        value(record, body, envelope),
        ChangedRecord.timestamp(record, event.headers().millis(), clock),
        headers);
  }

  private static boolean holdsBytes(Object value) {
    return value instanceof byte[] || value instanceof ByteBuffer || value instanceof String;
  }

  private static <R extends ConnectRecord<R>> Schema schema(R record) {
    return holdsBytes(record.value()) ? record.valueSchema() : Schema.BYTES_SCHEMA;
  }

  private static Object value(ConnectRecord<?> record, RecordBody body, byte[] changed) {
    return holdsBytes(record.value()) ? body.withBytes(changed) : changed;
  }

  @Override
  public ConfigDef config() {
    return CONFIG_DEF;
  }
}
