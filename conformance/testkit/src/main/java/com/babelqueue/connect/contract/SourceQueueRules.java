package com.babelqueue.connect.contract;

import static com.babelqueue.connect.harness.RecordText.text;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.KafkaServer;
import com.babelqueue.connect.harness.TaskCounters;
import com.babelqueue.connect.harness.TestBroker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * The scenarios of {@link SourceContract} for the rules of a queue: delivery counts, locks and
 * groups.
 */
final class SourceQueueRules {

  /** The shortest that a busy machine can renew in time. */
  private static final Duration LOCK = Duration.ofSeconds(6);

  private final SourceContract contract;
  private final TestBroker broker;
  private final KafkaServer kafka;

  SourceQueueRules(SourceContract contract) {
    this.contract = contract;
    this.broker = contract.broker;
    this.kafka = contract.kafka;
  }

  /** More bytes follow the small messages than any client may hold of its prefetch (SOURCE-14). */
  void flowControlCostsAMessageOneDeliveryAtMost() throws Exception {
    int small = 500 + contract.largeMessagesBeyondThePrefetch();
    int count = small + 200;
    contract.createOrderedQueue(broker, "mixed");
    kafka.createTopic("mixed", 1, Map.of());
    broker.send("mixed", Envelopes.range(0, 500));
    for (String large : Envelopes.range(500, small)) {
      broker.send("mixed", List.of(large + " ".repeat(240_000)));
    }
    broker.send("mixed", Envelopes.range(small, count));
    Map<String, String> settings = contract.settings("mixed", broker.address());
    settings.putAll(contract.ordered());
    settings.remove("max.in.flight.messages");
    settings.put("max.in.flight.bytes", "1048576");

    contract.rest().put("mixed", settings);
    contract.read("mixed", count);
    contract.awaitEmpty("mixed");

    List<Integer> numbers = contract.readToEnd("mixed").stream().map(Envelopes::number).toList();
    assertThat(contract.keepsOrder() ? numbers : numbers.stream().sorted().toList())
        .isEqualTo(IntStream.range(0, count).boxed().toList());
    assertThat((Long) TaskCounters.of("mixed").get("HighestDeliveryCount")).isBetween(1L, 2L);
    contract.rest().delete("mixed");
  }

  void locksLastWhileKafkaTakesLongerThanThey() throws Exception {
    Optional<Map<String, String>> locking = contract.createLockingQueue(broker, "locked", LOCK);
    assumeFalse(locking.isEmpty(), "lacks LOCKS: a message stays with its connection");
    kafka.createTopic("locked", 1, Map.of());
    broker.send("locked", Envelopes.range(0, 10));
    Map<String, String> settings = contract.settings("locked", broker.address());
    settings.putAll(locking.get());
    settings.put("producer.override.linger.ms", Long.toString(2 * LOCK.toMillis()));
    settings.put("producer.override.batch.size", "1000000");

    contract.rest().put("locked", settings);
    contract.read("locked", 10);
    contract.awaitEmpty("locked");

    assertThat(TaskCounters.of("locked").get("Received")).isEqualTo(10L);
    contract.rest().delete("locked");
  }

  /** A locked group has more messages than may be in flight. */
  void aHeldMessageHoldsUpItsOwnGroupAndNoOther() throws Exception {
    Optional<GroupedQueue> queue = contract.createGroupedQueue(broker, "grouped");
    assumeFalse(queue.isEmpty(), "has no message groups");
    kafka.createTopic("grouped", 1, Map.of());
    int size = queue.get().locked() ? 30 : 4;
    List<String> heldUp = new ArrayList<>(Envelopes.range(1, size + 1));
    heldUp.set(1, heldUp.get(1) + " ".repeat(3_000));
    queue.get().sender().send("a", heldUp);
    Map<String, String> settings = contract.settings("grouped", broker.address());
    settings.putAll(queue.get().settings());
    settings.put("max.in.flight.messages", "16");
    settings.put("max.record.bytes", "3000");

    contract.rest().put("grouped", settings);
    contract.read("grouped", 1);
    Await.until(
        "the second is held, and half of the limit is free",
        SourceTest.LIMIT,
        () -> {
          TaskCounters counters = TaskCounters.of("grouped");
          return (Long) counters.get("Held") > 0 && (Long) counters.get("InFlightMessages") <= 8;
        });
    queue.get().sender().send("b", Envelopes.range(101, 131));

    List<Integer> expected = new ArrayList<>(List.of(1));
    IntStream.range(101, 131).forEach(expected::add);
    assertThat(contract.read("grouped", 31)).extracting(Envelopes::number).isEqualTo(expected);

    settings.remove("max.record.bytes");
    contract.rest().put("grouped", settings);

    IntStream.rangeClosed(2, size).forEach(expected::add);
    assertThat(contract.read("grouped", expected.size()))
        .extracting(Envelopes::number)
        .isEqualTo(expected);
    contract.rest().delete("grouped");
  }

  /** Where the broker has no groups, the whole queue is one. */
  void eachGroupKeepsItsOrderOnSixPartitions() throws Exception {
    kafka.createTopic("spread", 6, Map.of());
    Map<String, String> settings = contract.settings("spread", broker.address());
    settings.remove("max.in.flight.messages");
    // Records without a key would then change their partition every few messages.
    settings.put("producer.override.batch.size", "1024");
    Map<String, List<String>> sent = new HashMap<>();
    Optional<GroupedQueue> queue = contract.createGroupedQueue(broker, "spread");
    if (queue.isPresent()) {
      settings.putAll(queue.get().settings());
      settings.put("kafka.key", "group");
      for (String group : List.of("4711", "cart-7", "0b54b1f2-7c1d-4e0a-9f3b-5d2c8e6a4b10")) {
        sent.put(group, Envelopes.range(sent.size() * 40, sent.size() * 40 + 40));
        queue.get().sender().send(group, sent.get(group));
      }
    } else {
      contract.createOrderedQueue(broker, "spread");
      settings.put("kafka.key", "queue");
      sent.put("spread", Envelopes.range(0, 120));
      broker.send("spread", sent.get("spread"));
    }

    contract.rest().put("spread", settings);

    Map<String, List<ConsumerRecord<byte[], byte[]>>> byKey =
        contract.read("spread", 120).stream().collect(groupingBy(record -> text(record.key())));
    assertThat(byKey).containsOnlyKeys(sent.keySet());
    byKey.forEach((key, records) -> {
      assertThat(records).extracting(record -> text(record.value())).isEqualTo(sent.get(key));
      assertThat(records)
          .extracting(ConsumerRecord::partition)
          .containsOnly(records.getFirst().partition());
    });
    contract.rest().delete("spread");
  }

  void aQueueThatCannotKeepThePromiseIsRefused() throws Exception {
    UnfitQueue unfit = contract.createUnfitQueue(broker, "unfit");

    unfit.assertRefused(contract.rest(), contract.settings("unfit", broker.address()));
  }
}
