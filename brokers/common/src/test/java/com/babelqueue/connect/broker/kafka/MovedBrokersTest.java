package com.babelqueue.connect.broker.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.definition.ConfigSection;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.FreePorts;
import com.babelqueue.connect.harness.KafkaServer;
import com.babelqueue.connect.harness.TcpProxy;
import com.babelqueue.connect.harness.TempDirectory;
import com.babelqueue.connect.harness.TlsListener;
import com.babelqueue.connect.harness.TlsMaterial;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.junit.jupiter.api.Test;

/**
 * Every broker gets another address; only the bootstrap address stays, as a load balancer's does.
 */
@SystemTest
class MovedBrokersTest {
  private static final Duration LIMIT = Duration.ofMinutes(3);

  @Test
  void everyKindOfClientFindsThemAgain() throws Exception {
    int port = FreePorts.next();
    KafkaSettings settings = settings(port);
    try (TempDirectory keys = TempDirectory.create("keys");
        TcpProxy before = TcpProxy.to("127.0.0.1", port);
        TcpProxy after = TcpProxy.to("127.0.0.1", port);
        KafkaServer kafka =
            KafkaServer.startWithListeners(
                port,
                before.port(),
                TlsMaterial.create(keys, TlsListener.FOR_ALL),
                FreePorts.next());
        KafkaWriter sameTopic = KafkaWriter.open(settings, "same");
        KafkaWriter newTopic = KafkaWriter.open(settings, "new");
        KafkaAdmin reader =
            Await.value(
                "Kafka responds",
                LIMIT,
                () -> Optional.of(KafkaAdmin.open(settings, "reader", KafkaClients.LIMIT)));
        KafkaAdmin lookups = KafkaAdmin.forTask(settings, "lookups", System::nanoTime)) {
      for (String topic : List.of("before", "after")) {
        if (topic.equals("after")) {
          before.hangUp();
          kafka.restartAdvertising(before.port(), after.port());
        }
        Await.until("a known topic is written " + topic, LIMIT, () -> writes(sameTopic, "same"));
        Await.until("a new topic is written " + topic, LIMIT, () -> writes(newTopic, topic));
        Await.until(
            "the reader lists topics " + topic, LIMIT, () -> reader.topics().contains(topic));
        Await.until("a task lists topics " + topic, LIMIT, () -> lookups.topics().contains(topic));
      }
      assertThat(after.connections()).isPositive();
    }
  }

  private static boolean writes(KafkaWriter writer, String topic) throws Exception {
    CompletableFuture<Boolean> written = new CompletableFuture<>();
    writer.write(
        new ProducerRecord<>(topic, new byte[1]), failure -> written.complete(failure == null));
    return written.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
  }

  private static KafkaSettings settings(int port) {
    ConfigDef def = new ConfigDef();
    KafkaSettings.addTo(new ConfigSection(def, "Kafka"), "", "of the test");
    Map<String, String> props = new HashMap<>();
    props.put(KafkaSettings.BOOTSTRAP_SERVERS, "127.0.0.1:" + port);
    props.put("kafka.client.request.timeout.ms", "4000");
    props.put("kafka.client.delivery.timeout.ms", "5000");
    props.put("kafka.client.metrics.sample.window.ms", "4000");
    return new KafkaSettings(new AbstractConfig(def, props, false));
  }
}
