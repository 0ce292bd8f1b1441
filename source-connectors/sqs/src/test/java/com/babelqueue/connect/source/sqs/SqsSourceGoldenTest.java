package com.babelqueue.connect.source.sqs;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.GoldenFile;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.testbroker.sqs.SqsTestBroker;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.sqs.model.SendMessageRequest;

/** What the exactly-once offsets of release 1.0.0 name a message of SQS by. */
class SqsSourceGoldenTest {
  @Test
  void identityIsUnchanged() throws Exception {
    try (SqsTestBroker broker = SqsTestBroker.start()) {
      broker.createQueue("golden");
      String id =
          broker
              .client()
              .sendMessage(
                  SendMessageRequest.builder()
                      .queueUrl(broker.url("golden"))
                      .messageBody("x")
                      .build())
              .messageId();
      try (OpenReceiver receiver = OpenReceiver.of(broker, "golden")) {
        Delivery delivery = receiver.receiveAll(1).getFirst();

        String identity = (String) assertThat(delivery).extracting("identity").actual();
        GoldenFile.of("broker-identities")
            .assertUnchanged("sqs", identity.replace(id, "<message id>"));
      }
    }
  }
}
