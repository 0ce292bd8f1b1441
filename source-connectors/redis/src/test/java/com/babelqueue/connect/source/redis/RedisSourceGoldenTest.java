package com.babelqueue.connect.source.redis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.GoldenFile;
import com.babelqueue.connect.receivers.ListedMetadata;
import com.babelqueue.connect.receivers.StoredDigests;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.testbroker.redis.RedisStreamBroker;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Protocol.Command;
import redis.clients.jedis.StreamEntryID;

/** Where sources of the releases kept the messages in flight, and how offsets listed them. */
class RedisSourceGoldenTest {
  private static RedisTestBroker broker;

  private final GoldenFile golden = GoldenFile.of("redis-source");

  @BeforeAll
  static void start() {
    broker = RedisTestBroker.start();
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  @Test
  void recoversTheProcessingListOfTheRelease() throws Exception {
    broker.send(golden.get("processing list"), List.of("left behind"));
    broker.send("jobs", List.of("new"));

    try (OpenReceiver receiver = OpenReceiver.of(broker, "jobs", "name", "bridge")) {
      assertThat(OpenReceiver.bodies(receiver.receive(2))).containsExactly("left behind", "new");
    }
  }

  @ParameterizedTest(name = "headers.metadata={0}")
  @ValueSource(strings = {"false", "true"})
  void digestsOfDeliveriesAndRedeliveriesAreUnchanged(String metadata) throws Exception {
    List<String> samples =
        List.of("redis, text", "redis, bytes", "redis, frame", "redis, binary frame");
    GoldenFile frames = GoldenFile.of("redis-frame");
    String list = "digests-" + metadata;
    broker.client().rpush(list, "naïve ☕");
    broker.client().rpush(list.getBytes(UTF_8), new byte[] {0, -1});
    broker.client().rpush(list, frames.get("frame"), frames.get("binary frame"));

    for (int start = 0; start < 2; start++) {
      try (OpenReceiver receiver = OpenReceiver.of(broker, list, "headers.metadata", metadata)) {
        StoredDigests.assertUnchanged(samples, receiver.receive(samples.size()));
      }
    }
  }

  @Test
  void metadataHeadersListsWhatTheSourceWrites() throws Exception {
    broker.send("plain-list", List.of("a"));
    broker.client().xadd("plain-stream", new StreamEntryID(1), Map.of("body", "a"));
    broker.run(Command.XGROUP, "CREATE", "plain-stream", RedisStreamBroker.GROUP, "0");

    try (OpenReceiver list = OpenReceiver.of(broker, "plain-list");
        OpenReceiver stream =
            OpenReceiver.of(broker, "plain-stream", OpenReceiver.pairs("stream"))) {
      assertThat(list.receive(1).getFirst().metadata()).isEmpty();
      ListedMetadata.assertMatches("redis", stream.receive(1).getFirst().metadata());
    }
  }

  /** Under another key, a frozen task of the release would not be fenced by its successor. */
  @Test
  void ownerKeyIsUnchanged() throws Exception {
    broker.send("fenced", List.of("a"));

    try (OpenReceiver receiver = OpenReceiver.of(broker, "fenced", "name", "bridge")) {
      receiver.receive(1);
      String key = broker.client().keys("{fenced}:*").iterator().next();
      golden.assertUnchanged("owner key of a list", key);
      golden.assertUnchanged(
          "owner value",
          broker.client().get(key).replaceAll("^\\d{16}:\\d+$", "<epoch µs>:<heartbeat>"));
    }
  }

  @Test
  void takesOverTheStreamConsumerOfTheRelease() throws Exception {
    String group = golden.get("stream group");
    broker.client().xadd("events", new StreamEntryID(1), Map.of("body", "acknowledged"));
    broker
        .client()
        .xadd("events", new StreamEntryID(1_767_225_600_000L, 7), Map.of("body", "pending"));
    broker.run(Command.XGROUP, "CREATE", "events", group, "1");
    broker.run(
        Command.XREADGROUP,
        "GROUP",
        group,
        golden.get("stream consumer"),
        "STREAMS",
        "events",
        ">");

    // Under another consumer name the entry would come only after the idle time.
    try (OpenReceiver receiver =
        OpenReceiver.of(
            broker,
            "events",
            "name",
            "bridge",
            "redis.queue.type",
            "stream",
            "redis.stream.claim.idle.ms",
            "3600000")) {
      List<Delivery> received = receiver.receive(1);

      assertThat(OpenReceiver.bodies(received)).containsExactly("pending");
      assertThat(received.getFirst())
          .extracting("identity")
          .isEqualTo(golden.get("identity of a stream entry"));
    }
  }
}
