package com.babelqueue.connect.transforms;

import io.apicurio.registry.utils.converter.avro.AvroData;
import io.apicurio.registry.utils.converter.avro.AvroDataConfig;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import org.apache.kafka.connect.source.SourceRecord;

/** ParseJson with an Avro schema, and Apicurio's converter when it writes with that same schema. */
final class RegisteredSchema {
  private final ParseJson<SourceRecord> transform = new ParseJson<>();
  private final AvroData converter =
      new AvroData(new AvroDataConfig(Map.of("enhanced.avro.schema.support", true)));
  private final String avsc;

  RegisteredSchema(String avsc, String... settings) {
    this.avsc = avsc;
    Map<String, String> all = new HashMap<>(Map.of("schema.json", avsc));
    for (String setting : settings) {
      all.put(setting.split("=", -1)[0], setting.split("=", -1)[1]);
    }
    transform.configure(all);
  }

  Schema schema() {
    return new Schema.Parser().parse(avsc);
  }

  SourceRecord parse(String body) {
    return transform.apply(new SourceRecord(Map.of(), Map.of(), "orders", null, body));
  }

  /** What a consumer reads for a body. */
  GenericRecord consume(String body) throws IOException {
    return consume(body, schema());
  }

  /** The same where the registered schema differs from the file. */
  GenericRecord consume(String body, Schema registered) throws IOException {
    SourceRecord record = parse(body);
    return writeAndRead(
        converter.fromConnectData(record.valueSchema(), record.value()), registered);
  }

  /** What a consumer reads for a record of Avro's own library. */
  GenericRecord writeAndRead(Object datum) throws IOException {
    return writeAndRead(datum, schema());
  }

  private static GenericRecord writeAndRead(Object datum, Schema schema) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    new GenericDatumWriter<>(schema)
        .write(datum, EncoderFactory.get().directBinaryEncoder(out, null));
    return new GenericDatumReader<GenericRecord>(schema)
        .read(null, DecoderFactory.get().binaryDecoder(out.toByteArray(), null));
  }
}
