package com.babelqueue.connect.source.rabbitmq;

import static com.babelqueue.connect.contract.ConnectFixture.LIMIT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.ConnectFixture;
import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.TaskCounters;
import com.babelqueue.connect.harness.TopicReader;
import com.babelqueue.connect.testbroker.rabbitmq.RabbitMqTestBroker;
import com.babelqueue.connect.testbroker.rabbitmq.SharedRabbitMq;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Flow control on a default quorum queue, which drops a message after 20 deliveries: whatever the
 * sizes, all messages arrive once and in order, and none is delivered more than twice (SOURCE-14).
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@SystemTest
class RabbitMqDeliveryLimitIT {
  private static final String[] ONE_MIB = {"max.in.flight.bytes", "1048576"};
  private static final int SMALL = 300;
  private static final int LARGEST = 900_000;

  /** Four have each limit with and without a quota. */
  private static final int MIXES = Integer.getInteger("flow.mixes", 4);

  private static final int MESSAGES = 500;

  /** Bytes a second, a small part of what the queue delivers. */
  private static final double THROTTLED = 4_000_000;

  /** So slow that a stop of the consumer waits behind what was pushed. It takes five minutes. */
  private static final double QUOTA = 600_000;

  private static final List<Integer> UNDER_QUOTA = runs(200, 280, 700_000, 200);

  private static ConnectFixture<RabbitMqTestBroker> fixture;

  @BeforeAll
  static void start() {
    fixture = ConnectFixture.start(SharedRabbitMq.get());
  }

  @AfterAll
  static void stop() {
    if (fixture != null) {
      fixture.close();
    }
  }

  @Test
  void largeMessagesBetweenSmallOnesWithALimitOfOneMib() throws Exception {
    check("between", runs(100, 100, 400_000, 200), false, ONE_MIB);
  }

  @Test
  void maxDeliveriesDeadLettersNoHealthyMessage() throws Exception {
    check(
        "limited",
        runs(100, 40, 400_000, 200),
        false,
        ONE_MIB[0],
        ONE_MIB[1],
        "max.deliveries",
        "3");
  }

  /**
   * A compacted topic refuses all records without a key. Restarts stand in for consumer timeouts.
   */
  @Test
  void refusedMessagesBecomeDeadLettersBeforeTheLimit() throws Exception {
    String name = "all-refused";
    fixture.broker().createQueue(name, Map.of("x-queue-type", "quorum", "x-delivery-limit", 4));
    fixture.kafka().createTopic(name, 1, Map.of("cleanup.policy", "compact"));
    fixture.kafka().createTopic(name + ".dlq", 1, Map.of());
    fixture.broker().send(name, Envelopes.range(0, 100));
    fixture
        .rest()
        .put(
            name,
            ConnectFixture.sourceSettings(fixture.broker(), name, name, "errors.tolerance", "all"));

    for (int restarts = 0; restarts < 2; restarts++) {
      fixture.rest().awaitRunning(name, 1, ConnectFixture.LIMIT);
      Await.until(
          "all are refused",
          ConnectFixture.LIMIT,
          () -> TaskCounters.of(name).get("Dropped") instanceof Long dropped && dropped > 100);
      fixture.rest().restartTask(name, 0);
    }

    assertThat(fixture.records(name + ".dlq", 100))
        .map(letter -> new String(letter.value(), UTF_8))
        .containsExactlyInAnyOrderElementsOf(Envelopes.range(0, 100));
    fixture.rest().delete(name);
  }

  /** The others run while Kafka is slow for this one. */
  @Test
  @Order(1)
  void aSourceStartsUnderAProducerQuota() throws Exception {
    begin("quota", UNDER_QUOTA, QUOTA);
    assertThat(fixture.records("quota", 1)).isNotEmpty();
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void largeMessagesBetweenSmallOnesWithDefaultLimitsAndAProducerQuota() throws Exception {
    if (!fixture.rest().connectors().contains("quota")) {
      begin("quota", UNDER_QUOTA, QUOTA);
    }
    Await.until(
        "the queue is empty",
        Duration.ofMinutes(15),
        () -> fixture.broker().unsettled("quota") == 0);
    finish("quota", UNDER_QUOTA);
  }

  static IntStream seeds() {
    return IntStream.range(0, MIXES);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void seededMixOfSizes(int seed) throws Exception {
    Random random = new Random(seed * 7_919L);
    List<Integer> sizes = new ArrayList<>();
    while (sizes.size() < MESSAGES) {
      random.ints(1 + random.nextInt(300), SMALL, 2_000).forEach(sizes::add);
      int least = random.nextBoolean() ? LARGEST / 2 : 2_000;
      random
          .ints(1 + random.nextInt(random.nextBoolean() ? 150 : 10), least, LARGEST + 1)
          .forEach(sizes::add);
    }
    check(
        "mix-" + seed,
        sizes.subList(0, MESSAGES),
        seed % 4 >= 2,
        seed % 2 == 0 ? ONE_MIB : new String[0]);
  }

  private static List<Integer> runs(int before, int large, int size, int after) {
    return Stream.of(
            Collections.nCopies(before, SMALL),
            Collections.nCopies(large, size),
            Collections.nCopies(after, SMALL))
        .flatMap(List::stream)
        .toList();
  }

  private static void check(String name, List<Integer> sizes, boolean throttled, String... settings)
      throws Exception {
    begin(name, sizes, throttled ? THROTTLED : 0, settings);
    fixture.awaitEmpty(name);
    finish(name, sizes);
  }

  /** Fills a queue and starts its source; a quota of 0 is none. */
  private static void begin(String name, List<Integer> sizes, double quota, String... settings)
      throws Exception {
    fixture.broker().createQueue(name);
    fixture.kafka().createTopic(name, 1, Map.of());
    for (int from = 0; from < sizes.size(); from += 50) {
      fixture
          .broker()
          .send(
              name,
              IntStream.range(from, Math.min(sizes.size(), from + 50))
                  .mapToObj(number -> body(number, sizes.get(number)))
                  .toList());
    }
    if (quota > 0) {
      throttle(name, quota);
    }
    fixture.connectSource(name, settings);
  }

  private static void finish(String name, List<Integer> sizes) throws Exception {

    try (TopicReader reader = fixture.kafka().reader(name)) {
      List<ConsumerRecord<byte[], byte[]>> records = reader.readToEnd(LIMIT);
      assertThat(records.stream().map(Envelopes::number).toList())
          .isEqualTo(IntStream.range(0, sizes.size()).boxed().toList());
      for (ConsumerRecord<byte[], byte[]> record : records) {
        int number = Envelopes.number(record);
        assertThat(new String(record.value(), UTF_8).equals(body(number, sizes.get(number))))
            .as("message %s is unchanged", number)
            .isTrue();
      }
    }
    assertThat((Long) TaskCounters.of(name).get("HighestDeliveryCount")).isBetween(1L, 2L);
    fixture.rest().delete(name);
    try (Admin admin = fixture.kafka().admin()) {
      admin.deleteTopics(List.of(name)).all().get();
    }
  }

  private static String body(int number, int size) {
    String envelope = Envelopes.of(number);
    return envelope + " ".repeat(Math.max(0, size - envelope.length()));
  }

  private static void throttle(String connector, double quota) throws Exception {
    ClientQuotaEntity producer =
        new ClientQuotaEntity(
            Map.of(ClientQuotaEntity.CLIENT_ID, "connector-producer-" + connector + "-0"));
    try (Admin admin = fixture.kafka().admin()) {
      admin
          .alterClientQuotas(
              List.of(
                  new ClientQuotaAlteration(
                      producer,
                      List.of(new ClientQuotaAlteration.Op("producer_byte_rate", quota)))))
          .all()
          .get();
    }
  }
}
