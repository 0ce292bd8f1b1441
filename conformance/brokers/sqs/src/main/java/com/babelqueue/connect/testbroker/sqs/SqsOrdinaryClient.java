package com.babelqueue.connect.testbroker.sqs;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.harness.OrdinaryClient;
import com.babelqueue.connect.harness.OrdinaryMessage;
import com.babelqueue.connect.harness.OrdinaryMessage.Labeled;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.MessageAttributeValue;
import software.amazon.awssdk.services.sqs.model.MessageSystemAttributeName;

/** Sends and reads the group and all types of attributes, on standard queues. One test thread. */
final class SqsOrdinaryClient implements OrdinaryClient {
  private static final int MOST_ATTRIBUTES = 10;
  private static final String GROUP = "group";
  private static final String ID = "mq_id";

  private final SqsTestBroker broker;

  SqsOrdinaryClient(SqsTestBroker broker) {
    this.broker = broker;
  }

  @Override
  public OrdinaryMessage sendable(OrdinaryMessage any) {
    if (!(any.body() instanceof byte[] body) || !isText(body)) {
      return null;
    }
    Map<String, Object> headers = new TreeMap<>();
    any.withHeaders(SqsOrdinaryClient::isAttribute).headers().entrySet().stream()
        .limit(MOST_ATTRIBUTES)
        .forEach(header -> headers.put(header.getKey(), header.getValue()));
    return new OrdinaryMessage(body, any.withOnly(GROUP).properties(), headers);
  }

  private static boolean isText(byte[] body) {
    String text = new String(body, UTF_8);
    return body.length > 0
        && Arrays.equals(text.getBytes(UTF_8), body)
        && text.chars().allMatch(c -> c >= ' ' || c == '\n');
  }

  private static boolean isAttribute(Object value) {
    return value instanceof byte[]
        || (value instanceof String text && !text.isEmpty())
        || (value instanceof Labeled labeled
            && labeled.label().matches("(Number|String|Binary).*"));
  }

  /** SQS gives the copy a new id, so the first one travels in an attribute where one is free. */
  @Override
  public OrdinaryMessage expected(OrdinaryMessage sent, OrdinaryMessage received) {
    Map<String, Object> headers = new TreeMap<>(sent.headers());
    if (headers.size() < MOST_ATTRIBUTES) {
      headers.put(ID, received.headers().getOrDefault(ID, "the first id"));
    }
    return new OrdinaryMessage(sent.body(), sent.properties(), headers);
  }

  @Override
  public Set<String> defaultedProperties() {
    return Set.of("id");
  }

  @Override
  public void send(String queue, List<OrdinaryMessage> messages) {
    String url = broker.url(queue);
    for (OrdinaryMessage message : messages) {
      Map<String, MessageAttributeValue> attributes = new HashMap<>();
      message.headers().forEach((name, value) -> attributes.put(name, attribute(value)));
      broker
          .client()
          .sendMessage(request ->
              request
                  .queueUrl(url)
                  .messageBody(new String(message.bytes(), UTF_8))
                  .messageGroupId((String) message.properties().get(GROUP))
                  .messageAttributes(attributes));
    }
  }

  private static MessageAttributeValue attribute(Object value) {
    if (value instanceof Labeled labeled) {
      return attribute(labeled.value()).toBuilder().dataType(labeled.label()).build();
    }
    return value instanceof byte[] bytes
        ? MessageAttributeValue.builder()
            .dataType("Binary")
            .binaryValue(SdkBytes.fromByteArray(bytes))
            .build()
        : MessageAttributeValue.builder().dataType("String").stringValue((String) value).build();
  }

  @Override
  public List<OrdinaryMessage> take(String queue, int count, Duration limit) {
    return broker.consumer(queue).take(count, limit).stream()
        .map(SqsOrdinaryClient::message)
        .toList();
  }

  private static OrdinaryMessage message(Message received) {
    Map<String, Object> headers = new HashMap<>();
    received
        .messageAttributes()
        .forEach((name, attribute) -> {
          Object value =
              attribute.binaryValue() == null
                  ? attribute.stringValue()
                  : attribute.binaryValue().asByteArray();
          boolean plain = attribute.dataType().matches("String|Binary");
          headers.put(name, plain ? value : new Labeled(attribute.dataType(), value));
        });
    return new OrdinaryMessage(
        received.body().getBytes(UTF_8),
        Collections.singletonMap(
            GROUP, received.attributes().get(MessageSystemAttributeName.MESSAGE_GROUP_ID)),
        headers);
  }
}
