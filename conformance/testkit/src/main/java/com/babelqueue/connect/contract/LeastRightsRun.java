package com.babelqueue.connect.contract;

import static com.babelqueue.connect.contract.SinkTest.IN_FLIGHT;
import static com.babelqueue.connect.harness.RecordText.text;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.harness.TopicReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The scenarios of {@link RoundTripContract} for permissions: source and sink work with those that
 * the docs list for them, at the broker and at Kafka, and say so when one is missing.
 */
final class LeastRightsRun {

  /** The queue and the topic of docs/permissions.md. */
  private static final String ORDERS = "orders";

  /** The sink of docs/permissions.md. */
  private static final String SINK = "orders-sink";

  /** The source and its topic. */
  private static final String BACK = "rights-back";

  private final SinkTest contract;
  private final TestBroker broker;

  /** Where the broker keeps what the source rejects. */
  private final String rejected;

  /** Creates the queue, so one instance serves all tests of a broker. */
  LeastRightsRun(SinkTest contract) throws Exception {
    this.contract = contract;
    this.broker = contract.broker();
    this.rejected = broker.administrator().createQueue(ORDERS);
  }

  void theListedRightsAreEnough() throws Exception {
    contract.stage().createTopic(ORDERS);
    contract.stage().createTopic(BACK);
    List<String> reading = new ArrayList<>(rights("source"));
    reading.addAll(rights("poison.policy=reject"));
    Map<String, String> source = source(reading);
    source.putAll(atKafka("source", BACK, "producer.override.", "kafka.client."));
    Map<String, String> sink = sink(ORDERS, rights("sink"));
    sink.putAll(atKafka("sink", ORDERS, "consumer.override."));

    for (Map<String, String> settings : List.of(source, sink)) {
      assertThat(contract.rest().validate(settings.get("connector.class"), settings)).isEmpty();
    }
    contract.rest().put(BACK, source);
    contract.rest().put(SINK, sink);
    contract.stage().feed(ORDERS, null, "no envelope", Map.of());
    contract.stage().feed(ORDERS, null, Envelopes.of(1), Map.of());

    try (TopicReader reader = contract.stage().kafka().reader(BACK)) {
      assertThat(reader.read(1, Stage.LIMIT))
          .extracting(record -> text(record.value()))
          .containsExactly(Envelopes.of(1));
    }
    Await.until(
        "the broker keeps what was rejected", Stage.LIMIT, () -> broker.ready(rejected) > 0);
    assertThat(broker.ready(rejected)).as("rejected messages").isEqualTo(1);
    contract.rest().delete(SINK);
    contract.rest().delete(BACK);
  }

  private Map<String, String> atKafka(String row, String topic, String... clients)
      throws Exception {
    List<String> rights =
        LeastRights.of("Apache Kafka", row).stream()
            .map(right -> right.replace("Topic " + ORDERS, "Topic " + topic))
            .toList();
    return KafkaRights.give(contract.stage().kafka(), rights, clients);
  }

  void aSourceNamesTheUserWhoLacksARight() throws Exception {
    assertFails("lacking-source", source(allButTheLast(rights("source"))));
  }

  void aSinkNamesTheUserWhoLacksARight() throws Exception {
    contract.stage().createTopic("lacking");
    contract.stage().feed("lacking", null, Envelopes.of(1), Map.of());

    assertFails("lacking-sink", sink("lacking", allButTheLast(rights("sink"))));
  }

  /** As with a right that is taken away after the connector was accepted. */
  private void assertFails(String name, Map<String, String> settings) {
    settings.put("validate.connection", "false");
    settings.put("fatal.after.ms", "0");
    contract.rest().put(name, settings);

    assertThat(contract.rest().awaitTaskFailed(name, Stage.LIMIT))
        .contains(broker.administrator().userSetting());
    contract.rest().delete(name);
  }

  private List<String> rights(String row) {
    return LeastRights.of(broker.administrator().section(), row);
  }

  private static List<String> allButTheLast(List<String> rights) {
    return rights.subList(0, rights.size() - 1);
  }

  private Map<String, String> source(List<String> rights) throws Exception {
    Map<String, String> settings = Stage.envelopeSettings(broker.source(ORDERS, broker.address()));
    settings.putAll(broker.administrator().login(rights));
    settings.put("kafka.topic", BACK);
    settings.put("poison.policy", "reject");
    settings.putAll(broker.administrator().keepsRejected());
    return settings;
  }

  private Map<String, String> sink(String topic, List<String> rights) throws Exception {
    Map<String, String> settings =
        Stage.envelopeSinkSettings(topic, IN_FLIGHT, contract.sink(ORDERS, broker.address()));
    settings.putAll(broker.administrator().login(rights));
    settings.put("poison.policy", "forward");
    return settings;
  }
}
