package com.babelqueue.connect.transforms;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.config.Setting;
import com.babelqueue.connect.envelope.HeaderText;
import com.babelqueue.connect.envelope.RecordBody;
import java.time.DateTimeException;
import java.time.OffsetDateTime;
import java.util.Date;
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
 * connector's records. For one thread at a time, as Connect calls it.
 *
 * @param <R> source or sink record
 */
public final class ToStruct<R extends ConnectRecord<R>> extends RecordTransform<R> {
  /** What the plugin lists of a worker say about this transform. */
  public static final String OVERVIEW_DOC =
      "Replace a record value of bytes or text by a Struct whose fields hold that body and chosen headers.";

  private static final Pattern FIELD =
      Pattern.compile(
          "([^:=\\s]+):(string|bytes|int32|int64|float64|boolean)=(?:body|header\\.(.+))");

  private static final Setting<List<String>> FIELDS =
      Setting.list(
              "fields",
              ConfigDef.NO_DEFAULT_VALUE,
              ConfigDef.LambdaValidator.with(
                  (setting, value) -> partsOf(value), () -> "at least one field for the body"))
          .high(
              "The fields in order, each as NAME:TYPE=body or NAME:TYPE=header.HEADER. TYPE is string, bytes, int32,"
                  + " int64, float64 or boolean; int64 takes a time as milliseconds. A missing header gives null, and a"
                  + " value that is not of its type refuses the record. The headers stay.");

  private static final Setting<String> SCHEMA_NAME =
      Setting.text("schema.name", "Message")
          .medium("The Struct's name, which becomes that of the Avro record.");

  /** The settings of this transform. */
  public static final ConfigDef CONFIG_DEF =
      RefusedRecords.define(Setting.define(new ConfigDef(), FIELDS, SCHEMA_NAME));

  /** Without a header it holds the body. */
  private record Part(String name, Schema.Type type, @Nullable String header) {}

  private List<Part> parts;
  private Schema schema;
  private RefusedRecords refused;

  private static List<Part> partsOf(@Nullable Object entries) {
    Map<String, Part> parts = new LinkedHashMap<>();
    for (Object entry : entries instanceof List<?> list ? list : List.of()) {
      Matcher field = FIELD.matcher(entry.toString());
      if (!field.matches() || parts.containsKey(field.group(1))) {
        throw new ConfigException(
            "fields",
            entry,
            "must be like Body:string=body or Id:string=header.mq_id, each name once");
      }
      parts.put(
          field.group(1),
          new Part(
              field.group(1),
              Schema.Type.valueOf(field.group(2).toUpperCase(Locale.ROOT)),
              field.group(3)));
    }
    if (parts.values().stream().allMatch(part -> part.header() != null)) {
      throw new ConfigException(
          "fields", entries, "would lose the body; add a field such as Body:string=body");
    }
    return List.copyOf(parts.values());
  }

  @Override
  void read(AbstractConfig config) {
    refused = new RefusedRecords(config);
    parts = partsOf(FIELDS.of(config));
    SchemaBuilder struct = SchemaBuilder.struct().name(SCHEMA_NAME.of(config));
    for (Part part : parts) {
      SchemaBuilder field = SchemaBuilder.type(part.type());
      struct.field(part.name(), (part.header() == null ? field : field.optional()).build());
    }
    schema = struct.build();
  }

  @Override
  @Nullable R transform(R record) {
    Struct struct = new Struct(schema);
    for (Part part : parts) {
      try {
        Object value =
            part.header() == null
                ? RecordBody.of(record).bytes()
                : HeaderText.last(record.headers(), part.header());
        struct.put(part.name(), value == null ? null : typed(value, part.type()));
      } catch (IllegalArgumentException
          | DateTimeException
          | ArithmeticException
          | DataException e) {
        return refused.refuse(
            record,
            ParseJson.MISMATCH_REASON,
            "has no " + part.type().getName() + " for the field " + part.name());
      }
    }
    return ChangedRecord.value(record, schema, struct, record.headers());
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
