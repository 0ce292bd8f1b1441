package com.babelqueue.connect.source.artemis;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.testbroker.artemis.ArtemisTestBroker;
import com.babelqueue.connect.testbroker.artemis.EncodedMessage;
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
    try (MessageProducer producer =
        broker.session().createProducer(broker.session().createQueue(queue))) {
      producer.setTimeToLive(HOUR);
      producer.send(broker.session().createTextMessage("own"));
    }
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
    return receive(count).stream().map(delivery -> delivery.properties().ttlMillis()).toList();
  }
}
