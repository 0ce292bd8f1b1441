package com.babelqueue.connect.source.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.transforms.Transformation;

/** A transform of another project, which does what its setting {@code does} says. */
public final class ForeignTransform implements Transformation<SourceRecord> {
  private String does;

  @Override
  public void configure(Map<String, ?> settings) {
    does = settings.get("does").toString();
  }

  @Override
  public SourceRecord apply(SourceRecord record) {
    String text =
        record.value() instanceof byte[] bytes
            ? new String(bytes, UTF_8)
            : String.valueOf(record.value());
    if (does.equals("fail") && text.contains("33")) {
      throw new DataException("not this one");
    }
    return switch (does) {
      case "filter" -> text.contains("44") ? null : record;
      case "decode" ->
          record.value() instanceof byte[]
              ? record.newRecord(record.topic(), null, null, null, Schema.STRING_SCHEMA, text, null)
              : record;
      case "rebuild" -> own(record, record.valueSchema(), record.value());
      case "map" -> own(record, null, Map.of("body", text));
      case "struct" -> {
        Schema schema = SchemaBuilder.struct().field("body", Schema.STRING_SCHEMA).build();
        yield own(record, schema, new Struct(schema).put("body", text));
      }
      default -> record;
    };
  }

  private static SourceRecord own(SourceRecord record, Schema schema, Object value) {
    return new SourceRecord(
        record.sourcePartition(),
        record.sourceOffset(),
        record.topic(),
        null,
        null,
        null,
        schema,
        value,
        null,
        record.headers());
  }

  @Override
  public ConfigDef config() {
    return new ConfigDef();
  }

  @Override
  public void close() {}
}
