package com.babelqueue.connect.source.sqs;

import com.babelqueue.connect.broker.sqs.SqsBinding;
import com.babelqueue.connect.envelope.AttemptsRule;
import com.babelqueue.connect.receivers.ListedMetadata;
import com.babelqueue.connect.source.Delivery;
import java.util.EnumMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.MessageSystemAttributeName;

/** The metadata of an SNS notification that has every system attribute of SQS. */
class SqsMetadataTest {
  private static final String NOTIFICATION =
      """
      {"Type":"Notification","MessageId":"n-1","SequenceNumber":"1","Subject":"created",
       "TopicArn":"arn:aws:sns:eu-west-1:000000000000:orders","Message":"body",
       "Timestamp":"2026-01-01T00:00:00.000Z","SignatureVersion":"1","Signature":"AA==",
       "SigningCertURL":"https://sns.example/cert","UnsubscribeURL":"https://sns.example/stop"}\
      """;

  @Test
  void metadataHeadersListsWhatTheSourceWrites() {
    Map<MessageSystemAttributeName, String> attributes =
        new EnumMap<>(MessageSystemAttributeName.class);
    MessageSystemAttributeName.knownValues().forEach(name -> attributes.put(name, "1"));
    Message message =
        Message.builder()
            .messageId("m-1")
            .receiptHandle("r-1")
            .attributes(attributes)
            .body(NOTIFICATION)
            .build();
    MessageReader reader = new MessageReader(true, true, Long.MAX_VALUE);

    Delivery delivery = Delivery.read("q", "r-1", 0, into -> reader.read(message, true, into));

    // The trace header comes from the sender, so sinks pass it on.
    ListedMetadata.assertMatches(
        "sqs", delivery.metadata(), AttemptsRule.SQS.countHeader(), SqsBinding.TRACE.name());
  }
}
