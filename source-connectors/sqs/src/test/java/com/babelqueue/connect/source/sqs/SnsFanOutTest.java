package com.babelqueue.connect.source.sqs;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.testbroker.sqs.Moto;
import com.babelqueue.connect.testbroker.sqs.SqsTestBroker;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * One message that moto's SNS delivers to two queues, with and without raw delivery. It has no
 * Binary attribute, which moto stores as text in a raw delivery; SqsReceiverTest has one.
 */
@SystemTest
class SnsFanOutTest {
  @Test
  void bothSubscriptionsGiveTheMessageAsItWasPublished() throws Exception {
    try (SqsTestBroker moto = SqsTestBroker.startMoto()) {
      String topic =
          Moto.sns(moto.address(), "CreateTopic", Map.of("Name", "orders"))
              .replaceAll("(?s).*<TopicArn>|</TopicArn>.*", "");
      for (String queue : List.of("wrapped", "raw")) {
        moto.createQueue(queue);
        Moto.sns(
            moto.address(),
            "Subscribe",
            Map.of(
                "TopicArn",
                topic,
                "Protocol",
                "sqs",
                "Endpoint",
                moto.arn(queue),
                "Attributes.entry.1.key",
                "RawMessageDelivery",
                "Attributes.entry.1.value",
                Boolean.toString(queue.equals("raw"))));
      }
      Moto.sns(
          moto.address(),
          "Publish",
          Map.of(
              "TopicArn", topic,
              "Message", Envelopes.of(1),
              "MessageAttributes.entry.1.Name", "count",
              "MessageAttributes.entry.1.Value.DataType", "Number",
              "MessageAttributes.entry.1.Value.StringValue", "42",
              "MessageAttributes.entry.2.Name", "tenant",
              "MessageAttributes.entry.2.Value.DataType", "String",
              "MessageAttributes.entry.2.Value.StringValue", "ü \"7\""));

      try (OpenReceiver receiver = OpenReceiver.of(moto, "wrapped,raw")) {
        List<Delivery> both = receiver.receiveAll(2);

        assertThat(both).extracting(Delivery::queue).containsExactlyInAnyOrder("wrapped", "raw");
        for (Delivery delivery : both) {
          assertThat(OpenReceiver.body(delivery)).isEqualTo(Envelopes.of(1));
          assertThat(delivery.headers())
              .extracting(NativeHeader::value)
              .containsExactly("42", "ü \"7\"");
          assertThat(delivery.metadata().contains(new NativeHeader("sns.topic.arn", topic)))
              .isEqualTo(delivery.queue().equals("wrapped"));
        }
        assertThat(receiver.get().accept(both)).isEmpty();
      }
    }
  }
}
