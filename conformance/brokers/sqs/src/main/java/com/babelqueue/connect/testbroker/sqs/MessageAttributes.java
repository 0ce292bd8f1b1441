package com.babelqueue.connect.testbroker.sqs;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.harness.NativeMessage;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.MessageAttributeValue;

/**
 * The attributes of SQS messages as a {@link NativeMessage} has them: those of the contract in the
 * one member of its projection, the others as headers. Stateless.
 */
public final class MessageAttributes {
  private static final String SECTION = "message_attributes";
  private static final String TYPE = "DataType";
  private static final String TEXT = "StringValue";

  private static final Set<String> CONTRACT =
      Set.of(
          "bq-job",
          "bq-trace-id",
          "bq-message-id",
          "bq-schema-version",
          "bq-source-lang",
          "bq-created-at");

  private MessageAttributes() {}

  /** A projection with these attributes, each made by {@link #typed}. */
  public static Map<String, Object> projection(Map<String, Map<String, String>> attributes) {
    return Map.of(SECTION, attributes);
  }

  /** An attribute of a projection. */
  public static Map<String, String> typed(String type, String text) {
    return Map.of(TYPE, type, TEXT, text);
  }

  /** Of headers text becomes a String, a number a Number, and an array of bytes a Binary. */
  static Map<String, MessageAttributeValue> of(NativeMessage message) {
    Map<String, MessageAttributeValue> attributes = new HashMap<>();
    message.headers().forEach((name, value) -> attributes.put(name, value(value)));
    if (message.projection().get(SECTION) instanceof Map<?, ?> projected) {
      projected.forEach((name, typed) -> {
        Map<?, ?> attribute = (Map<?, ?>) typed;
        attributes.put(
            (String) name, value((String) attribute.get(TYPE), (String) attribute.get(TEXT)));
      });
    }
    return attributes;
  }

  private static MessageAttributeValue value(Object header) {
    return header instanceof byte[] bytes
        ? MessageAttributeValue.builder()
            .dataType("Binary")
            .binaryValue(SdkBytes.fromByteArray(bytes))
            .build()
        : value(header instanceof Number ? "Number" : "String", header.toString());
  }

  private static MessageAttributeValue value(String type, String text) {
    return MessageAttributeValue.builder().dataType(type).stringValue(text).build();
  }

  static NativeMessage apart(Message message) {
    Map<String, Map<String, String>> projected = new HashMap<>();
    Map<String, Object> headers = new HashMap<>();
    message
        .messageAttributes()
        .forEach((name, value) -> {
          if (value.binaryValue() != null) {
            headers.put(name, value.binaryValue().asByteArray());
          } else if (CONTRACT.contains(name)) {
            projected.put(name, typed(value.dataType(), value.stringValue()));
          } else {
            headers.put(name, value.stringValue());
          }
        });
    return new NativeMessage(message.body().getBytes(UTF_8), projection(projected), headers);
  }
}
