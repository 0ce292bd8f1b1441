package com.babelqueue.connect.source.mapping;

import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Converters;
import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.envelope.HeaderText;
import com.babelqueue.connect.envelope.Refusal;
import com.babelqueue.connect.logging.ConnectErrors;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.SourceConfig;
import com.babelqueue.connect.source.watch.RecordProgress;
import com.babelqueue.connect.source.watch.StandIns;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Collection;
import java.util.Date;
import java.util.Map;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.header.ConnectHeaders;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/**
 * Builds record values that suit the value converter. StringConverter gets text, since it would
 * write a byte array's {@code toString()}. Immutable.
 */
final class RecordValues {

  static final Poison NO_TEXT =
      new Poison(
          Refusal.INVALID_UTF8.code(),
          "The body is not UTF-8, so StringConverter would change it; use ByteArrayConverter as value.converter");

  /**
   * The bytes reserved for what a converter adds: a schema or schema id, and a schema registry's
   * headers.
   */
  private static final int FRAME_BYTES = 128;

  /**
   * The Struct that wraps a dead letter's body. Do not change it: the command line expects the body
   * at the end of such an Avro record.
   */
  static final Schema WRAPPED_LETTER =
      SchemaBuilder.struct()
          .name("com.babelqueue.DeadLetter")
          .field("body", Schema.BYTES_SCHEMA)
          .build();

  /**
   * Whether dead letters must be text. Transforms leave dead letters unchanged, so this depends
   * only on the value converter.
   */
  private final boolean textLetters;

  private final boolean textRecords;
  private final boolean typed;
  private final boolean wrapsLetters;
  private final boolean mayWriteToString;

  RecordValues(SourceConfig config) {
    ConnectorSettings settings = ConnectorSettings.of(config);
    this.textLetters = Converters.isOne(settings.text(Keys.VALUE_CONVERTER), "StringConverter");
    this.textRecords = textLetters && !settings.transforms().changesBody();
    this.mayWriteToString = Converters.mayWriteAddresses(settings);
    this.wrapsLetters = Converters.isGlue(settings);
    this.typed = Converters.isTyped(settings);
  }

  /**
   * Whether the converter serializes a dead letter's body in a schema-based format, such as Avro.
   */
  boolean areLettersTyped() {
    return typed;
  }

  /** The most bytes that the converter adds to a dead letter's body, for framing and Base64. */
  long growth(long bodyBytes) {
    return typed ? FRAME_BYTES + bodyBytes / 3 : 0;
  }

  /**
   * Whether the converter can write a dead letter of this schema only as a {@link #WRAPPED_LETTER}.
   */
  boolean wraps(@Nullable Schema letter) {
    return wrapsLetters && letter != null && letter.type() == Schema.Type.BYTES;
  }

  boolean areLettersText() {
    return textLetters;
  }

  /**
   * Returns an ordinary record's value; null if the value must be text and the body is not UTF-8
   * ({@link #NO_TEXT}).
   */
  @Nullable SchemaAndValue of(byte @Nullable [] body) {
    return value(mayWriteToString && body != null ? distinctFromToString(body) : body, textRecords);
  }

  /**
   * Returns the body, cloned if needed so that the array's {@code toString()} and its content
   * differ in length. {@link RecordProgress#mayBeGarbled} relies on that.
   */
  private static byte[] distinctFromToString(byte[] body) {
    byte[] copy = body;
    for (int tries = 0;
        tries < 200
            && body.length <= RecordProgress.LONGEST_ADDRESS
            && ("[B@" + Integer.toHexString(System.identityHashCode(copy))).length() == body.length;
        tries++) {
      copy = body.clone();
    }
    return copy;
  }

  /** Adapts a transformed value to the converter; throws if StringConverter would garble it. */
  @Nullable Object forConverter(@Nullable Object value, Delivery delivery) {
    if (!textLetters) {
      return value;
    }
    if (value instanceof byte[] || value instanceof ByteBuffer) {
      String text = HeaderText.of(value);
      if (text == null) {
        throw ConnectErrors.data("Cannot write " + delivery + ". " + NO_TEXT.detail());
      }
      return text;
    }
    if (value instanceof Map
        || value instanceof Struct
        || value instanceof Collection
        || value instanceof Date) {
      throw ConnectErrors.data(
          "StringConverter would garble the "
              + value.getClass().getSimpleName()
              + " that the transforms produced from "
              + delivery
              + "; use a JSON, Avro or Protobuf converter as value.converter");
    }
    return value;
  }

  /**
   * Undoes the Base64 encoding that Kafka's Cast transform applies to bytes, so that
   * StringConverter writes a text body unchanged.
   */
  SourceRecord withoutBase64(@Nullable Object before, SourceRecord copy) {
    if (!textLetters
        || !(before instanceof byte[])
        || !(copy.value() instanceof String)
        || !StandIns.stockCaller().equals("Cast$Value")) {
      return copy;
    }
    String text = HeaderText.of(before);
    if (text == null) {
      throw ConnectErrors.data(NO_TEXT.detail());
    }
    return copy.newRecord(
        copy.topic(),
        copy.kafkaPartition(),
        copy.keySchema(),
        copy.key(),
        copy.valueSchema(),
        text,
        copy.timestamp());
  }

  /** Returns a dead letter's value; null if the body has to be {@link #encoded} as text. */
  @Nullable SchemaAndValue ofLetter(byte[] body) {
    return value(body, textLetters);
  }

  /** Returns the body as Base64 text, which {@code bq-error-encoding} then declares. */
  static SchemaAndValue encoded(byte[] body) {
    return new SchemaAndValue(Schema.STRING_SCHEMA, Base64.getEncoder().encodeToString(body));
  }

  private static @Nullable SchemaAndValue value(byte @Nullable [] body, boolean asText) {
    if (body == null) {
      return new SchemaAndValue(
          asText ? Schema.OPTIONAL_STRING_SCHEMA : Schema.OPTIONAL_BYTES_SCHEMA, null);
    }
    if (!asText) {
      return new SchemaAndValue(Schema.BYTES_SCHEMA, body);
    }
    String text = HeaderText.of(body);
    return text == null ? null : new SchemaAndValue(Schema.STRING_SCHEMA, text);
  }

  /** Creates a record. The engine adds its source partition and offset later. */
  static SourceRecord record(
      String topic,
      SchemaAndValue key,
      SchemaAndValue value,
      @Nullable Long time,
      ConnectHeaders headers) {
    return new SourceRecord(
        null,
        null,
        topic,
        null,
        key.schema(),
        key.value(),
        value.schema(),
        value.value(),
        time,
        headers);
  }
}
