package com.babelqueue.connect.sink;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.idempotency.IdempotencyKeys;
import com.babelqueue.connect.broker.kafka.PartitionIds;
import com.babelqueue.connect.broker.kafka.ReturnAddress;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.config.NameTemplate;
import com.babelqueue.connect.sink.mapping.MessageMapper;
import com.babelqueue.connect.sink.mapping.MessageMappingResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.sink.SinkRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two records never share what is derived from their positions (SINK-7). */
class RecordIdentityTest {
  private static final String ID = "${topic}-${partition}-${offset}";
  private static final NameTemplate TEMPLATE = NameTemplate.parse("id", ID, SinkConfig.VARIABLES);
  private static final List<String> NAMES = List.of("a", "b", "a-1", "eu.a", "us.a", "eu.b", "all");

  /** A RegexRouter's pattern and replacement. */
  private static final List<String> ROUTERS =
      List.of(".*>all", "(.*)>eu.$1", ".*[.](.*)>$1", "a>b", "b>a", "(.*)>$1-1");

  @Test
  void noTopicsReturnTopicsOrRoutersMakeTwoRecordsShareAnIdentity() {
    for (int seed = 0; seed < 300; seed++) {
      Random random = new Random(seed * 7_919L);
      List<String> topics =
          NAMES.stream()
              .filter(name -> random.nextInt(3) == 0)
              .flatMap(name ->
                  Stream.of(name, name + ".return-to.x", name + ".return-to.y")
                      .limit(1L + random.nextInt(3)))
              .toList();
      List<String> routers =
          random.ints(random.nextInt(3), 0, ROUTERS.size()).mapToObj(ROUTERS::get).toList();
      MessageMapper mapper =
          mapper(random.nextInt(4) == 0 ? "" : String.join(",", topics), routers);
      boolean routesByContent = random.nextInt(4) == 0;
      List<String> identities = new ArrayList<>();
      for (String topic : topics) {
        identities.add(
            "topic " + PartitionIds.ofTopic(new TopicDescription(topic, false, List.of())));
        for (int i = 0; i < 6; i++) {
          String routed =
              routesByContent ? NAMES.get(random.nextInt(NAMES.size())) : routed(topic, routers);
          OutboundMessage message = map(mapper, new TopicPartition(topic, i % 2), i / 2, routed, 0);
          identities.add("id " + id(message));
          identities.add("header " + NativeHeader.valueOf(message.headers(), "at"));
          identities.add("template " + message.renderId(TEMPLATE));
          identities.add("key " + message.idempotencyKey());
          identities.add("digest " + message.deduplicationId());
        }
      }
      assertThat(identities)
          .as("seed %d: %s through %s", seed, topics, routers)
          .doesNotHaveDuplicates();
    }
  }

  @Test
  void retriesThroughAReturnTopicGetIdsOfTheirOwnAndKeepTheirRoute() {
    String back = "orders.return-to.billing";
    MessageMapper mapper = mapper("orders," + back, List.of());
    List<OutboundMessage> messages =
        Stream.of("orders", back)
            .flatMap(topic ->
                IntStream.range(0, 10)
                    .mapToObj(i -> map(mapper, new TopicPartition(topic, 0), i, topic, 0)))
            .toList();

    assertThat(messages)
        .extracting(RecordIdentityTest::id)
        .doesNotHaveDuplicates()
        .startsWith("orders-0-0")
        .endsWith(back + "-0-9");
    assertThat(messages.get(19).render(TEMPLATE)).isEqualTo("orders-0-9");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "orders|.*>all|all",
        "orders,orders.return-to.x|.*>all|all",
        "orders,refunds|(.*)>eu.$1|eu.orders",
        "''|x>y|orders"
      })
  void anIdThatWasDistinctStays(String topics, String router, String name) {
    assertThat(id(map(mapper(topics, List.of(router)), Records.ORDERS_0, 7, name, 0)))
        .isEqualTo(name + "-0-7");
  }

  @Test
  void theStoreTellsARecreatedTopicFromAReplayAndReadsTheKeysOfReleases() {
    MessageMapper mapper = mapper("orders", List.of());
    String key = map(mapper, Records.ORDERS_0, 7, "orders", 1_000).idempotencyKey();
    String recreated = map(mapper, Records.ORDERS_0, 7, "orders", 2_000).idempotencyKey();

    assertThat(IdempotencyKeys.withFormer(recreated)).doesNotContain(key);
    assertThat(IdempotencyKeys.withFormer(key))
        .containsExactly(
            "#t 1000 #2 out string orders-0-7", "#2 out string orders-0-7", "out orders-0-7");
  }

  @Test
  void theTimestampTellsANewRecordOnAMirrorFromAnOldOneAtItsOffset() {
    MessageMapper mapper = rawMapper("message.id", ID + "-${timestamp}");

    assertThat(
            Stream.of(1_000, 2_000)
                .map(time -> id(map(mapper, Records.ORDERS_0, 7, "orders", time))))
        .containsExactly("orders-0-7-1000", "orders-0-7-2000");
  }

  @Test
  void derivedRecordsShareTheirCopiedIdUnlessTheSinkSetsOne() {
    assertThat(keysOfDerivedRecords(rawMapper("message.type", "line"))).isEqualTo(1);
    assertThat(keysOfDerivedRecords(rawMapper("message.id", ID + "-${timestamp}"))).isEqualTo(3);
  }

  private static long keysOfDerivedRecords(MessageMapper mapper) {
    return IntStream.range(0, 3)
        .mapToObj(offset -> Records.raw(Records.ORDERS_0, offset, "line " + offset, "mq_id", "7"))
        .map(record -> (MessageMappingResult.Message) mapper.map(record, RecordOrigin.of(record)))
        .map(mapped -> mapped.message().idempotencyKey())
        .distinct()
        .count();
  }

  private static MessageMapper rawMapper(String key, String value) {
    return new MessageMapper(
        new TestSinkConfig(TestSinkConfig.settings("message.format", "raw", key, value)),
        new SinkMetrics(() -> 0));
  }

  private static String routed(String topic, List<String> routers) {
    String name = ReturnAddress.workTopicOf(topic);
    for (String router : routers) {
      String[] parts = router.split(">", -1);
      name = name.replaceFirst("^" + parts[0] + "$", parts[1]);
    }
    return name;
  }

  /** Without topics the sink has a pattern. */
  private static MessageMapper mapper(String topics, List<String> routers) {
    Map<String, String> settings =
        TestSinkConfig.settings(
            "message.format", "raw", "message.id", ID, "headers.set", "at=" + ID);
    settings.put(TestSinkConfig.DESTINATION, "out");
    settings.putAll(topics.isEmpty() ? Map.of("topics.regex", ".*") : Map.of("topics", topics));
    for (int i = 0; i < routers.size(); i++) {
      String[] parts = routers.get(i).split(">", -1);
      settings.merge("transforms", "r" + i, (earlier, next) -> earlier + "," + next);
      settings.put("transforms.r" + i + ".type", "org.apache.kafka.connect.transforms.RegexRouter");
      settings.put("transforms.r" + i + ".regex", parts[0]);
      settings.put("transforms.r" + i + ".replacement", parts[1]);
    }
    return new MessageMapper(new TestSinkConfig(settings), new SinkMetrics(() -> 0));
  }

  private static OutboundMessage map(
      MessageMapper mapper, TopicPartition partition, long offset, String routed, long timestamp) {
    SinkRecord read = Records.raw(partition, offset, "the same body");
    SinkRecord record =
        read.newRecord(routed, 0, null, null, read.valueSchema(), read.value(), timestamp);
    return ((MessageMappingResult.Message)
            mapper.map(mapper.styled(record), RecordOrigin.of(record)))
        .message();
  }

  private static Object id(OutboundMessage message) {
    return NativeHeader.valueOf(message.headers(), "mq_id");
  }
}
