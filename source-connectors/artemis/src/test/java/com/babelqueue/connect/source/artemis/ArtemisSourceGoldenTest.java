package com.babelqueue.connect.source.artemis;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.GoldenFile;
import com.babelqueue.connect.source.Delivery;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What the exactly-once offsets of release 1.0.0 name a message of Artemis by. */
class ArtemisSourceGoldenTest extends ReceiverFixture {
  @Test
  void identityIsUnchanged() throws Exception {
    sendNumbers(1);
    open(Map.of());

    Delivery delivery = receive(1).get(0);

    String identity = (String) assertThat(delivery).extracting("identity").actual();
    Instant sent = (Instant) metadata(delivery, "artemis.timestamp");
    GoldenFile.of("broker-identities")
        .assertUnchanged(
            "artemis",
            identity
                .replace(delivery.messageId(), "<JMSMessageID>")
                .replace(Long.toString(sent.toEpochMilli()), "<JMSTimestamp>"));
  }

  private static Object metadata(Delivery delivery, String name) {
    return delivery.metadata().stream()
        .filter(header -> header.name().equals(name))
        .findFirst()
        .orElseThrow()
        .value();
  }
}
