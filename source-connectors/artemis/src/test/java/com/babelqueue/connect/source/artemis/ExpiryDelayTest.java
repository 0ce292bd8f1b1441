package com.babelqueue.connect.source.artemis;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.offsets.MessageIdentity;
import com.babelqueue.connect.testbroker.artemis.AmqpTestBroker;
import com.babelqueue.connect.testbroker.artemis.ArtemisTestBroker;
import com.babelqueue.connect.testbroker.artemis.ClassicTestBroker;
import com.babelqueue.connect.testbroker.artemis.EncodedMessage;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Only a producer's own expiry becomes a message's time to live. */
@SystemTest
class ExpiryDelayTest extends ReceiverFixture {
  private static final long HOUR = 3_600_000;

  @BeforeAll
  static void startBroker() {
    broker = ArtemisTestBroker.startEmbedded();
  }

  @ParameterizedTest
  @ValueSource(strings = {"expiryDelay", "maxExpiryDelay"})
  void dropsTheExpiryThatTheAddressGave(String setting) throws Exception {
    broker.configure(queue, Map.of(setting, HOUR));
    broker.send(queue, List.of("plain", Envelopes.of(1)));
    broker.sendExpiringWithCore(queue, 0);

    assertThat(timesToLive(3)).hasSize(3).containsOnlyNulls();
  }

  @Test
  void keepsAProducersExpiryBesideAnExpiryDelay() throws Exception {
    broker.configure(queue, Map.of("expiryDelay", HOUR));
    sendWithTimeToLive(broker, HOUR);
    broker.send(queue, expiringAfter(HOUR / 2), expiringAfter(2 * HOUR));
    broker.sendExpiringWithCore(queue, HOUR / 2);
    broker.sendExpiringWithCore(queue, 2 * HOUR);

    assertThat(timesToLive(5)).doesNotContainNull().startsWith(HOUR, HOUR / 2, 2 * HOUR);
  }

  @Test
  void keepsAProducersExpiryWhereTheAddressGivesNone() throws Exception {
    broker.send(queue, expiringAfter(HOUR));
    broker.sendExpiringWithCore(queue, HOUR);

    assertThat(timesToLive(2)).doesNotContainNull().startsWith(HOUR);
  }

  @Test
  void withoutLookupsKeepsOnlyTheTimeToLiveOfAnAmqpProducer() throws Exception {
    broker.configure(queue, Map.of("expiryDelay", HOUR));
    broker.send(queue, List.of("plain", Envelopes.of(1)));
    broker.sendExpiringWithCore(queue, 0);
    broker.sendExpiringWithCore(queue, HOUR / 2);
    broker.send(queue, expiringAfter(HOUR / 2));
    sendWithTimeToLive(broker, HOUR);
    open(broker.administrator().login(List.of("consume " + queue)));

    List<Delivery> received = receive(6);

    assertThat(received)
        .map(ExpiryDelayTest::timeToLive)
        .containsExactly(null, null, null, null, null, HOUR);
    assertThat(received.subList(0, 4)).map(ExpiryDelayTest::dropped).doesNotContainNull();
    assertThat(received.subList(4, 6))
        .map(ExpiryDelayTest::dropped)
        .containsExactly(HOUR / 2, null);
  }

  /** Otherwise an exactly-once task would not recognize what another release has written. */
  @Test
  void aDroppedTimeToLiveLeavesTheDigestUnchanged() throws Exception {
    broker.send(queue, expiringAfter(HOUR));
    open(Map.of());
    Delivery kept = receive(1).getFirst();
    receiver.close();
    open(broker.administrator().login(List.of("consume " + queue)));
    Delivery again = receive(1).getFirst();

    assertThat(List.of(kept, again)).map(ExpiryDelayTest::dropped).containsExactly(null, HOUR);
    assertThat(MessageIdentity.of(again)).isEqualTo(MessageIdentity.of(kept));
  }

  @Test
  void onClassicEveryTimeToLiveIsOnlyMetadata() throws Exception {
    try (ClassicTestBroker classic = ClassicTestBroker.start()) {
      classic.createQueue(queue);
      sendWithTimeToLive(classic, HOUR);
      open(classic.source(queue, classic.address()));

      Delivery delivery = receive(1).getFirst();
      receiver.close();

      assertThat(timeToLive(delivery)).isNull();
      assertThat(dropped(delivery)).isBetween(1L, HOUR);
    }
  }

  private void sendWithTimeToLive(AmqpTestBroker to, long millis) throws JMSException {
    try (MessageProducer producer = to.session().createProducer(to.session().createQueue(queue))) {
      producer.setTimeToLive(millis);
      producer.send(to.session().createTextMessage("own"));
    }
  }

  private static Long timeToLive(Delivery delivery) {
    return delivery.properties().ttlMillis();
  }

  private static Long dropped(Delivery delivery) {
    return (Long) NativeHeader.valueOf(delivery.metadata(), "artemis.ttl.ms");
  }

  /** A message with a creation time and an absolute expiry time, but no TTL. */
  private static Message expiringAfter(long millis) {
    long now = System.currentTimeMillis();
    ByteBuffer properties = ByteBuffer.allocate(32);
    properties.put(new byte[] {0, 0x53, 0x73, (byte) 0xc0, 27, 10}).putLong(0x4040404040404040L);
    properties.put((byte) 0x83).putLong(now + millis).put((byte) 0x83).putLong(now);
    return EncodedMessage.of(properties.array(), EncodedMessage.data(new byte[1]));
  }

  private List<Long> timesToLive(int count) throws Exception {
    open(Map.of());
    return receive(count).stream().map(ExpiryDelayTest::timeToLive).toList();
  }
}
