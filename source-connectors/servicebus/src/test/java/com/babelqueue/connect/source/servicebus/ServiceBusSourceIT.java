package com.babelqueue.connect.source.servicebus;

import static com.babelqueue.connect.harness.RecordText.header;
import static com.babelqueue.connect.harness.RecordText.headers;
import static com.babelqueue.connect.harness.RecordText.text;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.ConnectFixture;
import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.emulator.servicebus.EntityOptions;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.harness.TaskCounters;
import com.babelqueue.connect.harness.TopicReader;
import com.babelqueue.connect.testbroker.servicebus.ServiceBusTestBroker;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.qpid.proton.amqp.UnsignedInteger;
import org.apache.qpid.proton.amqp.UnsignedLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** What only Service Bus has, with the plugin jar in a worker. */
@SystemTest
class ServiceBusSourceIT {
  private static ConnectFixture<ServiceBusTestBroker> fixture;

  @BeforeAll
  static void start() {
    fixture = ConnectFixture.start(ServiceBusTestBroker.start());
  }

  @AfterAll
  static void stop() {
    fixture.close();
  }

  @Test
  void propertiesOfAllTypesBecomeTextAndDeliveriesCount() throws Exception {
    UUID tenant = UUID.fromString("11111111-2222-4333-8444-555555555555");
    fixture.broker().createQueue("cross");
    fixture
        .broker()
        .send(
            "cross",
            new NativeMessage(
                Envelopes.of(7).getBytes(UTF_8),
                Map.of(),
                Map.of(
                    "count",
                    UnsignedInteger.valueOf(4_000_000_000L),
                    "ratio",
                    0.5,
                    "tenant",
                    tenant,
                    "flag",
                    true)));
    fixture.broker().deliverInVain("cross");

    fixture.connectSource("cross", "headers.metadata", "true");

    ConsumerRecord<byte[], byte[]> record = fixture.records("cross", 1).getFirst();
    assertThat(text(record.value())).as("the body stays as it was").isEqualTo(Envelopes.of(7));
    assertThat(headers(record))
        .contains(
            "bq-attempts=1",
            "servicebus.delivery.count=2",
            "count=4000000000",
            "flag=true",
            "ratio=0.5",
            "tenant=" + tenant);
    fixture.awaitEmpty("cross");
  }

  @Test
  void theGateLooksAtTheTypeOfTheVersion() throws Exception {
    List<Object> passing =
        List.of((byte) 1, (short) 1, 1, 1L, UnsignedInteger.ONE, UnsignedLong.valueOf(1), "1", " ");
    List<Object> refused = List.of(0, 2L, 1.0f, 1.0, true, "01", UnsignedLong.valueOf(-1L));
    fixture.broker().createQueue("gate");
    int number = 0;
    for (Object version : Stream.concat(passing.stream(), refused.stream()).toList()) {
      fixture
          .broker()
          .send(
              "gate",
              new NativeMessage(
                  Envelopes.of(number++).getBytes(UTF_8),
                  Map.of(),
                  Map.of("bq-schema-version", version)));
    }

    fixture.connectSource("gate");

    assertThat(fixture.records("gate", passing.size()))
        .hasSameSizeAs(passing)
        .allMatch(record -> Envelopes.number(record) < passing.size());
    assertThat(fixture.records("gate.dlq", refused.size())).hasSameSizeAs(refused);
  }

  /** Their lock is the session's, so they say that they are locked until the year 9999. */
  @Test
  void messagesOfASessionArriveWithoutAReconnect() {
    fixture.broker().createQueue("endless", EntityOptions.standard().withSessions());
    fixture.broker().send("endless", Envelopes.range(0, 20));

    fixture.connectSource("endless", "servicebus.operation.timeout.ms", "30000");

    Await.until(
        "all are completed, or the task reconnects",
        ConnectFixture.LIMIT,
        () ->
            fixture.broker().unsettled("endless") == 0
                || (Long) TaskCounters.of("endless").get("ConnectionsLost") > 0);
    assertThat(fixture.broker().unsettled("endless")).as("left in the queue").isZero();
    assertThat(fixture.records("endless", 20)).hasSize(20);
  }

  @Test
  void locksAreRenewedUntilKafkaHasTheRecords() {
    fixture
        .broker()
        .createQueue("slow", EntityOptions.standard().withLockDuration(Duration.ofSeconds(2)));
    fixture.kafka().createTopic("slow", 1, Map.of());
    fixture.broker().send("slow", Envelopes.range(0, 20));

    // A producer that waits for several lock durations before it sends.
    fixture.connectSource(
        "slow", "producer.override.linger.ms", "8000", "producer.override.batch.size", "16000000");

    fixture.records("slow", 20);
    fixture.awaitEmpty("slow");
    try (TopicReader reader = fixture.kafka().reader("slow")) {
      assertThat(reader.readToEnd(ConnectFixture.LIMIT))
          .as("once each")
          .hasSize(20)
          .extracting(record -> header(record, "bq-attempts"))
          .containsOnly("0");
    }
  }
}
