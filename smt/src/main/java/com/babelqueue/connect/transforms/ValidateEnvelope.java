package com.babelqueue.connect.transforms;

import com.babelqueue.connect.config.Setting;
import com.babelqueue.connect.envelope.Envelope;
import com.babelqueue.connect.envelope.EnvelopeScanner;
import com.babelqueue.connect.schema.DraftSevenSchema;
import com.babelqueue.connect.schema.JsonTree;
import com.babelqueue.connect.schema.SchemaViolation;
import java.io.IOException;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.jspecify.annotations.Nullable;

/**
 * Passes only records whose value is an acceptable envelope (A1 to A6, ACC-6) and, with {@code
 * schema=producer}, one that a producer may write (ENV-1, META-1). Valid records are unchanged.
 *
 * <p>Connect calls it from one thread at a time.
 *
 * @param <R> source or sink record
 */
public final class ValidateEnvelope<R extends ConnectRecord<R>> extends ValidatingTransform<R> {
  /** The summary of this transform for the generated docs. */
  public static final String OVERVIEW_DOC =
      "Refuse (fail, drop or route) records whose value is not an acceptable BabelQueue"
          + " envelope or, with schema=producer, not one that the producer's JSON Schema allows.";

  private enum EnvelopeSchema {
    NONE,
    PRODUCER
  }

  private static final Setting<EnvelopeSchema> SCHEMA =
      Setting.oneOf("schema", EnvelopeSchema.NONE)
          .medium(
              "Whether envelopes must also match BabelQueue's stricter producer schema"
                  + " (producer) or not (none). That schema requires job (not just urn),"
                  + " attempts and all five meta keys. trace_id and meta.id must be UUIDs, and"
                  + " meta.lang a lower-case tag such as rust. A dead_letter block must be complete.");

  public static final ConfigDef CONFIG_DEF =
      RefusedRecords.define(Setting.define(new ConfigDef(), SCHEMA));

  private @Nullable DraftSevenSchema schema;

  public ValidateEnvelope() {
    super(new EnvelopeScanner().refusingUnpairedSurrogates());
  }

  @Override
  void configure(AbstractConfig config) {
    EnvelopeSchema choice = SCHEMA.of(config);
    schema = choice == EnvelopeSchema.PRODUCER ? DraftSevenSchema.producerEnvelope() : null;
  }

  @Override
  @Nullable String faultOf(Envelope envelope) {
    if (schema == null) {
      return null;
    }
    try {
      SchemaViolation violation =
          schema.firstViolation(JsonTree.read(envelope.body()), envelope.body().length);
      return violation == null
          ? null
          : "has an envelope that the producer's schema refuses: " + violation;
    } catch (IOException e) {
      return "has an envelope with a number too long for the producer's schema";
    }
  }

  @Override
  public ConfigDef config() {
    return CONFIG_DEF;
  }
}
