package com.babelqueue.connect.source.pulsar;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.GoldenFile;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.source.Delivery;
import java.util.Map;
import org.apache.pulsar.client.api.MessageIdAdv;
import org.junit.jupiter.api.Test;

/** What the exactly-once offsets of release 1.0.0 name a message of Pulsar by. */
@SystemTest
class PulsarSourceGoldenTest extends ReceiverFixture {
  @Test
  void identityIsUnchanged() throws Exception {
    MessageIdAdv id = (MessageIdAdv) broker.message(topic).value(new byte[] {1}).send();
    open(Map.of());

    Delivery delivery = receive(1).getFirst();

    String identity = (String) assertThat(delivery).extracting("identity").actual();
    Object published = metadata(delivery, "pulsar.publish.time");
    GoldenFile.of("broker-identities")
        .assertUnchanged(
            "pulsar",
            identity
                .replace(published.toString(), "<publish ms>")
                .replaceFirst("^" + id.getLedgerId() + ":" + id.getEntryId(), "<ledger>:<entry>"));
  }

  private static Object metadata(Delivery delivery, String name) {
    return delivery.metadata().stream()
        .filter(header -> header.name().equals(name))
        .findFirst()
        .orElseThrow()
        .value();
  }
}
