package com.babelqueue.connect.source.pulsar;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.contract.ConnectorExample;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.LogCapture;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.testbroker.pulsar.PulsarTestBroker;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Topics that are many, missing, or full of large messages. */
@SystemTest
class PulsarTopicsTest extends ReceiverFixture {
  @Test
  void theClientGetsNoMoreLargeMessagesThanFit() throws Exception {
    broker.send(topic, Collections.nCopies(100, "x".repeat(100_000)));
    open(Map.of("max.in.flight.bytes", "2000000"));

    for (int i = 0; i < 20; i++) {
      List<Delivery> received = receive(5);
      assertThat(delivered(topic)).isLessThanOrEqualTo(20);
      receiver.accept(received);
    }
  }

  /** Each of them needs the room that those before it had. */
  @Test
  void whicheverOfManyTopicsIsBusyGetsTheRoom() throws Exception {
    List<String> topics = numbers(1, 20).stream().map(number -> topic + "-" + number).toList();
    for (String one : topics) {
      broker.createQueue(one);
    }
    open(Map.of("pulsar.topics", String.join(",", topics), "max.in.flight.messages", "120"));

    for (String busy : topics.subList(0, 3)) {
      assertThat(mostOnTheirWay(busy)).isBetween(20L, 120L);
    }
  }

  @Test
  void aTopicOfAPatternIsNotReadOneMessageARoundTrip() throws Exception {
    open(Map.of("pulsar.topics", "", "pulsar.topics.pattern", topic + ".*"));

    assertThat(mostOnTheirWay(topic)).isGreaterThan(20);
  }

  private long mostOnTheirWay(String busy) throws Exception {
    broker.send(busy, numbers(1, 300));
    long most = 0;
    for (int from = 1; from < 300; from += 10) {
      List<Delivery> received = receive(10);
      assertThat(bodies(received)).isEqualTo(numbers(from, from + 9));
      receiver.accept(received);
      most = Math.max(most, delivered(busy));
      ticker.addAndGet(Duration.ofSeconds(1).toNanos());
    }
    return most;
  }

  @Test
  void anAwaitedTopicHoldsUpNoOtherAndItsRejectedMessagesGoWhereTheSettingsSay() throws Exception {
    Map<String, String> example = ConnectorExample.read("pulsar-source-reject.json").settings();
    example.putAll(broker.connection(broker.address()));
    example.put("pulsar.subscription.name", PulsarTestBroker.SUBSCRIPTION);
    broker.createQueue("orders");
    broker.send("orders", List.of("first"));
    open(example);
    assertThat(bodies(receive(1))).containsExactly("first");
    assertThatThrownBy(() -> broker.admin().stats("returns")).hasMessageContaining("404");

    broker.createQueue("returns");
    broker.send("returns", List.of("second"));
    Await.until(
        "it is received and rejected",
        LIMIT,
        () -> {
          ticker.addAndGet(ListedTopics.POLL_INTERVAL.toNanos());
          receiver.reject(receiver.receive(1, PLENTY, WAIT), "poison");
          return broker.unsettled("returns") == 0;
        });

    assertThat(
            broker
                .admin()
                .stats("returns-babelqueue-DLQ")
                .at("/subscriptions/review/msgBacklog")
                .asInt())
        .isPositive();
  }

  @Test
  void aMissingTopicIsCreatedOnRequest() throws Exception {
    open(Map.of("pulsar.topics", topic + "-new", "pulsar.missing.topics", "create"));

    broker.send(topic + "-new", List.of("first"));

    assertThat(bodies(receive(1))).containsExactly("first");
  }

  /** The pattern is short enough for the broker to watch it, and the client does not poll. */
  @Test
  void aPatternSkipsDeadLetterAndRetryTopicsAndFindsNewTopicsAtOnce() throws Exception {
    broker.createQueue("parcels");
    broker.createQueue("parcels-billing-DLQ");
    broker.createQueue("parcels-billing-RETRY");
    open(
        Map.of(
            "pulsar.topics", "",
            "pulsar.topics.pattern", "parcels.*",
            "pulsar.consumer.patternAutoDiscoveryPeriod", "3600"));
    Await.until(
        "they are shown as skipped",
        LIMIT,
        () -> {
          receiveOnce(1);
          return receiver.skippedMatches().size() == 2;
        });
    broker.admin().createPartitioned("parcels-audit-DLQ", 2);
    // The producer creates the topic, and the source its subscription.
    broker.send("parcels-new", List.of("new"));

    assertThat(bodies(receive(1))).containsExactly("new");
    for (String skipped : List.of("billing-DLQ", "billing-RETRY", "audit-DLQ-partition-0")) {
      assertThat(broker.admin().stats("parcels-" + skipped).findValues("consumerName")).isEmpty();
    }
  }

  @Test
  void aPatternSkipsExcludedTopicsAndNamesThemOnce() throws Exception {
    broker.admin().createPartitioned(topic + "_error", 2);
    broker.createQueue(topic + ".retry");
    broker.createQueue(topic + ".dlq");
    broker.send(topic, List.of("first"));
    try (LogCapture log = LogCapture.of("The wildcard skips")) {
      open(
          Map.of(
              "pulsar.topics",
              "",
              // The second alternative is not tied to the beginning of the name.
              "pulsar.topics.pattern",
              topic + "|.*" + topic + "[._].*",
              "poison.policy",
              "reject",
              "queues.exclude",
              "*_error,persistent://public/default/" + topic + ".retry,a/b/*"));
      assertThat(bodies(receive(1))).containsExactly("first");

      for (String skipped : List.of("_error-partition-0", ".retry", ".dlq")) {
        assertThat(broker.admin().stats(topic + skipped).findValues("consumerName")).isEmpty();
      }
      Await.until(
          "they are named",
          LIMIT,
          () -> {
            receiveOnce(1);
            return log.lines().size() >= 2;
          });
      assertThat(log.lines())
          .satisfiesExactly(
              line -> assertThat(line).contains(topic + ".dlq", "pulsar.dead.letter.topic"),
              line -> assertThat(line).contains(topic + ".retry, " + topic + "_error:"));
    }
  }
}
