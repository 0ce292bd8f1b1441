package com.babelqueue.connect.transforms;

import com.babelqueue.connect.envelope.ContractHeaders;
import com.babelqueue.connect.envelope.Envelope;
import com.babelqueue.connect.envelope.EnvelopeScanner;
import com.babelqueue.connect.envelope.EnvelopeWriter;
import com.babelqueue.connect.envelope.PayloadText;
import com.babelqueue.connect.envelope.RecordLocation;
import com.babelqueue.connect.envelope.Refusal;
import com.babelqueue.connect.logging.ConnectErrors;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.List;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.header.Headers;
import org.jspecify.annotations.Nullable;

/**
 * Wraps any record in a BabelQueue envelope: a new message with {@code attempts} 0 (META-1 to
 * META-4). Its id stays the same when the record is read again, so that consumers recognize a
 * redelivery (IDM-1); see {@link RecordCoordinates} for records that get a random id. {@code
 * meta.created_at} is the record's timestamp or, failing that, the current time.
 *
 * <p>Key and headers are unchanged, except that {@code bq-} headers other than {@code bq-sink} are
 * removed, since they described another message; a later {@link ProjectHeaders} writes new ones.
 * Idempotent with {@code envelopes=pass}. Connect calls it from one thread at a time.
 *
 * @param <R> source or sink record
 */
public final class WrapPayload<R extends ConnectRecord<R>> extends RecordTransform<R> {
  /** The summary of this transform for the generated docs. */
  public static final String OVERVIEW_DOC =
      "Wrap any record in a BabelQueue envelope, taking URN, id, trace and data from settings, headers, key or fields.";

  public static final ConfigDef CONFIG_DEF = WrapSettings.CONFIG_DEF;

  private final EnvelopeScanner scanner = new EnvelopeScanner();
  private final Clock clock;
  private final EnvelopeWriter writer;
  private WrapSettings settings;

  public WrapPayload() {
    this(Clock.systemUTC());
  }

  WrapPayload(Clock clock) {
    this.clock = clock;
    this.writer = new EnvelopeWriter(clock);
  }

  @Override
  void read(AbstractConfig config) {
    settings = new WrapSettings(config);
  }

  @Override
  R transform(R record) {
    try {
      return wrapped(record, new RecordView(record));
    } catch (IllegalArgumentException e) {
      throw ConnectErrors.data(
          "The record at " + RecordLocation.of(record) + " cannot be wrapped: " + e.getMessage(),
          e);
    }
  }

  private R wrapped(R record, RecordView view) {
    SchemaAndValue whole = view.value("");
    boolean isWhole = settings.dataFrom.is(WrapSettings.VALUE);
    SchemaAndValue content = isWhole ? whole : settings.dataFrom.value(view);
    byte[] data = PayloadText.objectOrNull(content);
    if (settings.passesEnvelopes) {
      if (isEnvelope(isWhole ? data : PayloadText.objectOrNull(whole))) {
        return record;
      }
      if (data != null && isEnvelope(data)) {
        return changed(record, data);
      }
    }
    if (content == null) {
      throw new IllegalArgumentException("data.from finds nothing in the record");
    }
    if (data == null) {
      data = PayloadText.object(content, settings.wrapField);
    }
    return changed(record, envelope(record, view, data));
  }

  /** Whether the object is an envelope to pass on. Throws if consumers could not read it. */
  private boolean isEnvelope(byte @Nullable [] object) {
    Envelope scanned = object == null ? null : scanner.scan(object);
    if (scanned == null || !scanned.isAcceptable()) {
      return false;
    }
    refuseUnpairedSurrogate(scanned.hasUnpairedSurrogate());
    return true;
  }

  private static void refuseUnpairedSurrogate(boolean found) {
    if (found) {
      throw new IllegalArgumentException(
          Refusal.UNPAIRED_SURROGATE.description()
              + "; make the producer cut text only between characters");
    }
  }

  private byte[] envelope(R record, RecordView view, byte[] data) {
    String urn = first(settings.urnFrom, view);
    String id = first(settings.idFrom, view);
    String trace = first(settings.traceFrom, view);
    if (urn == null) {
      urn = settings.urn(record.topic());
    }
    if (urn == null) {
      throw new IllegalArgumentException("urn.from finds no URN in the record, and urn is not set");
    }
    if (id == null) {
      String text = new String(data, StandardCharsets.UTF_8);
      id = RecordCoordinates.id(record, settings.idSpace, text).toString();
    }
    EnvelopeWriter.Draft draft =
        writer
            .envelope(urn)
            .id(id)
            .traceId(trace == null ? NameBasedId.of("trace " + id).toString() : trace)
            .rawData(data)
            .queue(settings.queue(record.topic()))
            .lang(settings.lang)
            .createdAt(createdAt(record));
    refuseUnpairedSurrogate(draft.hasUnpairedSurrogate());
    return draft.toBytes();
  }

  /**
   * Returns the record with the envelope as its value, and without the contract's headers, which
   * described another message.
   */
  private R changed(R record, byte[] envelope) {
    Headers headers = record.headers().duplicate();
    ContractHeaders.removeAll(headers);
    return settings.output.isText(record.value())
        ? ChangedRecord.value(
            record, Schema.STRING_SCHEMA, new String(envelope, StandardCharsets.UTF_8), headers)
        : ChangedRecord.value(record, Schema.BYTES_SCHEMA, envelope, headers);
  }

  private long createdAt(R record) {
    boolean stamped = record.timestamp() != null && record.timestamp() > 0;
    return stamped ? record.timestamp() : clock.millis();
  }

  /**
   * Returns the text of the first listed header, field or key that has a value. The keyword {@code
   * coordinates} ends the search with null.
   */
  private static @Nullable String first(List<RecordSource> sources, RecordView view) {
    for (RecordSource source : sources) {
      if (source.is(WrapSettings.COORDINATES)) {
        return null;
      }
      String text =
          source.is(WrapSettings.TRACEPARENT)
              ? TraceParent.traceId(RecordView.text(view.header(ContractHeaders.TRACEPARENT)))
              : source.text(view);
      if (text != null) {
        return text;
      }
    }
    return null;
  }

  @Override
  public ConfigDef config() {
    return CONFIG_DEF;
  }
}
