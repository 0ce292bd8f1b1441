package com.babelqueue.connect.testbroker.sqs;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.ReceiveMessageRequest;

class SqsGatewayTest {
  /** A faulty link can deliver a request after the client's retry of it has succeeded. */
  @Test
  void aReceiveThatIsRepeatedAfterItsMessageWasDeletedLeavesTheQueueWhole() {
    try (SqsTestBroker broker = SqsTestBroker.startFifo();
        SqsClient client =
            SqsTestBroker.connect(broker.gateway().address(), UrlConnectionHttpClient.builder())) {
      broker.createQueue("late.fifo", 600);
      broker.send("late.fifo", List.of("first", "second"));
      String url = broker.url("late.fifo");
      ReceiveMessageRequest receive =
          ReceiveMessageRequest.builder()
              .queueUrl(url)
              .maxNumberOfMessages(1)
              .receiveRequestAttemptId("attempt")
              .build();

      client.receiveMessage(receive);
      List<Message> again = client.receiveMessage(receive).messages();
      assertThat(again).extracting(Message::body).containsExactly("first");
      client.deleteMessage(r -> r.queueUrl(url).receiptHandle(again.getFirst().receiptHandle()));
      client.receiveMessage(receive);

      assertThat(client.receiveMessage(r -> r.queueUrl(url)).messages())
          .extracting(Message::body)
          .containsExactly("second");
    }
  }
}
