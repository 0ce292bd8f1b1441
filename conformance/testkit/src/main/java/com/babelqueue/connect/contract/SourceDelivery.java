package com.babelqueue.connect.contract;

import static com.babelqueue.connect.contract.SourceTest.LIMIT;
import static com.babelqueue.connect.harness.RecordText.header;
import static com.babelqueue.connect.harness.RecordText.headers;
import static com.babelqueue.connect.harness.RecordText.text;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.partitioningBy;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.harness.ConfigErrors;
import com.babelqueue.connect.harness.KafkaServer;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.harness.OddMessage;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.harness.TopicReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * The scenarios of {@link SourceContract} for what reaches Kafka: records, dead letters, topics.
 */
final class SourceDelivery {

  /** Numbers from here on are not among the ordinary messages. */
  private static final int FIRST_ODD = 100_000;

  private final SourceContract contract;
  private final TestBroker broker;
  private final KafkaServer kafka;

  SourceDelivery(SourceContract contract) {
    this.contract = contract;
    this.broker = contract.broker;
    this.kafka = contract.kafka;
  }

  void aMessageArrivesAsTheContractSays() throws Exception {
    contract.connect("plain");
    broker.send("plain", List.of(Envelopes.of(7)));

    ConsumerRecord<byte[], byte[]> record = contract.read("plain", 1).getFirst();

    assertThat(record.value()).asString(UTF_8).isEqualTo(Envelopes.of(7));
    assertThat(record.timestamp()).isEqualTo(Envelopes.createdAt());
    assertThat(record.key()).isNull();
    assertThat(headers(record))
        .filteredOn(header -> !header.startsWith("x-stream-offset="))
        .containsExactly(
            "bq-job=urn:babel:orders:created",
            "bq-trace-id=6f1c2a52-9f0e-4d27-8a51-000000000007",
            "bq-message-id=0b54b1f2-0000-4000-8000-000000000007",
            "bq-schema-version=1",
            "bq-source-lang=php",
            "bq-attempts=0");
    contract.awaitEmpty("plain");
    contract.rest().delete("plain");
  }

  void poisonGoesToTheDeadLetterTopicByteForByte() throws Exception {
    contract.connect("poison");
    broker.send("poison", NativeMessage.of("{\"job\":\"urn:x\",", Map.of("mine", "kept")));
    broker.send("poison", List.of(Envelopes.of(1)));

    ConsumerRecord<byte[], byte[]> dead = contract.read("poison.dlq", 1).getFirst();

    assertThat(dead.value()).asString(UTF_8).isEqualTo("{\"job\":\"urn:x\",");
    assertThat(headers(dead)).contains("mine=kept", "bq-error-reason=malformed_json");
    assertThat(contract.read("poison", 1).getFirst().value())
        .asString(UTF_8)
        .isEqualTo(Envelopes.of(1));
    contract.awaitEmpty("poison");
    contract.rest().delete("poison");
  }

  /** Also where the settings have them from elsewhere, see CONNECT-25. */
  void severalQueuesAreReadByTheirOwnTasksIntoTheirOwnTopics(Path folder) throws Exception {
    List<String> queues = List.of("several-a", "several-b", "several-c");
    for (String queue : queues) {
      broker.createQueue(queue);
      broker.send(queue, Envelopes.range(0, 50));
    }
    Map<String, String> settings = contract.settings(String.join(",", queues), broker.address());
    for (Map.Entry<String, String> setting : settings.entrySet()) {
      if (setting.getValue().contains(queues.get(2))) {
        Files.writeString(folder.resolve("queues"), setting.getValue());
        setting.setValue("${dir:" + folder + ":queues}");
      }
    }
    settings.put("kafka.topic", "in-${queue}");
    settings.put("tasks.max", "2");
    contract.rest().put("several", settings);
    contract.rest().awaitRunning("several", 2, LIMIT);

    for (String queue : queues) {
      List<String> bodies =
          new ArrayList<>(
              contract.read("in-" + queue, 50).stream()
                  .map(record -> text(record.value()))
                  .toList());
      if (!broker.keepsOrder()) {
        bodies.sort(null);
      }
      assertThat(bodies).isEqualTo(Envelopes.range(0, 50));
      contract.awaitEmpty(queue);
    }
    contract.rest().delete("several");
  }

  /** Forty of them are more than may be in flight; each is in the dead-letter topic, in parts. */
  void messagesTooLargeForKafkaStopNobody() throws Exception {
    broker.createQueue("large");
    kafka.createTopic("large", 1, Map.of());
    kafka.createTopic("large.dlq", 1, Map.of());
    Map<String, String> settings = contract.settings("large", broker.address());
    settings.put("max.record.bytes", "4096");
    settings.put("max.in.flight.bytes", "100000");
    String large = Envelopes.of(1).replace("\"orders\"", '"' + "x".repeat(9_000) + '"');
    contract.sendUnrelated(broker, "large", Collections.nCopies(40, large));
    broker.send("large", List.of(Envelopes.of(2)));
    contract.rest().put("large", settings);

    assertThat(Envelopes.number(contract.read("large", 1).getFirst())).isEqualTo(2);
    StringBuilder first = new StringBuilder();
    for (ConsumerRecord<byte[], byte[]> part : contract.read("large.dlq", 10)) {
      first.append(new String(part.value(), UTF_8));
      assertThat(headers(part)).contains("bq-error-reason=record_too_large");
    }
    assertThat(first).startsWith(large);
    contract.rest().delete("large");
  }

  /**
   * Whoever may write one message decides neither which connectors run, by the topic in which the
   * worker keeps them, nor stops the source with a topic that refuses the record.
   */
  void aMessageReachesOnlyTopicsThatTheSettingsNameAndThatTakeIt() throws Exception {
    String connectors =
        kafka.topics().stream().filter(name -> name.endsWith("-configs")).findFirst().orElseThrow();
    Map<String, String> refused =
        Map.of(
            connectors,
            "topic_not_allowed",
            "__consumer_offsets",
            "topic_not_allowed",
            "payments",
            "topic_not_allowed",
            "chosen-team.a",
            "illegal_topic",
            "chosen-compacted",
            "missing_key");
    broker.createQueue("chosen");
    kafka.createTopic("chosen-team_a", 1, Map.of());
    kafka.createTopic("chosen-compacted", 1, Map.of("cleanup.policy", "compact"));
    Map<String, String> settings = contract.settings("chosen", broker.address());
    settings.put("kafka.topic", "${meta.queue}");
    settings.put("kafka.topic.allowed", "chosen-*,__c*," + connectors);
    settings.put("kafka.bootstrap.servers", kafka.bootstrapServers());
    contract.rest().put("chosen", settings);
    contract.rest().awaitRunning("chosen", 1, LIMIT);
    for (String topic : refused.keySet()) {
      broker.send("chosen", List.of(Envelopes.of(1).replace("\"orders\"", '"' + topic + '"')));
    }
    broker.send("chosen", List.of(Envelopes.of(2).replace("\"orders\"", "\"chosen-open\"")));

    assertThat(Envelopes.number(contract.read("chosen-open", 1).getFirst())).isEqualTo(2);
    for (ConsumerRecord<byte[], byte[]> letter : contract.read("chosen.dlq", refused.size())) {
      assertThat(headers(letter))
          .contains("bq-error-reason=" + refused.get(Envelopes.queue(letter.value())));
    }
    contract.awaitEmpty("chosen");
    contract.rest().delete("chosen");
  }

  /**
   * Each odd message has ordinary neighbours, and the connector only the settings that it cannot do
   * without.
   */
  void oddMessagesAreAccountedForAndDisturbNobody() throws Exception {
    broker.createQueue("odd");
    kafka.createTopic("odd", 1, Map.of("retention.ms", "-1"));
    kafka.createTopic("odd.dlq", 1, Map.of());
    List<String> odd = sendOddMessages("odd");
    List<String> ordinary = Envelopes.range(0, odd.size() + 100);
    broker.send("odd", ordinary.subList(odd.size(), ordinary.size()));
    contract.connectWithDefaults("odd");
    contract.awaitEmpty("odd");
    try (TopicReader letters = kafka.reader("odd.dlq")) {
      // Where messages stay on their queue, only their records tell that all were read.
      int sent = ordinary.size() + odd.size();
      letters.readUntil(all -> all.size() + contract.readToEnd("odd").size() >= sent, LIMIT);
    }

    Map<Boolean, List<String>> records =
        contract.readToEnd("odd").stream()
            .map(record -> text(record.value()))
            .collect(partitioningBy(Set.copyOf(ordinary)::contains));
    if (broker.keepsOrder()) {
      assertThat(records.get(true)).isEqualTo(ordinary);
    } else {
      assertThat(records.get(true)).containsExactlyInAnyOrderElementsOf(ordinary);
    }
    List<String> letters = new ArrayList<>();
    for (ConsumerRecord<byte[], byte[]> letter : contract.readToEnd("odd.dlq")) {
      assertThat(header(letter, "bq-error-reason")).isNotBlank();
      letters.add(header(letter, "bq-error-reason") + ": " + text(letter.value()));
    }
    assertThat(records.get(false).size() + letters.size())
        .as("Of %s came %s and, as dead letters, %s", odd, records.get(false), letters)
        .isEqualTo(odd.size());
    assertThat(contract.rest().status("odd").allIn("RUNNING", 1)).isTrue();
    contract.rest().delete("odd");
  }

  /** Sends one ordinary message behind each odd one, and returns what is odd about these. */
  private List<String> sendOddMessages(String queue) throws Exception {
    List<String> sent = new ArrayList<>();
    for (Map.Entry<String, OddMessage> message : broker.oddMessages().entrySet()) {
      message.getValue().send(queue, Envelopes.of(FIRST_ODD + sent.size()));
      broker.send(queue, List.of(Envelopes.of(sent.size())));
      sent.add(message.getKey());
    }
    for (Map.Entry<String, byte[]> body : OddBodies.all().entrySet()) {
      try {
        broker.send(queue, new NativeMessage(body.getValue(), Map.of(), Map.of()));
      } catch (Exception e) {
        // What the broker's own client refuses reaches no connector.
        continue;
      }
      broker.send(queue, List.of(Envelopes.of(sent.size())));
      sent.add(body.getKey());
    }
    return sent;
  }

  /** What Kafka would refuse of every record is known before the first. */
  void validationLooksAtTheTopicsToo() throws Exception {
    broker.createQueue("looked-at");
    kafka.createTopic("looked_at", 1, Map.of("cleanup.policy", "compact"));
    Map<String, String> settings = contract.settings("looked-at", broker.address());
    settings.put("name", "looked-at");
    settings.put("kafka.bootstrap.servers", kafka.bootstrapServers());
    settings.put("kafka.topic", "looked_at");
    assertThat(blamed(settings)).containsExactly("kafka.key");
    settings.put("transforms", "rename");
    settings.put("transforms.rename.type", "org.apache.kafka.connect.transforms.RegexRouter");
    settings.put("transforms.rename.regex", ".*");
    settings.put("transforms.rename.replacement", "another");
    assertThat(blamed(settings)).as("of a topic that no record reaches").isEmpty();
    settings.remove("transforms");
    settings.put("kafka.key", "id");
    assertThat(blamed(settings)).isEmpty();
    settings.put("transforms", "route");
    settings.put("transforms.route.type", "com.babelqueue.connect.transforms.RouteByUrn");
    settings.put("transforms.route.routes", "*=${urn.context}.${urn.name}");
    assertThat(blamed(settings)).containsExactly("transforms.route.type");
    settings.put("transforms.route.topics.allowed", "looked.*");
    assertThat(blamed(settings)).containsExactly("transforms.route.topics.allowed");
    settings.put("transforms.route.topics.allowed", "orders.*");
    assertThat(blamed(settings)).isEmpty();
  }

  private List<String> blamed(Map<String, String> settings) {
    return contract.rest().validate(settings.get("connector.class"), settings).stream()
        .map(ConfigErrors::key)
        .toList();
  }

  void theGateRefusesBeforeDecoding() throws Exception {
    contract.connect("gate");
    broker.send("gate", NativeMessage.of(Envelopes.of(1), Map.of(contract.versionHeader(), "2")));
    broker.send("gate", NativeMessage.of(Envelopes.of(2), Map.of(contract.versionHeader(), "1")));

    ConsumerRecord<byte[], byte[]> refused = contract.read("gate.dlq", 1).getFirst();

    assertThat(Envelopes.number(refused)).isEqualTo(1);
    assertThat(headers(refused))
        .contains("bq-error-reason=schema_version_gate", contract.versionHeader() + "=2");
    assertThat(Envelopes.number(contract.read("gate", 1).getFirst())).isEqualTo(2);
    contract.awaitEmpty("gate");
    contract.rest().delete("gate");
  }

  void aFilteredRecordIsSettled() throws Exception {
    broker.createQueue("filtered");
    kafka.createTopic("filtered", 1, Map.of());
    Map<String, String> settings = contract.settings("filtered", broker.address());
    settings.put("transforms", "drop");
    settings.put("transforms.drop.type", "org.apache.kafka.connect.transforms.Filter");
    settings.put("transforms.drop.predicate", "unwanted");
    settings.put("predicates", "unwanted");
    settings.put(
        "predicates.unwanted.type", "org.apache.kafka.connect.transforms.predicates.HasHeaderKey");
    settings.put("predicates.unwanted.name", "unwanted");
    contract.rest().put("filtered", settings);
    contract.rest().awaitRunning("filtered", 1, LIMIT);
    broker.send("filtered", NativeMessage.of(Envelopes.of(1), Map.of("unwanted", "yes")));
    broker.send("filtered", NativeMessage.of(Envelopes.of(2), Map.of("traceparent", "00-1-2-01")));

    ConsumerRecord<byte[], byte[]> record = contract.read("filtered", 1).getFirst();

    assertThat(Envelopes.number(record)).isEqualTo(2);
    assertThat(headers(record)).contains("traceparent=00-1-2-01");
    contract.awaitEmpty("filtered");
    contract.rest().delete("filtered");
  }
}
