package com.babelqueue.connect.sink.servicebus;

import static com.babelqueue.connect.harness.RecordText.text;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.Stage;
import com.babelqueue.connect.emulator.servicebus.EntityOptions;
import com.babelqueue.connect.harness.PluginJar;
import com.babelqueue.connect.harness.TopicReader;
import com.babelqueue.connect.testbroker.servicebus.ServiceBusTestBroker;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;

/** Keys become sessions, and sessions keys again, each with its order. */
class ServiceBusSessionRoundTripIT {
  private static final int RECORDS = 300;
  private static final int KEYS = 7;
  private static final String QUEUE = "sessions";
  private static final String OUT = "sessions-out";
  private static final String BACK = "sessions-back";

  @Test
  void keysAndTheirOrderComeBack() throws Exception {
    try (ServiceBusTestBroker broker =
            ServiceBusTestBroker.start(EntityOptions.standard().withSessions());
        Stage stage =
            Stage.startWithoutCrashes(
                PluginJar.underTest(), PluginJar.of("source-connectors/servicebus"))) {
      broker.createQueue(QUEUE);
      stage.createTopic(OUT);
      stage.createTopic(BACK);
      Map<String, List<String>> sent = new TreeMap<>();
      List<ProducerRecord<byte[], byte[]>> records = new ArrayList<>();
      for (int i = 0; i < RECORDS; i++) {
        String key = "customer-" + i % KEYS;
        records.add(Stage.record(OUT, key.getBytes(UTF_8), Envelopes.of(i), Map.of()));
        sent.computeIfAbsent(key, any -> new ArrayList<>()).add(Envelopes.of(i));
      }
      stage.feed(records);

      Map<String, String> sink = broker.sink(QUEUE, broker.address());
      sink.put("servicebus.session.id", "${key}");
      stage.rest().put(OUT, Stage.sinkSettings(OUT, RECORDS, sink));
      Map<String, String> source = Stage.settings(broker.source(QUEUE, broker.address()));
      source.put("kafka.topic", BACK);
      source.put("kafka.key", "group");
      stage.rest().put(BACK, source);

      Map<String, List<String>> back = new TreeMap<>();
      try (TopicReader reader = stage.kafka().reader(BACK)) {
        for (ConsumerRecord<byte[], byte[]> record : reader.read(RECORDS, Stage.LIMIT)) {
          back.computeIfAbsent(text(record.key()), any -> new ArrayList<>())
              .add(text(record.value()));
        }
      }
      assertThat(back).isEqualTo(sent);
    }
  }
}
