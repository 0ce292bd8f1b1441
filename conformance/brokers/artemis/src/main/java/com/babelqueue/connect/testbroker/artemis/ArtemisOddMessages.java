package com.babelqueue.connect.testbroker.artemis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.toMap;

import com.babelqueue.connect.harness.OddMessage;
import java.util.Arrays;
import java.util.Collections;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.qpid.proton.amqp.Binary;
import org.apache.qpid.proton.amqp.Decimal128;
import org.apache.qpid.proton.amqp.Symbol;
import org.apache.qpid.proton.amqp.UnsignedInteger;
import org.apache.qpid.proton.amqp.UnsignedLong;
import org.apache.qpid.proton.amqp.messaging.AmqpSequence;
import org.apache.qpid.proton.amqp.messaging.AmqpValue;
import org.apache.qpid.proton.amqp.messaging.ApplicationProperties;
import org.apache.qpid.proton.amqp.messaging.DeliveryAnnotations;
import org.apache.qpid.proton.amqp.messaging.Footer;
import org.apache.qpid.proton.amqp.messaging.MessageAnnotations;
import org.apache.qpid.proton.amqp.messaging.Section;
import org.apache.qpid.proton.message.Message;

/** What AMQP 1.0 lets a producer write and no JMS client expects. One test thread. */
@SuppressWarnings("JavaUtilDate") // The client speaks it.
final class ArtemisOddMessages {
  private static final int MANY = 20_000;
  private static final int DEEP = 12_000;

  private final AmqpTestBroker broker;
  private final Map<String, OddMessage> messages = new TreeMap<>();

  private ArtemisOddMessages(AmqpTestBroker broker) {
    this.broker = broker;
  }

  static Map<String, OddMessage> of(AmqpTestBroker broker) {
    ArtemisOddMessages odd = new ArtemisOddMessages(broker);
    odd.bodies();
    odd.fields();
    odd.properties();
    odd.annotations();
    return odd.messages;
  }

  private void bodies() {
    body("no body", null);
    body("null as its body", new AmqpValue(null));
    body("a number as its body", new AmqpValue(7L));
    body("a map as its body", new AmqpValue(Map.of("job", "urn:x")));
    body("a sequence as its body", new AmqpSequence(List.of("a", 1)));
    encoded("lists in each other", envelope -> EncodedMessage.nestedLists(DEEP));
    encoded(
        "a body in two parts",
        envelope -> {
          byte[] body = envelope.getBytes(UTF_8);
          byte[] first = EncodedMessage.data(Arrays.copyOf(body, 10));
          byte[] second = EncodedMessage.data(Arrays.copyOfRange(body, 10, body.length));
          return EncodedMessage.join(first, second);
        });
    encoded(
        "bytes that are not the text they claim to be",
        envelope ->
            EncodedMessage.join(
                EncodedMessage.content("application/json", "gzip"),
                EncodedMessage.data(new byte[] {0x1f, (byte) 0x8b, 8, 0})));
    encoded(
        "a property that is no UTF-8",
        envelope ->
            EncodedMessage.join(
                EncodedMessage.property("odd", new byte[] {(byte) 0xc3, '('}),
                EncodedMessage.data(envelope.getBytes(UTF_8))));
  }

  private void fields() {
    odd("a number as its id", message -> message.setMessageId(UnsignedLong.valueOf(-1L)));
    odd("bytes as its id", message -> message.setMessageId(new Binary(new byte[] {0, -1})));
    odd("an empty id", message -> message.setMessageId(""));
    odd("a trace that is a UUID", message -> message.setCorrelationId(new UUID(0, 0)));
    odd("a trace of bytes", message -> message.setCorrelationId(new Binary(new byte[] {-1})));
    odd("a trace with JMS' prefix", message -> message.setCorrelationId("ID:AMQP_BINARY:XX"));
    odd("a type that is long", message -> message.setSubject("t".repeat(MANY)));
    odd("an encoding that it does not have", message -> message.setContentEncoding("gzip"));
    odd(
        "a content type that it does not have",
        message -> message.setContentType("application/x-java-serialized-object"));
    odd("a content type that is none", message -> message.setContentType("\r\n;;"));
    odd("a time before all times", message -> message.setCreationTime(Long.MIN_VALUE));
    odd("a time after all times", message -> message.setCreationTime(Long.MAX_VALUE));
    odd("a user that is no text", message -> message.setUserId(new byte[] {(byte) 0xc3, '('}));
    odd("an empty group", message -> message.setGroupId(""));
    odd("the last number of a group", message -> message.setGroupSequence(0xffff_ffffL));
    odd("the highest priority", message -> message.setPriority((short) 255));
    odd("deliveries before its first", message -> message.setDeliveryCount(0xffff_ffffL));
    odd("a place to reply to", message -> message.setReplyTo("\0 nowhere"));
    odd("a footer", message -> message.setFooter(new Footer(Map.of(Symbol.valueOf("x-sum"), 7))));
  }

  private void properties() {
    property("a number that is not signed", "odd", UnsignedLong.valueOf(-1L));
    property("a decimal", "odd", new Decimal128(-1, -1));
    property("a character", "odd", '\ud800');
    property("no number", "odd", Float.NaN);
    property("a time", "odd", new Date(Long.MIN_VALUE));
    property("a UUID", "odd", new UUID(-1, -1));
    property("a symbol", "odd", Symbol.valueOf("odd"));
    property("bytes", "odd", new Binary(new byte[] {0, -1}));
    property("a list, which AMQP forbids", "odd", List.of(List.of(), Map.of()));
    property("nothing", "odd", null);
    property("a long text", "odd", "x".repeat(MANY));
    property("a line break", "odd", "\r\n\u001b[31mERROR \0");
    for (String name : List.of("", " ", "\r\nERROR", "a.b", "n".repeat(MANY))) {
      property("a text", name, "a");
    }
    for (String name :
        List.of(
            "JMSType",
            "JMSXDeliveryCount",
            "JMSXGroupSeq",
            "JMS_AMQP_ACK_TYPE",
            "_AMQ_GROUP_ID",
            "_AMQ_ORIG_ADDRESS",
            "bq_attempts",
            "bq_delay",
            "bq_schema_version",
            "bq-error-reason",
            "bq-original-topic")) {
      property("a text that is no number", name, "7e2000000000");
      property("a number", name, 2);
    }
    property("a text", "_AMQ_DUPL_ID", "odd");
    odd(
        "1,000 properties",
        message ->
            message.setApplicationProperties(
                new ApplicationProperties(
                    IntStream.range(0, 1_000).boxed().collect(toMap(i -> "h" + i, i -> i)))));
  }

  private void annotations() {
    for (String name :
        List.of(
            "x-opt-jms-type", "x-opt-jms-msg-type", "x-opt-jms-reply-to", "x-opt-ORIG-ADDRESS")) {
      annotation(name, "odd");
      annotation(name, (byte) 99);
    }
    annotation("x-opt-jms-dest", (byte) 99);
    odd(
        "annotations for its delivery",
        message ->
            message.setDeliveryAnnotations(
                new DeliveryAnnotations(Map.of(Symbol.valueOf("odd"), UnsignedInteger.ONE))));
  }

  private void property(String odd, String name, Object value) {
    odd(
        odd + " in its property '" + name.substring(0, Math.min(name.length(), 20)) + "'",
        message ->
            message.setApplicationProperties(
                new ApplicationProperties(Collections.singletonMap(name, value))));
  }

  private void annotation(String name, Object value) {
    odd(
        "annotation " + name + " " + value,
        message ->
            message.setMessageAnnotations(
                new MessageAnnotations(Map.of(Symbol.valueOf(name), value))));
  }

  private void body(String odd, Section body) {
    odd(odd, message -> message.setBody(body));
  }

  private void odd(String odd, Consumer<Message> change) {
    encoded(
        odd,
        envelope -> {
          Message message = Message.Factory.create();
          message.setBody(new AmqpValue(envelope));
          change.accept(message);
          byte[] room = new byte[3 * MANY];
          return Arrays.copyOf(room, message.encode(room, 0, room.length));
        });
  }

  private void encoded(String odd, Function<String, byte[]> sections) {
    messages.put(
        "a message with " + odd,
        (queue, envelope) -> broker.send(queue, EncodedMessage.of(sections.apply(envelope))));
  }
}
