package com.babelqueue.connect.testbroker.rabbitmq;

import com.babelqueue.connect.harness.NativeMessage;
import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.GetResponse;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * A message's properties as {@link NativeMessage#projection()} has them, in the sections {@code
 * properties} and {@code headers}. Stateless.
 */
public final class AmqpProperties {
  private static final String PROPERTIES = "properties";
  private static final String HEADERS = "headers";
  private static final Set<String> CONTRACT_HEADERS =
      Set.of("x-schema-version", "x-source-lang", "x-attempts");

  private AmqpProperties() {}

  static NativeMessage message(GetResponse received) {
    Map<String, Object> contract = new HashMap<>();
    Map<String, Object> others = new HashMap<>();
    if (received.getProps().getHeaders() != null) {
      received
          .getProps()
          .getHeaders()
          .forEach((name, value) ->
              (CONTRACT_HEADERS.contains(name) ? contract : others)
                  .put(
                      name,
                      (value instanceof Number || value instanceof Boolean)
                          ? value
                          : String.valueOf(value)));
    }
    return new NativeMessage(
        received.getBody(),
        Map.of(PROPERTIES, byName(received.getProps()), HEADERS, contract),
        others);
  }

  /**
   * Those that are there, by their names in the protocol and in the contract's order; none is left
   * out, so that one which should not be there is seen.
   */
  public static Map<String, Object> byName(BasicProperties properties) {
    Map<String, Object> all = new LinkedHashMap<>();
    all.put("type", properties.getType());
    all.put("correlation_id", properties.getCorrelationId());
    all.put("message_id", properties.getMessageId());
    all.put("app_id", properties.getAppId());
    all.put("content_type", properties.getContentType());
    all.put("content_encoding", properties.getContentEncoding());
    all.put("delivery_mode", properties.getDeliveryMode());
    all.put("timestamp", properties.getTimestamp());
    all.put("priority", properties.getPriority());
    all.put("expiration", properties.getExpiration());
    all.put("reply_to", properties.getReplyTo());
    all.put("user_id", properties.getUserId());
    all.put("cluster_id", properties.getClusterId());
    all.values().removeIf(value -> value == null);
    return all;
  }

  /** Those of a message to send, as far as the contract's binding writes them. */
  static BasicProperties of(NativeMessage message) {
    Map<String, Object> fields = section(message, PROPERTIES);
    Map<String, Object> headers = section(message, HEADERS);
    headers.putAll(message.headers());
    return new BasicProperties.Builder()
        .type((String) fields.get("type"))
        .correlationId((String) fields.get("correlation_id"))
        .messageId((String) fields.get("message_id"))
        .appId((String) fields.get("app_id"))
        .contentType((String) fields.get("content_type"))
        .contentEncoding((String) fields.get("content_encoding"))
        .deliveryMode((Integer) fields.get("delivery_mode"))
        .headers(headers)
        .build();
  }

  private static Map<String, Object> section(NativeMessage message, String name) {
    Map<String, Object> section = new HashMap<>();
    if (message.projection().get(name) instanceof Map<?, ?> members) {
      members.forEach((member, value) -> section.put((String) member, value));
    }
    return section;
  }
}
