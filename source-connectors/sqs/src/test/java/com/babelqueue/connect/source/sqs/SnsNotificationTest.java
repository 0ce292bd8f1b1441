package com.babelqueue.connect.source.sqs;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.offsets.MessageIdentity;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.sqs.model.Message;

/** What becomes of the members that a forwarder adds to a notification. */
class SnsNotificationTest {
  private static final String NOTIFICATION =
      """
      {"Type":"Notification","MessageId":"n-1","SequenceNumber":"1","Subject":null,
       "TopicArn":"arn:aws:sns:eu-west-1:000000000000:orders","Message":"body",
       "Timestamp":"2026-01-01T00:00:00.000Z","SignatureVersion":"1","Signature":"AA==",
       "SigningCertURL":"https://sns.example/cert","UnsubscribeUrl":"https://sns.example/stop",
       "MessageAttributes":{"region":{"Type":"String","Value":"eu"}}%s}\
      """;

  private static final NativeHeader REGION = new NativeHeader("region", "eu");

  @Test
  void membersOfSnsDoNotBecomeHeaders() {
    assertThat(read("").headers()).containsExactly(REGION);
  }

  @Test
  void extraMembersBecomeHeaders() {
    Delivery delivery =
        read(",\"tenant\":\"a\\u0062\",\"price\":9.90,\"via\":{\"hops\":[1]},\"odd\":\"\\ud800\"");

    assertThat(delivery.body()).asString().isEqualTo("body");
    assertThat(delivery.headers())
        .containsExactly(
            REGION,
            new NativeHeader("tenant", "ab"),
            new NativeHeader("price", "9.90"),
            new NativeHeader("via", "{\"hops\":[1]}"),
            new NativeHeader("odd", "\"\\ud800\""))
        .isEqualTo(delivery.typedHeaders());
    assertThat(MessageIdentity.of(delivery)).isEqualTo(MessageIdentity.of(read("")));
  }

  @Test
  void anExtraMemberHidesNoAttribute() {
    assertThat(read(",\"region\":\"us\"").headers())
        .containsExactly(REGION, new NativeHeader("sns.region", "us"));
  }

  private static Delivery read(String extras) {
    Message message =
        Message.builder()
            .messageId("m-1")
            .receiptHandle("r-1")
            .body(NOTIFICATION.formatted(extras))
            .build();
    MessageReader reader = new MessageReader(true, false, Long.MAX_VALUE);
    return Delivery.read("q", "r-1", 0, into -> reader.read(message, false, into));
  }
}
