package com.babelqueue.connect.sink.rabbitmq;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.SendProbe;
import com.babelqueue.connect.contract.SendProbe.Kind;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.sink.OutboundMessage;
import com.babelqueue.connect.testbroker.rabbitmq.AmazonMqProfile;
import com.babelqueue.connect.testbroker.rabbitmq.CloudAmqpProfile;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The sink under the rules of managed services. */
@SystemTest
class ManagedServiceSinkTest extends SenderFixture {
  @Test
  void onAmazonMqAMessageAboveTheLimitIsRejectedAfterOneReconnect() throws Exception {
    try (AmazonMqProfile amazon = AmazonMqProfile.start()) {
      amazon.createQueue(queue);
      open(amazon.connection(amazon.address()));
      send(sized(AmazonMqProfile.MESSAGE_BYTES + 1));
      assertThat(lost().isRetriable()).isTrue();
      sender.close();
      reopen();
      SendProbe tooLarge = sized(AmazonMqProfile.MESSAGE_BYTES + 1);
      SendProbe largest = sized(AmazonMqProfile.MESSAGE_BYTES);

      send(tooLarge, largest);

      assertThat(kinds(List.of(tooLarge, largest))).containsExactly(Kind.REJECTED, Kind.SENT);
      assertThat(outcome(tooLarge).reason()).isEqualTo("too_large");
      assertThat(amazon.take(queue, 1, LIMIT).getFirst().body())
          .hasSize(AmazonMqProfile.MESSAGE_BYTES);
    }
  }

  /** The queue becomes a quorum queue there, and it and its delay queue are declared twice. */
  @Test
  void onAmazonMqDeclaredQueuesAndDelaysWorkBeforeAndAfterMaintenance() throws Exception {
    try (AmazonMqProfile amazon = AmazonMqProfile.start()) {
      Map<String, String> settings = amazon.connection(amazon.address());
      settings.putAll(Map.of("rabbitmq.queue.declare", "active", "rabbitmq.delay", "queue"));
      open(settings);
      assertDelayedMessageArrives(1);

      amazon.maintain();
      assertThat(lost().isRetriable()).isTrue();
      sender.close();
      reopen();

      assertDelayedMessageArrives(2);
    }
  }

  @Test
  void onCloudAmqpUnconfirmedMessagesAreNotLimited() throws Exception {
    try (CloudAmqpProfile cloud = CloudAmqpProfile.start()) {
      cloud.createQueue(queue, Map.of());
      open(cloud.connection(cloud.address()));
      int count = CloudAmqpProfile.UNACKNOWLEDGED + 200;
      List<SendProbe> probes = probes(queue, 0, count);

      send(probes.toArray(SendProbe[]::new));

      assertThat(kinds(probes)).containsOnly(Kind.SENT);
      assertThat(isIntact()).isTrue();
      assertThat(bodies(queue, count)).isEqualTo(Envelopes.range(0, count));
    }
  }

  private void assertDelayedMessageArrives(int number) throws Exception {
    SendProbe delayed =
        SendProbe.of(
            SendProbe.envelope(queue, Envelopes.of(number).getBytes(UTF_8))
                .delay(Duration.ofMillis(200))
                .build());
    send(delayed);
    assertThat(outcome(delayed).kind()).isEqualTo(Kind.SENT);
    assertThat(bodies(queue, 1)).containsExactly(Envelopes.of(number));
  }

  private SendProbe sized(int bytes) {
    return SendProbe.of(OutboundMessage.to(queue, new byte[bytes], "orders-0@0").build());
  }
}
