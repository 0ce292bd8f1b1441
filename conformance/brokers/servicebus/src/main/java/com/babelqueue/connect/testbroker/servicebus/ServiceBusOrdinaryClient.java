package com.babelqueue.connect.testbroker.servicebus;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.azure.core.amqp.models.AmqpMessageBody;
import com.azure.core.amqp.models.AmqpMessageBodyType;
import com.azure.core.amqp.models.AmqpMessageProperties;
import com.azure.messaging.servicebus.ServiceBusMessage;
import com.azure.messaging.servicebus.ServiceBusReceivedMessage;
import com.babelqueue.connect.harness.OrdinaryClient;
import com.babelqueue.connect.harness.OrdinaryMessage;
import com.babelqueue.connect.harness.OrdinaryMessage.Labeled;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.Date;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.apache.qpid.proton.amqp.Binary;
import org.apache.qpid.proton.amqp.Decimal128;
import org.apache.qpid.proton.amqp.Symbol;
import org.apache.qpid.proton.amqp.UnsignedByte;
import org.apache.qpid.proton.amqp.UnsignedInteger;
import org.apache.qpid.proton.amqp.UnsignedLong;
import org.apache.qpid.proton.amqp.UnsignedShort;

/** Sends and reads the fields, simple property types and body kinds of the SDK. One test thread. */
@SuppressWarnings("JavaUtilDate") // The client speaks it.
final class ServiceBusOrdinaryClient implements OrdinaryClient {
  private static final Set<String> LABELS =
      Set.of("ubyte", "ushort", "uint", "ulong", "symbol", "char");

  /** Of a decimal128 with a positive coefficient of up to 64 bits. */
  private static final int EXPONENT_SHIFT = 49;

  private static final int EXPONENT_BIAS = 6_176;

  private final ServiceBusTestBroker broker;

  ServiceBusOrdinaryClient(ServiceBusTestBroker broker) {
    this.broker = broker;
  }

  @Override
  public OrdinaryMessage sendable(OrdinaryMessage any) {
    if (any.body() == null) {
      // The SDK cannot send a null body.
      return null;
    }
    OrdinaryMessage message =
        any.with("priority", null).with("app.id", null).with("persistent", null);
    if (any.properties().containsKey("group")) {
      message = message.with("partition.key", null);
    }
    if ("bytes".equals(any.properties().get("body.kind"))) {
      message = message.with("body.kind", null);
    }
    return message.withHeaders(value ->
        value instanceof Labeled labeled
            ? LABELS.contains(labeled.label())
            : !(value instanceof List || value instanceof Map || value instanceof byte[]));
  }

  @Override
  public void send(String queue, List<OrdinaryMessage> messages) {
    broker.send(
        queue,
        messages.stream().map(ServiceBusOrdinaryClient::write).toArray(ServiceBusMessage[]::new));
  }

  private static ServiceBusMessage write(OrdinaryMessage message) {
    Map<String, Object> fields = message.properties();
    ServiceBusMessage written =
        new ServiceBusMessage(
                switch (String.valueOf(fields.get("body.kind"))) {
                  case "text" -> AmqpMessageBody.fromValue(new String(message.bytes(), UTF_8));
                  case "map" -> AmqpMessageBody.fromValue(amqp(message.body()));
                  default -> AmqpMessageBody.fromData(message.bytes());
                })
            .setContentType((String) fields.get("content.type"))
            .setMessageId((String) fields.get("id"))
            .setCorrelationId((String) fields.get("correlation.id"))
            .setReplyTo((String) fields.get("reply.to"))
            .setSubject((String) fields.get("type"))
            .setSessionId((String) fields.get("group"))
            .setReplyToSessionId((String) fields.get("reply.to.group"))
            .setTo((String) fields.get("to"));
    AmqpMessageProperties raw = written.getRawAmqpMessage().getProperties();
    raw.setContentEncoding((String) fields.get("content.encoding"));
    if (fields.get("timestamp") instanceof Instant time) {
      raw.setCreationTime(time.atOffset(ZoneOffset.UTC));
    }
    if (fields.get("ttl.ms") instanceof Long ttl) {
      written.setTimeToLive(Duration.ofMillis(ttl));
    }
    if (fields.get("partition.key") instanceof String key) {
      written.setPartitionKey(key);
    }
    written
        .getApplicationProperties()
        .putAll(table(message.headers(), ServiceBusOrdinaryClient::amqp));
    return written;
  }

  @Override
  public List<OrdinaryMessage> take(String queue, int count, Duration limit) throws Exception {
    return broker.receive(queue, count, limit).stream()
        .map(ServiceBusOrdinaryClient::read)
        .toList();
  }

  private static OrdinaryMessage read(ServiceBusReceivedMessage message) {
    AmqpMessageProperties raw = message.getRawAmqpMessage().getProperties();
    Map<String, Object> fields = new HashMap<>();
    fields.put("content.type", message.getContentType());
    fields.put("content.encoding", raw.getContentEncoding());
    fields.put("id", message.getMessageId());
    fields.put("correlation.id", message.getCorrelationId());
    fields.put("reply.to", message.getReplyTo());
    fields.put("type", message.getSubject());
    fields.put(
        "timestamp", raw.getCreationTime() == null ? null : raw.getCreationTime().toInstant());
    fields.put(
        "ttl.ms", message.getTimeToLive().isZero() ? null : message.getTimeToLive().toMillis());
    fields.put("group", message.getSessionId());
    fields.put("reply.to.group", message.getReplyToSessionId());
    fields.put("to", message.getTo());
    fields.put("partition.key", message.getPartitionKey());
    AmqpMessageBody section = message.getRawAmqpMessage().getBody();
    Object body;
    if (section.getBodyType() == AmqpMessageBodyType.DATA) {
      body = section.getFirstData();
    } else if (section.getValue() instanceof String text) {
      fields.put("body.kind", "text");
      body = text.getBytes(UTF_8);
    } else {
      fields.put("body.kind", "map");
      body = plain(section.getValue());
    }
    return new OrdinaryMessage(
        body, fields, table(message.getApplicationProperties(), ServiceBusOrdinaryClient::plain));
  }

  private static Map<String, Object> table(Map<?, ?> values, UnaryOperator<Object> convert) {
    Map<String, Object> table = new LinkedHashMap<>();
    values.forEach((name, value) -> table.put((String) name, convert.apply(value)));
    return table;
  }

  private static Object amqp(Object value) {
    return switch (value) {
      case Labeled labeled -> {
        String text = labeled.value().toString();
        yield switch (labeled.label()) {
          case "ubyte" -> UnsignedByte.valueOf(text);
          case "ushort" -> UnsignedShort.valueOf(text);
          case "uint" -> UnsignedInteger.valueOf(text);
          case "ulong" -> UnsignedLong.valueOf(text);
          case "symbol" -> Symbol.valueOf(text);
          default -> text.charAt(0);
        };
      }
      case BigDecimal decimal ->
          new Decimal128(
              ((long) EXPONENT_BIAS - decimal.scale()) << EXPONENT_SHIFT,
              decimal.unscaledValue().longValueExact());
      case Map<?, ?> map -> table(map, ServiceBusOrdinaryClient::amqp);
      case Instant time -> Date.from(time);
      case byte[] bytes -> new Binary(bytes);
      case null, default -> value;
    };
  }

  private static Object plain(Object value) {
    return switch (value) {
      case UnsignedByte number -> new Labeled("ubyte", number.intValue());
      case UnsignedShort number -> new Labeled("ushort", number.intValue());
      case UnsignedInteger number -> new Labeled("uint", number.longValue());
      case UnsignedLong number -> new Labeled("ulong", new BigInteger(number.toString()));
      case Symbol symbol -> new Labeled("symbol", symbol.toString());
      case Character character -> new Labeled("char", character.toString());
      case Decimal128 decimal ->
          BigDecimal.valueOf(
              decimal.getLeastSignificantBits(),
              EXPONENT_BIAS - (int) (decimal.getMostSignificantBits() >>> EXPONENT_SHIFT));
      case Map<?, ?> map -> table(map, ServiceBusOrdinaryClient::plain);
      case Binary bytes ->
          Arrays.copyOfRange(
              bytes.getArray(), bytes.getArrayOffset(), bytes.getArrayOffset() + bytes.getLength());
      case Date time -> time.toInstant();
      case null, default -> value;
    };
  }
}
