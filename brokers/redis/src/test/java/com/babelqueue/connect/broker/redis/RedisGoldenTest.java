package com.babelqueue.connect.broker.redis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.idempotency.Deduplicator;
import com.babelqueue.connect.broker.idempotency.Deduplicator.Verdict;
import com.babelqueue.connect.broker.idempotency.IdempotencyKeys;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.contract.GoldenFile;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The frames and idempotency keys that the releases left in Redis. */
class RedisGoldenTest {
  @Test
  void frameIsUnchanged() {
    GoldenFile golden = GoldenFile.of("redis-frame");
    byte[] body = "{\"a\":\"é 😀 \\\" /\"}\n\u001f".getBytes(UTF_8);
    List<NativeHeader> headers = List.of(new NativeHeader("a", "ü\t"), new NativeHeader("b", ""));

    golden.assertUnchanged("frame", new String(RedisElement.of(body, headers), UTF_8));

    RedisFrame read = RedisFrame.of(golden.get("frame").getBytes(UTF_8));
    assertThat(read.body()).isEqualTo(body);
    assertThat(read.headers()).isEqualTo(headers);
    assertThat(read.fault()).isNull();
  }

  @Test
  void frameOfABinaryBodyIsUnchanged() {
    GoldenFile golden = GoldenFile.of("redis-frame");
    byte[] body = {(byte) 0xff, 0, 'x'};
    List<NativeHeader> headers = List.of(new NativeHeader("mq_priority", "5"));

    golden.assertUnchanged("binary frame", new String(RedisElement.ofAny(body, headers), UTF_8));

    RedisFrame read = RedisFrame.of(golden.get("binary frame").getBytes(UTF_8));
    assertThat(read.body()).isEqualTo(body);
    assertThat(read.headers()).isEqualTo(headers);
  }

  @Test
  void recordOfAStreamEntryWithoutABodyIsUnchanged() {
    assertFieldsAreUnchanged("text fields", "é\"".getBytes(UTF_8));
    assertFieldsAreUnchanged("binary fields", new byte[] {(byte) 0xff});
  }

  private static void assertFieldsAreUnchanged(String name, byte[] value) {
    GoldenFile golden = GoldenFile.of("redis-frame");
    List<byte[]> fields = List.of(new byte[] {'a'}, value);
    EntryFields written = EntryFields.of(new StreamEntry("1-0", fields));

    golden.assertUnchanged(name + " value", written.json());
    golden.assertUnchanged(name + " " + EntryFields.HEADER, written.layout().value());
    assertThat(
            EntryFields.restore(
                golden.get(name + " value").getBytes(UTF_8), golden.get(name + " redis.layout")))
        .containsExactlyElementsOf(fields);
  }

  @Test
  void ignoresUnknownMembersAndNamesAnUnknownVersion() {
    String frame = "{\"__bq_frame\":1,\"later\":{\"body\":1},\"body\":\"x\"}";
    RedisFrame known = RedisFrame.of(frame.getBytes(UTF_8));
    RedisFrame unknown = RedisFrame.of(frame.replaceFirst("1", "2").getBytes(UTF_8));

    assertThat(known.body()).asString(UTF_8).isEqualTo("x");
    assertThat(known.fault()).isNull();
    assertThat(unknown.fault()).contains("__bq_frame of version 2");
  }

  @Test
  void idempotencyKeyIsUnchanged() throws Exception {
    GoldenFile golden = GoldenFile.of("redis-idempotency");
    String id = "id:{1} é";
    try (RedisTestBroker redis = RedisTestBroker.start()) {
      try (Deduplicator<String> task = deduplicator(redis)) {
        task.lookUp(List.of(id));
        task.admit(id, "message");
        task.succeeded(id);
        task.flush();
      }
      String key = redis.client().keys("*golden*").iterator().next();
      golden.assertUnchanged("key", key);
      golden.assertUnchanged("value", redis.client().get(key));

      redis.client().set(golden.get("key"), golden.get("value"));
      // The releases stored that key for each of these.
      List<String> ids =
          List.of(
              id, IdempotencyKeys.ofEnvelope(id), IdempotencyKeys.ofMessage("id:{1}", null, "é"));
      try (Deduplicator<String> task = deduplicator(redis)) {
        task.lookUp(ids);
        assertThat(ids).allMatch(stored -> task.admit(stored, "message") == Verdict.DUPLICATE);
      }
    }
  }

  private static Deduplicator<String> deduplicator(RedisTestBroker redis) {
    return StoreSettings.in(redis, "golden:{a}%").deduplicator(System::nanoTime);
  }
}
