package com.babelqueue.connect.transforms;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.header.ConnectHeaders;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.header.Headers;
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

  @Test
  void readsTheHeadersOnceForAllFields() {
    AtomicInteger passes = new AtomicInteger();
    Headers headers =
        new ConnectHeaders() {
          @Override
          public Iterator<Header> iterator() {
            passes.incrementAndGet();
            return super.iterator();
          }

          @Override
          public Header lastWithName(String key) {
            passes.incrementAndGet();
            return super.lastWithName(key);
          }
        };
    headers.addString("h7", "first").addString("h7", "last");
    String fields =
        IntStream.range(0, 100).mapToObj(",f%d:string=header.h%<d"::formatted).collect(joining());
    try (ToStruct<SourceRecord> transform = new ToStruct<>()) {
      transform.configure(Map.of("fields", "Body:string=body" + fields));
      SourceRecord record =
          new SourceRecord(null, null, "orders", null, null, null, null, "body", null, headers);

      assertThat(((Struct) transform.apply(record).value()).get("f7")).isEqualTo("last");
      assertThat(passes).hasValueLessThan(10);
    }
  }

  private static SourceRecord record(String body) {
    return new SourceRecord(null, null, "orders", Schema.BYTES_SCHEMA, body.getBytes(UTF_8));
  }
}
