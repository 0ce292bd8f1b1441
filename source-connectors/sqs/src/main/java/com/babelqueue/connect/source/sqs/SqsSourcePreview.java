package com.babelqueue.connect.source.sqs;

import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.questions.Preview;
import com.babelqueue.connect.broker.sqs.SqsText;
import com.babelqueue.connect.source.DeliveryBuilder;
import com.babelqueue.connect.source.SampleMessage;
import com.babelqueue.connect.source.SourceConfig;
import com.babelqueue.connect.source.SourcePreview;
import java.nio.charset.StandardCharsets;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.MessageAttributeValue;
import software.amazon.awssdk.services.sqs.model.MessageSystemAttributeName;

/** Reads a preview sample as an SQS message, through {@link MessageReader}. Stateless. */
public final class SqsSourcePreview extends SourcePreview {
  @Override
  protected void read(SourceConfig config, SampleMessage sample, DeliveryBuilder reading) {

    byte[] body = sample.bytes();
    if (body.length == 0 || !SqsText.isLegal(body)) {
      throw new IllegalArgumentException(
          "SQS does not accept a message body that is empty, is binary or contains control characters");
    }
    String time = Long.toString(Preview.TIME.toEpochMilli());
    Map<MessageSystemAttributeName, String> system =
        new EnumMap<>(MessageSystemAttributeName.class);
    system.put(MessageSystemAttributeName.SENT_TIMESTAMP, time);
    system.put(MessageSystemAttributeName.APPROXIMATE_FIRST_RECEIVE_TIMESTAMP, time);
    system.put(MessageSystemAttributeName.APPROXIMATE_RECEIVE_COUNT, "1");
    String group = sample.properties().text(MessageProperty.GROUP);
    if (group != null) {
      system.put(MessageSystemAttributeName.MESSAGE_GROUP_ID, group);
    }
    Map<String, MessageAttributeValue> attributes = new HashMap<>();
    sample.headers().forEach(header -> attributes.put(header.name(), attribute(header.value())));
    MessageReader.of((SqsSourceConfig) config)
        .read(
            Message.builder()
                .messageId(Preview.ID)
                .receiptHandle("")
                .body(new String(body, StandardCharsets.UTF_8))
                .attributes(system)
                .messageAttributes(attributes)
                .build(),
            sample.queue().endsWith(".fifo"),
            reading);
  }

  private static MessageAttributeValue attribute(@Nullable Object value) {
    MessageAttributeValue.Builder attribute = MessageAttributeValue.builder();
    return value instanceof byte[] bytes
        ? attribute.dataType("Binary").binaryValue(SdkBytes.fromByteArray(bytes)).build()
        : attribute
            .dataType(value instanceof Number ? "Number" : "String")
            .stringValue(String.valueOf(value))
            .build();
  }

  @Override
  protected String unknown() {
    return "SQS chooses the message id and the times. It also adds a sender id, and on a FIFO queue a sequence number and a deduplication id, which this preview leaves out.";
  }
}
