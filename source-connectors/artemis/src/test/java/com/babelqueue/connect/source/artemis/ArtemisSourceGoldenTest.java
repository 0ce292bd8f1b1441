package com.babelqueue.connect.source.artemis;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.GoldenFile;
import com.babelqueue.connect.envelope.AttemptsRule;
import com.babelqueue.connect.receivers.ListedMetadata;
import com.babelqueue.connect.receivers.StoredDigests;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.testbroker.artemis.EncodedMessage;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the exactly-once offsets of the releases name a message of Artemis by. */
class ArtemisSourceGoldenTest extends ReceiverFixture {
  /**
   * Messages as Qpid JMS and Proton-J encoded them. The test replays their bytes, since a JMS
   * client chooses another id and timestamp at each send.
   */
  private static final List<String> SAMPLES =
      List.of(
          "artemis, JMS text",
          "artemis, JMS map with properties",
          "artemis, JMS bytes without id and timestamp",
          "artemis, every AMQP field");

  @Test
  void identityIsUnchanged() throws Exception {
    sendNumbers(1);
    open(Map.of());

    Delivery delivery = receive(1).getFirst();

    String identity = (String) assertThat(delivery).extracting("identity").actual();
    Instant sent = (Instant) metadata(delivery, "artemis.timestamp");
    GoldenFile.of("broker-identities")
        .assertUnchanged(
            "artemis",
            identity
                .replace(delivery.messageId(), "<JMSMessageID>")
                .replace(Long.toString(sent.toEpochMilli()), "<JMSTimestamp>"));
  }

  @ParameterizedTest(name = "headers.metadata={0}")
  @ValueSource(strings = {"false", "true"})
  void digestsOfDeliveriesAndRedeliveriesAreUnchanged(String metadata) throws Exception {
    sendSamples();
    open(Map.of("headers.metadata", metadata));
    StoredDigests.assertUnchanged(SAMPLES, receive(SAMPLES.size()));

    receiver.close();
    receiver.open();

    StoredDigests.assertUnchanged(SAMPLES, receive(SAMPLES.size()));
  }

  @Test
  void metadataHeadersListsWhatTheSourceWrites() throws Exception {
    sendSamples();
    broker.sendExpiringWithCore(queue, 3_600_000);
    open(broker.administrator().login(List.of("consume " + queue)));

    List<Delivery> received = receive(SAMPLES.size() + 1);

    ListedMetadata.assertMatches(
        "artemis",
        received.stream().flatMap(delivery -> delivery.metadata().stream()).toList(),
        AttemptsRule.ARTEMIS_JMS.countHeader());
  }

  private void sendSamples() throws Exception {
    GoldenFile golden = GoldenFile.of("content-digests");
    for (String sample : SAMPLES) {
      broker.send(queue, EncodedMessage.of(HexFormat.of().parseHex(golden.get(sample + ", sent"))));
    }
  }

  private static Object metadata(Delivery delivery, String name) {
    return delivery.metadata().stream()
        .filter(header -> header.name().equals(name))
        .findFirst()
        .orElseThrow()
        .value();
  }
}
