package com.babelqueue.connect.transforms;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;

class ToStructTest {
  @Test
  void givesEachFieldItsTypeAndRoutesWhatHasAnother() {
    try (ToStruct<SourceRecord> transform = new ToStruct<>()) {
      transform.configure(
          Map.of(
              "behavior",
              "route",
              "fields",
              "Body:string=body,At:int64=header.at,N:int32=header.n,Gone:string=header.x"));
      SourceRecord record = record("héllo");
      record.headers().addBytes("at", "1970-01-01T00:00:01.5Z".getBytes(UTF_8)).addString("n", "3");
      Struct value = (Struct) transform.apply(record).value();
      assertThat(value.schema().fields())
          .map(field -> value.get(field))
          .containsExactly("héllo", 1500L, 3, null);
      record.headers().addString("n", "many");
      assertThat(transform.apply(record).topic()).isEqualTo("orders.dlq");
    }
  }

  private static SourceRecord record(String body) {
    return new SourceRecord(null, null, "orders", Schema.BYTES_SCHEMA, body.getBytes(UTF_8));
  }
}
