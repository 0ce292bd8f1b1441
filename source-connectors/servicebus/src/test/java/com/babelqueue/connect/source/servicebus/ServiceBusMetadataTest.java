package com.babelqueue.connect.source.servicebus;

import com.babelqueue.connect.emulator.servicebus.ServiceBusEmulator;
import com.babelqueue.connect.envelope.AttemptsRule;
import com.babelqueue.connect.receivers.ListedMetadata;
import com.babelqueue.connect.testbroker.servicebus.ServiceBusTestBroker;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import org.apache.qpid.proton.amqp.Binary;
import org.apache.qpid.proton.amqp.Symbol;
import org.apache.qpid.proton.amqp.UnsignedInteger;
import org.apache.qpid.proton.amqp.messaging.Data;
import org.apache.qpid.proton.amqp.messaging.Header;
import org.apache.qpid.proton.amqp.messaging.MessageAnnotations;
import org.apache.qpid.proton.amqp.messaging.Properties;
import org.junit.jupiter.api.Test;

/** The metadata of a message that has every AMQP property and annotation of Service Bus. */
class ServiceBusMetadataTest {
  private static final Date PAST = Date.from(Instant.parse("2020-01-01T00:00:00Z"));

  @Test
  void metadataHeadersListsWhatTheSourceWrites() throws Exception {
    ServiceBusEmulator emulator = ServiceBusEmulator.start();
    try (ServiceBusTestBroker broker = ServiceBusTestBroker.on(emulator)) {
      broker.createQueue("full");
      emulator.put(
          "full",
          List.of(header(), annotations(), properties(), new Data(new Binary(new byte[1]))));

      try (OpenReceiver receiver = OpenReceiver.of(broker, "full")) {
        ListedMetadata.assertMatches(
            "servicebus", receiver.receiveOne().metadata(), AttemptsRule.SERVICEBUS.countHeader());
      }
    }
  }

  private static Header header() {
    Header header = new Header();
    header.setTtl(UnsignedInteger.valueOf(3_600_000));
    return header;
  }

  private static MessageAnnotations annotations() {
    return new MessageAnnotations(
        Map.of(
            Symbol.valueOf("x-opt-partition-key"), "customer-7",
            Symbol.valueOf("x-opt-via-partition-key"), "customer-7",
            Symbol.valueOf("x-opt-scheduled-enqueue-time"), PAST,
            Symbol.valueOf("x-opt-enqueue-sequence-number"), 1L,
            Symbol.valueOf("x-opt-deadletter-source"), "orders"));
  }

  private static Properties properties() {
    Properties properties = new Properties();
    properties.setMessageId("m-1");
    properties.setUserId(new Binary(new byte[] {'u'}));
    properties.setTo("orders");
    properties.setSubject("created");
    properties.setReplyTo("replies");
    properties.setCorrelationId("c-1");
    properties.setContentType(Symbol.valueOf("text/plain"));
    properties.setContentEncoding(Symbol.valueOf("identity"));
    properties.setCreationTime(PAST);
    properties.setGroupId("customer-7");
    properties.setGroupSequence(UnsignedInteger.ONE);
    properties.setReplyToGroupId("customer-8");
    return properties;
  }
}
