package com.babelqueue.connect.source.offsets;

import static com.babelqueue.connect.source.TestSourceConfig.envelopesOnly;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.source.Deliveries;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.DeliveryBuilder;
import com.babelqueue.connect.source.ScriptedBroker;
import com.babelqueue.connect.source.TestEnvelopes;
import com.babelqueue.connect.source.TestTicker;
import com.babelqueue.connect.source.engine.EngineWalk;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which messages exactly-once takes for the same one. */
class MessageIdentityTest {
  private static final byte[] PING = "{\"ping\":1}".getBytes(UTF_8);

  private final TestTicker ticker = new TestTicker();
  private final ScriptedBroker broker = new ScriptedBroker(ticker);
  private final TransactionsOfConnect kafka = new TransactionsOfConnect();

  private static DeliveryBuilder ping() {
    return Deliveries.of("q", PING, 0, 0);
  }

  private static DeliveryBuilder withHeader(String name, Object value) {
    return ping().headers(List.of(new NativeHeader(name, value)));
  }

  private static String identity(DeliveryBuilder message) {
    return MessageIdentity.of(message.build());
  }

  /** WrapPayload derives an envelope's id from it, so a redelivery must get the same. */
  @ParameterizedTest
  @CsvSource({"1-0, false", "has spaces, true"})
  void anAtLeastOnceOffsetNamesItsMessageAsTheFirstReleaseDid(String own, boolean digested) {
    Delivery delivery = ping().identity(own).build();
    String name = MessageIdentity.ofVersion1(delivery);

    Map<String, Object> offset =
        new AtLeastOnceTracking(Clock.systemUTC())
            .offsetOf(new TestDelivery(delivery), true)
            .getValue();

    assertThat(offset).isEqualTo(Map.of("delivery", name));
    assertThat(name.startsWith("#")).isEqualTo(digested);
  }

  @Test
  void messagesThatDifferInAnythingHaveDifferentIdentities() {
    Stream<DeliveryBuilder> messages =
        Stream.of(
            ping(),
            Deliveries.of("q", new byte[0], 0, 0),
            Deliveries.of("q", new byte[0], 0, 0).nullBody(),
            ping().senderIdentity("a"),
            ping().senderIdentity("b"),
            withHeader("attempts", 1).senderIdentity("a"),
            ping().messageId("a"),
            ping().messageId(""),
            ping().metadata(List.of(new NativeHeader("a", "1"))),
            ping().metadata(List.of(new NativeHeader("rabbitmq.expiration", "1"))),
            ping().headers(List.of(new NativeHeader("a", "1"), new NativeHeader("a", "1"))),
            withHeader("a", "1"),
            withHeader("a", "2"),
            withHeader("a", "?"),
            withHeader("a", "\ud800"),
            withHeader("a", "\ud801"),
            withHeader("b", "1"),
            withHeader("a1", ""),
            withHeader("a", ""),
            withHeader("a", null),
            withHeader("a", "null"),
            withHeader("a", 1),
            withHeader("a", 1L),
            withHeader("a", new byte[] {'1'}),
            withHeader("a", List.of("1", "2")),
            withHeader("a", List.of(List.of("1"), "2")),
            withHeader("a", List.of(List.of("1", "2"))),
            withHeader("a", Map.of("1", "2")),
            withHeader("a", Map.of("1", new byte[] {1})),
            withHeader("a", Map.of("1", new byte[] {2})));

    assertThat(messages.map(MessageIdentityTest::identity)).doesNotHaveDuplicates();
  }

  @Test
  void whatChangesWithARedeliveryIsNoPartOfTheIdentity() {
    assertThat(identity(delivered(2))).isEqualTo(identity(delivered(1)));
  }

  private static DeliveryBuilder delivered(int times) {
    List<NativeHeader> headers = new ArrayList<>(List.of(new NativeHeader("a", new byte[] {1})));
    if (times > 1) {
      headers.add(new NativeHeader("x-acquired-count", times));
      headers.add(new NativeHeader("x-delivery-count", times));
    }
    return ping()
        .redelivered(times > 1)
        .deliveryCount(times)
        .headers(headers)
        .metadata(
            List.of(
                new NativeHeader("rabbitmq.redelivered", times > 1),
                new NativeHeader("rabbitmq.consumer.tag", "tag-" + times),
                new NativeHeader("artemis.redelivered", times > 1),
                new NativeHeader("artemis.expiration", Instant.ofEpochMilli(times)),
                new NativeHeader("JMSXDeliveryCount", times)));
  }

  @Test
  void aDeeplyNestedHeaderHasAnIdentity() {
    Object nested = "";
    for (int depth = 0; depth < 100_000; depth++) {
      nested = List.of(nested);
    }

    assertThat(identity(withHeader("a", nested))).isNotEqualTo(identity(ping()));
  }

  @Test
  void theSameBodyWithOtherHeadersSurvivesACrash() throws Exception {
    crashWithTheSecondInFlight("{\"ping\":1}", "other");

    assertThat(kafka.records).hasSize(2);
  }

  @Test
  void theSameHoldsOnceOtherMessagesHaveUsedUpTheOffsetCorrections() throws Exception {
    EngineWalk walk = start();
    for (int i = 0; i < 14; i++) {
      send("other " + i, "any");
      transfer(walk);
      kafka.abort(walk.corrections());
    }
    send("{\"ping\":1}", "first");
    transfer(walk);
    assertThat(walk.corrections()).as("used up").isEmpty();
    send("{\"ping\":1}", "other");
    assertThat(walk.poll()).hasSize(1);

    broker.loseSession();
    transfer(start());

    assertThat(kafka.records).hasSize(16);
  }

  @ParameterizedTest
  @CsvSource({"may-lose, 1", "may-duplicate, 2"})
  void theSettingDecidesAboutAnIdenticalMessageWithoutAnId(String setting, int records)
      throws Exception {
    crashWithTheSecondInFlight("{\"ping\":1}", "first", "identical.messages", setting);

    assertThat(kafka.records).hasSize(records);
  }

  @ParameterizedTest
  @CsvSource({"may-lose, 1", "may-duplicate, 2"})
  void theSettingAlsoDecidesAboutTheFirstRepeatOfAnId(String setting, int records)
      throws Exception {
    crashWithTheSecondInFlight(TestEnvelopes.numbered(1), "first", "identical.messages", setting);

    assertThat(kafka.records).hasSize(records);
  }

  /**
   * The first message is in Kafka and acknowledged, and the stored offset still names it, when the
   * task dies with the second one.
   */
  private void crashWithTheSecondInFlight(String body, String secondHeader, String... settings)
      throws Exception {
    EngineWalk walk = start(settings);
    send(body, "first");
    transfer(walk);
    send(body, secondHeader);
    assertThat(walk.poll()).hasSize(1);

    broker.loseSession();
    transfer(start(settings));

    assertThat(broker.readyCount() + broker.unackedCount()).isZero();
  }

  private void send(String body, String header) {
    broker.sendOdd(
        body,
        reading ->
            reading.identity(null).messageId(null).headers(List.of(new NativeHeader("a", header))));
  }

  private EngineWalk start(String... more) {
    Stream<String> settings =
        Stream.of("exactly.once.support", "required", "poison.policy", "forward");
    return new EngineWalk(
        ticker,
        broker,
        kafka,
        envelopesOnly(Stream.concat(settings, Stream.of(more)).toArray(String[]::new)));
  }

  private void transfer(EngineWalk walk) throws InterruptedException {
    List<SourceRecord> records = walk.poll();
    kafka.commit(records);
    walk.acknowledge(records);
    walk.walk();
    walk.settleDue();
  }
}
