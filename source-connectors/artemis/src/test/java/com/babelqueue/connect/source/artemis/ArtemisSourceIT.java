package com.babelqueue.connect.source.artemis;

import static com.babelqueue.connect.harness.RecordText.header;
import static com.babelqueue.connect.harness.RecordText.headers;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.ConnectFixture;
import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.harness.TlsEndpoint;
import com.babelqueue.connect.harness.TlsListener;
import com.babelqueue.connect.testbroker.artemis.ArtemisTestBroker;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * What only Artemis has, with the plugin jar in a worker; the rest is ArtemisSourceContractIT's.
 */
@SystemTest
class ArtemisSourceIT {
  private static ConnectFixture<ArtemisTestBroker> fixture;
  private static ArtemisTestBroker broker;

  @BeforeAll
  static void start() {
    broker = ArtemisTestBroker.startWithTls(TlsListener.FOR_ALL);
    fixture = ConnectFixture.start(broker);
  }

  @AfterAll
  static void stop() {
    fixture.close();
  }

  @Test
  void aProjectedMessageCrossesAnEncryptedConnection() throws Exception {
    TlsEndpoint tls = broker.tls().orElseThrow();
    Map<String, Object> projection =
        Map.of(
            "jms_type",
            "urn:babel:orders:created",
            "correlation_id",
            "6f1c2a52-9f0e-4d27-8a51-000000000007",
            "properties",
            Map.of(
                "bq_schema_version", "1",
                "bq_source_lang", "php",
                "bq_attempts", "0",
                "bq_app_id", "babelqueue"));
    Map<String, Object> more =
        Map.of(
            "JMSXGroupID", "customer-7",
            "blank", " ",
            "bq_replay_bypass", "1",
            "rank", 5,
            "tenant", "0123",
            "traceparent", "00-1-2-01");
    broker.createQueue("crossing");
    broker.send("crossing", new NativeMessage(Envelopes.of(7).getBytes(UTF_8), projection, more));

    fixture.connectSource(
        "crossing",
        "artemis.uri",
        "amqps://127.0.0.1:" + tls.port(),
        "artemis.ssl.truststore.location",
        tls.trustStore().toString(),
        "artemis.ssl.truststore.password",
        tls.trustStorePassword(),
        "headers.metadata",
        "true",
        "kafka.key",
        "group");

    ConsumerRecord<byte[], byte[]> record = fixture.records("crossing", 1).getFirst();
    assertThat(record.value()).asString(UTF_8).isEqualTo(Envelopes.of(7));
    assertThat(record.key()).asString(UTF_8).isEqualTo("customer-7");
    assertThat(headers(record))
        .startsWith(
            "bq-job=urn:babel:orders:created",
            "bq-trace-id=6f1c2a52-9f0e-4d27-8a51-000000000007",
            "bq-message-id=0b54b1f2-0000-4000-8000-000000000007",
            "bq-schema-version=1",
            "bq-source-lang=php",
            "bq-attempts=0",
            "bq-replay-bypass=1",
            "rank=5",
            "tenant=0123",
            "traceparent=00-1-2-01")
        .contains("artemis.type=urn:babel:orders:created", "artemis.group.id=customer-7")
        .noneMatch(header -> header.startsWith("bq_") || header.startsWith("blank"));
    fixture.awaitEmpty("crossing");
  }

  @Test
  void theGateTakesTextAndIntegralOne() throws Exception {
    Object[] versions = {"1", 1, (byte) 1, 1L, " ", "2", "01", 2, 1.0, true};
    broker.createQueue("gated");
    for (int i = 0; i < versions.length; i++) {
      broker.send(
          "gated",
          new NativeMessage(
              Envelopes.of(i).getBytes(UTF_8), Map.of(), Map.of("bq_schema_version", versions[i])));
    }

    fixture.connectSource("gated");

    assertThat(fixture.records("gated", 5))
        .extracting(Envelopes::number)
        .containsExactly(0, 1, 2, 3, 4);
    List<ConsumerRecord<byte[], byte[]>> refused = fixture.records("gated.dlq", 5);
    assertThat(refused).extracting(Envelopes::number).containsExactly(5, 6, 7, 8, 9);
    assertThat(refused)
        .extracting(record -> header(record, "bq-error-reason"))
        .containsOnly("schema_version_gate");
    assertThat(refused)
        .extracting(record -> header(record, "bq_schema_version"))
        .containsExactly("2", "01", "2", "1.0", "true");
    fixture.awaitEmpty("gated");
  }
}
