package com.babelqueue.connect.transforms;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.config.Setting;
import com.babelqueue.connect.envelope.HeaderText;
import com.babelqueue.connect.envelope.RecordBody;
import java.time.DateTimeException;
import java.time.OffsetDateTime;
import java.util.Date;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.DataException;
import org.jspecify.annotations.Nullable;

/**
 * Puts the body and chosen headers into the fields of a Struct, for consumers that expect another
 * connector's record format. Connect calls it from one thread at a time.
 *
 * @param <R> source or sink record
 */
public final class ToStruct<R extends ConnectRecord<R>> extends RecordTransform<R> {
  /** The summary of this transform for the generated docs. */
  public static final String OVERVIEW_DOC =
      "Replace a record value of bytes or text by a Struct whose fields hold that body and chosen headers.";

  private static final Pattern FIELD =
      Pattern.compile(
          "([^:=\\s]+):(string|bytes|int32|int64|float64|boolean)=(?:body|header\\.(.+)|text\\.(.*))");

  private static final Setting<List<String>> FIELDS =
      Setting.list(
              "fields",
              ConfigDef.NO_DEFAULT_VALUE,
              ConfigDef.LambdaValidator.with(
                  (setting, value) -> valuePartsOf(value), () -> "at least one field for the body"))
          .high(
              "The Struct's fields in order, each as NAME:TYPE=body, NAME:TYPE=header.HEADER or NAME:TYPE=text.CONSTANT. TYPE is string, bytes, int32,"
                  + " int64, float64 or boolean; int64 converts a timestamp to epoch "
                  + "milliseconds. A missing header gives null. A record is refused if a "
                  + "value does not match its field's TYPE. The record keeps its headers.");

  private static final Setting<String> SCHEMA_NAME =
      Setting.text("schema.name", "Message")
          .medium("The Struct's name, which also names the Avro record.");

  private static final Setting<List<String>> KEY_FIELDS =
      Setting.list(
              "key.fields",
              List.of(),
              ConfigDef.LambdaValidator.with(ToStruct::partsOf, () -> "as for fields"))
          .low(
              "The fields of a Struct that replaces the record key, with the same syntax as for fields. If empty, the key is unchanged.");

  private static final Setting<String> KEY_SCHEMA_NAME =
      Setting.text("key.schema.name", "MessageKey").low("The name of the key's Struct.");

  public static final ConfigDef CONFIG_DEF =
      RefusedRecords.define(
          Setting.define(new ConfigDef(), FIELDS, SCHEMA_NAME, KEY_FIELDS, KEY_SCHEMA_NAME));

  private record Part(
      String name, Schema.Type type, @Nullable String header, @Nullable String text) {
    boolean isBody() {
      return header == null && text == null;
    }

    @Nullable Object of(ConnectRecord<?> record, Map<String, @Nullable Object> headers) {
      if (header != null) {
        return headers.get(header);
      }
      return text == null ? RecordBody.of(record).bytes() : text;
    }
  }

  private List<Part> parts;
  private Schema schema;
  private List<Part> keyParts;
  private Schema keySchema;
  private RefusedRecords refused;

  private static List<Part> partsOf(String setting, @Nullable Object entries) {
    Map<String, Part> parts = new LinkedHashMap<>();
    for (Object entry : entries instanceof List<?> list ? list : List.of()) {
      Matcher field = FIELD.matcher(entry.toString());
      if (!field.matches() || parts.containsKey(field.group(1))) {
        throw new ConfigException(
            setting,
            entry,
            "must be like Body:string=body or Id:string=header.mq_id, with each field name used only once");
      }
      parts.put(
          field.group(1),
          new Part(
              field.group(1),
              Schema.Type.valueOf(field.group(2).toUpperCase(Locale.ROOT)),
              field.group(3),
              field.group(4)));
    }
    return List.copyOf(parts.values());
  }

  private static List<Part> valuePartsOf(@Nullable Object entries) {
    List<Part> parts = partsOf("fields", entries);
    if (parts.stream().noneMatch(Part::isBody)) {
      throw new ConfigException(
          "fields",
          entries,
          "has no field for the message body, which would be lost; add a field such as Body:string=body");
    }
    return parts;
  }

  @Override
  void read(AbstractConfig config) {
    refused = new RefusedRecords(config);
    parts = valuePartsOf(FIELDS.of(config));
    schema = schemaOf(SCHEMA_NAME.of(config), parts);
    keyParts = partsOf(KEY_FIELDS.key(), KEY_FIELDS.of(config));
    keySchema = schemaOf(KEY_SCHEMA_NAME.of(config), keyParts);
  }

  private static Schema schemaOf(String name, List<Part> parts) {
    SchemaBuilder struct = SchemaBuilder.struct().name(name);
    for (Part part : parts) {
      SchemaBuilder field = SchemaBuilder.type(part.type());
      struct.field(part.name(), (part.header() == null ? field : field.optional()).build());
    }
    return struct.build();
  }

  @Override
  @Nullable R transform(R record) {
    Struct value = new Struct(schema);
    Struct key = new Struct(keySchema);
    // If a header is repeated, its last value wins (KFK-5).
    Map<String, @Nullable Object> headers = new HashMap<>();
    record.headers().forEach(header -> headers.put(header.key(), header.value()));
    Part unfit = fill(value, parts, record, headers);
    if (unfit == null) {
      unfit = fill(key, keyParts, record, headers);
    }
    if (unfit != null) {
      return refused.refuse(
          record,
          ParseJson.MISMATCH_REASON,
          "has a value that cannot be converted to "
              + unfit.type().getName()
              + " for the field "
              + unfit.name());
    }
    return keyParts.isEmpty()
        ? ChangedRecord.value(record, schema, value, record.headers())
        : record.newRecord(
            record.topic(),
            record.kafkaPartition(),
            keySchema,
            key,
            schema,
            value,
            record.timestamp(),
            record.headers());
  }

  /**
   * Fills the Struct. Returns the first field whose value does not match its type, or null if all
   * match.
   */
  private static @Nullable Part fill(
      Struct struct,
      List<Part> parts,
      ConnectRecord<?> record,
      Map<String, @Nullable Object> headers) {
    for (Part part : parts) {
      try {
        Object value = part.of(record, headers);
        struct.put(part.name(), value == null ? null : typed(value, part.type()));
      } catch (IllegalArgumentException
          | DateTimeException
          | ArithmeticException
          | DataException e) {
        return part;
      }
    }
    return null;
  }

  private static Object typed(Object value, Schema.Type type) {
    if (type == Schema.Type.BYTES && value instanceof byte[]) {
      return value;
    }
    String text = value instanceof Date time ? time.toInstant().toString() : HeaderText.of(value);
    if (text == null || (type == Schema.Type.BOOLEAN && !text.matches("true|false"))) {
      throw new IllegalArgumentException();
    }
    return switch (type) {
      case BYTES -> text.getBytes(UTF_8);
      case INT32 -> Integer.valueOf(text);
      case INT64 ->
          Long.valueOf(
              text.contains("T")
                  ? OffsetDateTime.parse(text).toInstant().toEpochMilli()
                  : Long.parseLong(text));
      case FLOAT64 -> Double.valueOf(text);
      case BOOLEAN -> Boolean.valueOf(text);
      default -> text;
    };
  }

  @Override
  public ConfigDef config() {
    return CONFIG_DEF;
  }
}
