package com.babelqueue.connect.sink.artemis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.artemis.ArtemisHeaders;
import com.babelqueue.connect.broker.artemis.ArtemisProperties;
import com.babelqueue.connect.broker.message.MessageHead;
import com.babelqueue.connect.broker.message.MessageProperties;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.SendProbe;
import com.babelqueue.connect.contract.SendProbe.Kind;
import com.babelqueue.connect.contract.SendProbe.Outcome;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.ClientTimeouts;
import com.babelqueue.connect.harness.LogCapture;
import com.babelqueue.connect.testbroker.artemis.ClassicTestBroker;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Where ActiveMQ Classic takes the same for something else, or has nothing like it. */
@SystemTest
class ClassicSenderTest {
  private static final Duration LIMIT = Duration.ofMinutes(3);

  private static ClassicTestBroker broker;

  @BeforeAll
  static void start() {
    broker = ClassicTestBroker.start();
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  private static ArtemisSender sender(String queue, String key, String value) {
    Map<String, String> props = broker.sink(queue, broker.address());
    props.putAll(Map.of("name", "test", "topics", "t", key, value));
    return new ArtemisSender(new ArtemisSinkConfig(ClientTimeouts.generous(props)));
  }

  /** Its queues would get the message without being allowed. */
  @Test
  void aRecordCannotNameAListOfQueues() throws Exception {
    ArtemisSender sender = sender("${meta.queue}", "artemis.queue.allowed", "orders*");
    sender.open(failure -> {});
    SendProbe list = probe("orders,payments");
    SendProbe queue = probe("orders");

    sender.send(List.of(list, queue));

    assertThat(list.outcome(LIMIT))
        .extracting(Outcome::kind, Outcome::reason)
        .containsExactly(Kind.REJECTED, "destination");
    assertThat(queue.outcome(LIMIT).kind()).isEqualTo(Kind.SENT);
    assertThat(broker.ready("payments")).isZero();
    sender.close();
  }

  @Test
  void aPrefixChoosesBetweenQueueAndTopic() throws Exception {
    try (MessageConsumer subscriber =
            broker.session().createConsumer(broker.session().createTopic("news"));
        ArtemisSender sender = sender("${topic}", "message.format", "raw")) {
      sender.open(failure -> {});

      sender.send(List.of(probe("topic://news"), probe("queue://prefixed")));

      assertThat(broker.take("prefixed", 1, LIMIT)).hasSize(1);
      assertThat(subscriber.receive(Duration.ofSeconds(20).toMillis())).isNotNull();
    }
  }

  private static SendProbe probe(String queue) {
    return SendProbe.of(queue, Envelopes.of(1).getBytes(UTF_8), List.of());
  }

  @Test
  void anOrdinaryMessageKeepsItsPropertiesAndHeadersOfTypesThatJmsLacks() throws Exception {
    MessageProperties properties =
        MessageProperties.builder()
            .set(MessageProperty.CONTENT_TYPE, "application/json")
            .set(MessageProperty.CONTENT_ENCODING, "utf-8")
            .set(MessageProperty.ID, "order-7")
            .set(MessageProperty.CORRELATION_ID, "request-1")
            .set(MessageProperty.REPLY_TO, "replies")
            .set(MessageProperty.TYPE, "order.created")
            .set(MessageProperty.TIMESTAMP, Instant.ofEpochSecond(1_700_000_000))
            .set(MessageProperty.PRIORITY, 7)
            .set(MessageProperty.TTL_MS, 3_600_000L)
            .set(MessageProperty.APP_ID, "shop")
            .set(MessageProperty.PERSISTENT, true)
            .set(MessageProperty.GROUP, "customer-1")
            .build();
    NativeHeader[] headers = OrdinarySendTest.ofEveryType();
    ArtemisSender sender = sender("ordinary", "message.format", "raw");
    sender.open(failure -> {});
    SendProbe sent =
        OrdinarySendTest.raw("ordinary", "{}".getBytes(UTF_8), properties.toBuilder(), headers);

    sender.send(List.of(sent));

    assertThat(sent.outcome(LIMIT).kind()).isEqualTo(Kind.SENT);
    sender.close();
    Message received = broker.takeMessages("ordinary", 1, LIMIT).getFirst();
    MessageHead read =
        ArtemisProperties.FIELDS.read(
            new MessageHead(
                ArtemisProperties.read(received, Clock.systemUTC()).build(),
                ArtemisHeaders.typed(received)));
    assertThat(read.headers())
        .usingRecursiveFieldByFieldElementComparator()
        .containsExactly(headers);
    // Classic delivers what is left of the time to live.
    assertThat(read.properties().ttlMillis()).isBetween(1L, 3_600_000L);
    for (MessageProperty property : EnumSet.complementOf(EnumSet.of(MessageProperty.TTL_MS))) {
      assertThat(read.properties().get(property))
          .as(property.key())
          .isEqualTo(properties.get(property));
    }
  }

  @Test
  void aDelayAboveTheTimeToLiveArrives() throws Exception {
    try (ArtemisSender sender = sender("late", "artemis.time.to.live.ms", "5000")) {
      sender.open(failure -> {});

      sender.send(
          List.of(
              SendProbe.of(
                  SendProbe.envelope("late", Envelopes.of(1).getBytes(UTF_8))
                      .delay(Duration.ofSeconds(8))
                      .build())));

      assertThat(broker.take("late", 1, LIMIT).getFirst().text()).isEqualTo(Envelopes.of(1));
    }
  }

  @Test
  void duplicatesCannotBeLeftToIt() {
    assertThatThrownBy(
            () -> sender("orders", "delivery.guarantee", "effectively-once").open(failure -> {}))
        .isInstanceOfSatisfying(
            BrokerException.class, e -> assertThat(e.setting()).isEqualTo("delivery.guarantee"));
  }

  @Test
  void theSinkWarnsOnceOfTheDefaultTransformer() throws Exception {
    ArtemisSender sender = sender("orders", "message.format", "raw");
    try (LogCapture log = LogCapture.of("transport.transformer=jms")) {
      for (int connections = 0; connections < 2; connections++) {
        sender.open(failure -> {});
        sender.close();
      }

      assertThat(log.lines()).hasSize(1);
    }
  }
}
