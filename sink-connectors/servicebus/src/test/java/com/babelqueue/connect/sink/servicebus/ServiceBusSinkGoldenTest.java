package com.babelqueue.connect.sink.servicebus;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.GoldenFile;
import com.babelqueue.connect.contract.SendProbe;
import com.babelqueue.connect.sink.OutboundMessage;
import org.junit.jupiter.api.Test;

/** What Service Bus deduplicates the messages of release 1.0.0 by. */
class ServiceBusSinkGoldenTest extends SenderFixture {
  private static final String QUEUE = "golden";

  @Test
  void messageIdsAreUnchanged() throws Exception {
    open(queue(QUEUE), "delivery.guarantee", "effectively-once");

    assertId("envelope", withId("order 1"));
    assertId("envelope with a long id", withId("x".repeat(129)));
    assertId("raw body", OutboundMessage.to(QUEUE, "raw é".getBytes(UTF_8), "here"));
  }

  private void assertId(String name, OutboundMessage.Builder message) throws Exception {
    deliver(SendProbe.of(message.build()));

    GoldenFile.of("deduplication-ids")
        .assertUnchanged("servicebus, " + name, takeOne(QUEUE).getMessageId());
  }

  private static OutboundMessage.Builder withId(String id) {
    return SendProbe.envelope(QUEUE, Envelopes.of(1).replace(Envelopes.id(1), id).getBytes(UTF_8));
  }
}
