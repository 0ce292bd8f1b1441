package com.babelqueue.connect.contract;

import static com.babelqueue.connect.contract.SinkTest.assertReason;
import static com.babelqueue.connect.harness.RecordText.header;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.SinkContract.Untakable;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.harness.OrdinaryMessage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/** The scenarios of {@link SinkContract} for what reaches the queue: bodies, headers, delays. */
final class SinkDelivery {

  private static final Map<String, String> PLAIN = Map.of();

  private final SinkContract contract;

  SinkDelivery(SinkContract contract) {
    this.contract = contract;
  }

  void aRecordArrivesAsItIs() throws Exception {
    contract.connect("plain");
    contract.stage().feed("plain", null, Envelopes.of(7), PLAIN);

    NativeMessage message = contract.take("plain", 1).getFirst();

    assertThat(message.body()).asString(UTF_8).isEqualTo(Envelopes.of(7));
    assertThat(message.headers()).isEmpty();
    contract.stage().awaitCommitted("plain", "plain", 1);
    contract.rest().delete("plain");
  }

  void manyGroupsArriveEachInItsOrder(int groups) throws Exception {
    String name = "groups-" + groups;
    List<String> bodies = IntStream.range(0, 2_000).mapToObj(Integer::toString).toList();
    UnaryOperator<String> group = body -> "group-" + Integer.parseInt(body) % groups;
    contract.broker().createQueue(name);
    contract.stage().kafka().createTopic(name, 6, Map.of());
    contract
        .stage()
        .feed(
            bodies.stream()
                .map(body ->
                    Stage.record(
                        name,
                        group.apply(body).getBytes(UTF_8),
                        body,
                        Map.of("mq_group", group.apply(body))))
                .toList());
    Map<String, String> settings = contract.settings(name, contract.broker().address());
    settings.put("message.format", "raw");
    settings.remove("max.in.flight.messages");

    contract.rest().put(name, settings);
    Await.until(
        "all six partitions are committed",
        Stage.LIMIT,
        () ->
            IntStream.range(0, 6)
                    .mapToLong(i ->
                        contract
                            .stage()
                            .kafka()
                            .committed("connect-" + name, new TopicPartition(name, i)))
                    .filter(offset -> offset > 0)
                    .sum()
                == bodies.size());

    List<String> arrived =
        contract.take(name, bodies.size()).stream().map(NativeMessage::text).toList();
    assertThat(arrived).containsExactlyInAnyOrderElementsOf(bodies);
    if (contract.keepsOrder()) {
      assertThat(arrived.stream().collect(groupingBy(group)))
          .isEqualTo(bodies.stream().collect(groupingBy(group)));
    }
    contract.rest().delete(name);
  }

  void headersTravelAndContractHeadersOfKafkaDoNot() throws Exception {
    contract.connect("headers");
    contract
        .stage()
        .feed(
            "headers",
            null,
            Envelopes.of(7),
            Map.of(
                "traceparent",
                "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01",
                "note",
                "ğ ☕",
                "blank",
                " ",
                "bq-job",
                "urn:other",
                "bq-original-topic",
                "elsewhere"));

    NativeMessage message = contract.take("headers", 1).getFirst();

    assertThat(message.body()).asString(UTF_8).isEqualTo(Envelopes.of(7));
    assertThat(message.headers())
        .isEqualTo(
            Map.of(
                "note",
                "ğ ☕",
                "traceparent",
                "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01"));
    contract.rest().delete("headers");
  }

  void bookkeepingOfBrokersIsNotCopiedOntoTheMessage() throws Exception {
    contract.connect("bookkeeping");
    Map<String, String> headers = new HashMap<>(Map.of("tenant", "acme"));
    for (String name :
        List.of(
            "artemis.message.id",
            "JMSXDeliveryCount",
            "pulsar.redelivery.count",
            "rabbitmq.redelivered",
            "x-delivery-count",
            "redis.stream.id",
            "servicebus.delivery.count",
            "sqs.approximate.receive.count")) {
      headers.put(name, "9");
    }
    contract.stage().feed("bookkeeping", null, Envelopes.of(7), headers);

    assertThat(contract.take("bookkeeping", 1).getFirst().headers())
        .isEqualTo(Map.of("tenant", "acme"));
    contract.rest().delete("bookkeeping");
  }

  void attemptsOfTheHeaderGoIntoTheBody() throws Exception {
    contract.connect("attempts");
    contract.stage().feed("attempts", null, Envelopes.of(7), Map.of("bq-attempts", "3"));

    assertThat(contract.take("attempts", 1).getFirst().body())
        .asString(UTF_8)
        .isEqualTo(Envelopes.of(7).replace("\"attempts\":0", "\"attempts\":3"));
    contract.rest().delete("attempts");
  }

  void aRecordTheBrokerNeverTakesDoesNotHoldUpTheOthers() throws Exception {
    Untakable bad = contract.untakable();
    contract.connect("untakable");
    contract.stage().feed(Stage.numbered("untakable", 0, 3));
    contract.stage().feed("untakable", null, bad.body(), bad.headers());
    contract.stage().feed(Stage.numbered("untakable", 3, 6));

    ConsumerRecord<byte[], byte[]> dead = contract.dead("untakable", 1).getFirst();

    assertThat(dead.value()).asString(UTF_8).isEqualTo(bad.body());
    assertReason(dead, bad.reason());
    assertThat(numbers("untakable", 6)).containsExactlyInAnyOrder(0, 1, 2, 3, 4, 5);
    contract.stage().awaitCommitted("untakable", "untakable", 7);
    contract.rest().delete("untakable");
  }

  void poisonAndWhatTheGateRefusesBecomeDeadLetters() throws Exception {
    contract.connect("poison");
    contract
        .stage()
        .feed("poison", "key".getBytes(UTF_8), "{\"job\":\"urn:x\",", Map.of("note", "n"));
    contract.stage().feed("poison", null, Envelopes.of(1), Map.of("bq-schema-version", "2"));
    contract.stage().feed("poison", null, Envelopes.of(2), Map.of("bq-schema-version", "1"));

    List<ConsumerRecord<byte[], byte[]>> dead = contract.dead("poison", 2);

    assertThat(dead.get(0).value()).asString(UTF_8).isEqualTo("{\"job\":\"urn:x\",");
    assertThat(dead.get(0).key()).asString(UTF_8).isEqualTo("key");
    assertThat(header(dead.get(0), "note")).isEqualTo("n");
    assertReason(dead.get(0), "malformed_json");
    assertThat(dead.get(1).value()).asString(UTF_8).isEqualTo(Envelopes.of(1));
    assertReason(dead.get(1), "schema_version_gate");
    assertThat(numbers("poison", 1)).containsExactly(2);
    contract.stage().awaitCommitted("poison", "poison", 3);
    contract.awaitNothingElse("poison");
    contract.rest().delete("poison");
  }

  void stopsAtATombstoneUntilToldToSkipIt() throws Exception {
    contract.create("tombstones");
    contract.stage().feed("tombstones", "key".getBytes(UTF_8), null, PLAIN);
    contract.stage().feed("tombstones", null, Envelopes.of(1), PLAIN);
    Map<String, String> settings = contract.settings("tombstones", contract.broker().address());
    contract.rest().put("tombstones", settings);
    assertThat(contract.rest().awaitTaskFailed("tombstones", Stage.LIMIT))
        .contains("null.values=skip", "null.values=send");

    settings.put("null.values", "skip");
    contract.rest().put("tombstones", settings);
    // The status says FAILED until the new task has started.
    contract.rest().mayFail("tombstones");

    assertThat(numbers("tombstones", 1)).containsExactly(1);
    contract.stage().awaitCommitted("tombstones", "tombstones", 2);
    assertNoDeadLetters("tombstones");
    contract.rest().delete("tombstones");
  }

  void aTombstoneIsSentWithItsKeyOnRequest() throws Exception {
    contract.create("deletes");
    contract.stage().feed("deletes", "order-7".getBytes(UTF_8), null, PLAIN);
    Map<String, String> settings = contract.settings("deletes", contract.broker().address());
    settings.put("null.values", "send");
    if (!contract.forTombstones().isEmpty()) {
      assertThat(contract.rest().validate(settings.get("connector.class"), settings))
          .anyMatch(problem -> problem.key().equals("null.values"));
      settings.putAll(contract.forTombstones());
    }
    contract.rest().put("deletes", settings);
    contract.stage().awaitCommitted("deletes", "deletes", 1);

    assertNoDeadLetters("deletes");
    OrdinaryMessage message =
        contract.broker().ordinary().orElseThrow().take("deletes", 1, Stage.LIMIT).getFirst();
    assertThat(message.headers()).containsEntry("mq_key", "order-7");
    if (message.body() != null) {
      // The broker has no message without a body, and SQS none with an empty one.
      assertThat(message.headers()).containsEntry("mq_body_kind", "null");
      assertThat(message.bytes())
          .asString(UTF_8)
          .isEqualTo(message.headers().containsKey("bq-packed") ? "-" : "");
    }
    contract.rest().delete("deletes");
  }

  void aDelayIsKept() throws Exception {
    contract.connect("delays");
    contract.stage().feed("delays", null, Envelopes.of(0), Map.of("bq-delay", "600000"));
    contract.stage().feed("delays", null, Envelopes.of(1), Map.of("bq-delay", "1000"));
    contract.stage().feed("delays", null, Envelopes.of(2), Map.of("bq-delay", "0"));

    assertThat(numbers("delays", 2))
        .as("the one that waits ten minutes is not among them")
        .containsExactlyInAnyOrder(1, 2);
    contract.stage().awaitCommitted("delays", "delays", 3);
    assertNoDeadLetters("delays");
    contract.rest().delete("delays");
  }

  void aDelayThatCannotBeKeptIsRefused() throws Exception {

    contract.connect("delays");
    contract.stage().feed("delays", null, Envelopes.of(0), Map.of("bq-delay", "1000"));
    contract.stage().feed("delays", null, Envelopes.of(1), Map.of("bq-delay", "0"));

    ConsumerRecord<byte[], byte[]> dead = contract.dead("delays", 1).getFirst();

    assertThat(Envelopes.number(dead)).isZero();
    assertReason(dead, "delay");
    assertThat(numbers("delays", 1)).containsExactly(1);
    contract.rest().delete("delays");
  }

  private List<Integer> numbers(String queue, int count) throws Exception {
    return contract.take(queue, count).stream()
        .map(message -> Envelopes.number(message.body()))
        .toList();
  }

  private void assertNoDeadLetters(String name) {
    assertThat(contract.deadLetters(name)).as("dead letters of " + name).isEmpty();
  }
}
