package com.babelqueue.connect.sink.sqs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.GoldenFile;
import com.babelqueue.connect.contract.SendProbe;
import com.babelqueue.connect.sink.OutboundMessage;
import com.babelqueue.connect.testbroker.sqs.SqsTestBroker;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.sqs.model.MessageSystemAttributeName;

/** What SQS deduplicates the messages of release 1.0.0 by. */
class SqsSinkGoldenTest {
  private static final String QUEUE = "golden.fifo";

  @Test
  void deduplicationIdsAreUnchanged() throws Exception {
    Map<String, OutboundMessage.Builder> messages = new TreeMap<>();
    messages.put("sqs, envelope", withId("order-1"));
    messages.put("sqs, envelope with a space in its id", withId("order 1"));
    messages.put("sqs, envelope with a long id", withId("x".repeat(129)));
    messages.put("sqs, raw body", OutboundMessage.to(QUEUE, "raw é".getBytes(UTF_8), "here"));
    try (SqsTestBroker broker = SqsTestBroker.start()) {
      broker.createQueue(QUEUE);
      try (OpenSender sender = OpenSender.to(broker, QUEUE)) {
        for (Map.Entry<String, OutboundMessage.Builder> message : messages.entrySet()) {
          assertThat(sender.outcome(message.getValue()).kind()).isEqualTo(SendProbe.Kind.SENT);

          String id =
              broker
                  .consumer(QUEUE)
                  .take(1, OpenSender.LIMIT)
                  .getFirst()
                  .attributes()
                  .get(MessageSystemAttributeName.MESSAGE_DEDUPLICATION_ID);
          GoldenFile.of("deduplication-ids").assertUnchanged(message.getKey(), id);
        }
      }
    }
  }

  private static OutboundMessage.Builder withId(String id) {
    return OpenSender.message(QUEUE, Envelopes.of(1).replace(Envelopes.id(1), id));
  }
}
