package com.babelqueue.connect.broker.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.definition.ConfigSection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class KafkaSettingsTest {
  @Test
  void securityPassesToBothClients() {
    KafkaSettings settings =
        settings(
            Map.of(
                "kafka.bootstrap.servers", "kafka:9093", "kafka.client.security.protocol", "SSL"));

    assertThat(settings.adminProperties("a"))
        .containsEntry("bootstrap.servers", "kafka:9093")
        .containsEntry("client.id", "a")
        .containsEntry("security.protocol", "SSL");
    assertThat(settings.producerProperties("b")).containsEntry("security.protocol", "SSL");
  }

  @Test
  void socketBuffersGrowUnlessTheUserSetsThem() {
    assertThat(settings(Map.of()).adminProperties("a"))
        .containsEntry("send.buffer.bytes", "-1")
        .containsEntry("receive.buffer.bytes", "-1");
    assertThat(settings(Map.of("kafka.client.send.buffer.bytes", "4096")).producerProperties("a"))
        .containsEntry("send.buffer.bytes", "4096")
        .containsEntry("receive.buffer.bytes", "-1");
  }

  @Test
  void everyWriteIsAcknowledgedByAllReplicasAndBounded() {
    assertThat(settings(Map.of()).producerProperties("a"))
        .containsEntry("acks", "all")
        .containsEntry("enable.idempotence", true)
        .containsEntry("max.in.flight.requests.per.connection", 1)
        .containsEntry("max.block.ms", 1_000);
    assertThat(settings(Map.of("kafka.client.max.block.ms", "100")).producerProperties("a"))
        .containsEntry("max.block.ms", "100");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "acks",
        "enable.idempotence",
        "bootstrap.servers",
        "key.serializer",
        "value.serializer",
        "transactional.id"
      })
  void whatThePromisesRestOnCannotBeSet(String name) {
    Map<String, String> problems = new HashMap<>();

    settings(Map.of("kafka.client." + name, "x", "kafka.client.linger.ms", "1"))
        .check(problems::put);

    assertThat(problems).containsOnlyKeys("kafka.client." + name);
  }

  @ParameterizedTest
  @CsvSource({
    ", false",
    "PLAINTEXT, false",
    "SASL_PLAINTEXT, false",
    "SSL, true",
    "sasl_ssl, true"
  })
  void aTrustStoreNeedsAProtocolThatUsesIt(String protocol, boolean good) {
    Map<String, String> props = new HashMap<>(Map.of("kafka.client.ssl.truststore.location", "t"));
    if (protocol != null) {
      props.put("kafka.client.security.protocol", protocol);
    }
    Map<String, String> problems = new HashMap<>();
    settings(props).check(problems::put);

    assertThat(problems.keySet())
        .isEqualTo(good ? Set.of() : Set.of("kafka.client.security.protocol"));
  }

  @Test
  void withoutAnAddressThereIsNoCluster() {
    assertThat(settings(Map.of()).isPresent()).isFalse();
    assertThat(settings(Map.of("kafka.bootstrap.servers", "kafka:9092")).isPresent()).isTrue();
  }

  private static KafkaSettings settings(Map<String, String> props) {
    ConfigDef def = new ConfigDef();
    KafkaSettings.addTo(new ConfigSection(def, "Kafka"), "", "to which it writes");
    return new KafkaSettings(new AbstractConfig(def, props, false));
  }

  @ParameterizedTest
  @CsvSource({"shop.servicebus.windows.net:9093,none", "localhost:9092,gzip"})
  void compressesExceptOnEventHubs(String address, String compression) {
    ConfigDef def = new ConfigDef();
    KafkaSettings.addTo(new ConfigSection(def, "Kafka"), "", "of the test");
    KafkaSettings settings =
        new KafkaSettings(
            new AbstractConfig(def, Map.of(KafkaSettings.BOOTSTRAP_SERVERS, address), false));

    assertThat(settings.producerProperties("test")).containsEntry("compression.type", compression);
  }

  @ParameterizedTest
  @CsvSource({
    "linger.ms, 5, gzip, 1",
    "compression.gzip.level, 9, gzip, 9",
    "compression.type, gzip, gzip, ",
    "compression.type, lz4, lz4, "
  })
  void usesTheFastestGzipUnlessTheSettingsChoose(
      String key, String value, String codec, String level) {
    Map<String, Object> producer =
        KafkaSettings.of("localhost:9092", Map.of(key, value)).producerProperties("test");

    assertThat(producer).containsEntry("compression.type", codec);
    assertThat(producer.get("compression.gzip.level")).isEqualTo(level);
  }

  @Test
  void requestsStayBelowTheLimitOfEventHubs() {
    assertThat(
            KafkaSettings.of("shop.servicebus.windows.net:9093", Map.of())
                .producerProperties("test"))
        .containsEntry("max.request.size", 1_046_000);
  }
}
