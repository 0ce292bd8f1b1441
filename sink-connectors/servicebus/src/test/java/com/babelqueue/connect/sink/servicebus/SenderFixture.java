package com.babelqueue.connect.sink.servicebus;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.azure.messaging.servicebus.ServiceBusReceivedMessage;
import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.SendProbe;
import com.babelqueue.connect.contract.SendProbe.Kind;
import com.babelqueue.connect.emulator.servicebus.EntityOptions;
import com.babelqueue.connect.emulator.servicebus.ServiceBusEmulator;
import com.babelqueue.connect.harness.ClientTimeouts;
import com.babelqueue.connect.harness.SettableClock;
import com.babelqueue.connect.sink.OutboundMessage;
import com.babelqueue.connect.sink.Send;
import com.babelqueue.connect.sink.SinkConfig;
import com.babelqueue.connect.testbroker.servicebus.ServiceBusTestBroker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;

/** A broker with a clock of its own, and a sender driven as the engine would. One test thread. */
abstract class SenderFixture {
  static final Duration LIMIT = Duration.ofMinutes(3);

  final SettableClock clock = new SettableClock();
  ServiceBusEmulator emulator = ServiceBusEmulator.start(clock);
  ServiceBusTestBroker broker = ServiceBusTestBroker.on(emulator);

  /** What the sender reported as lost. */
  final BlockingQueue<BrokerException> losses = new LinkedBlockingQueue<>();

  ServiceBusSender sender;

  @AfterEach
  void close() {
    if (sender != null) {
      sender.close();
    }
    broker.close();
  }

  /** Creates a queue and returns its name. */
  String queue(String name) {
    broker.createQueue(name);
    return name;
  }

  String sessionQueue(String name) {
    broker.createQueue(name, EntityOptions.standard().withSessions());
    return name;
  }

  /** Opens a sender; the entity is a setting's value, pairs are more settings. */
  void open(String entity, String... pairs) throws BrokerException {
    Map<String, String> props = broker.sink(entity, broker.address());
    props.put("name", "test");
    // The SDK's first connection loads some thousand classes.
    for (int i = 0; i < pairs.length; i += 2) {
      props.put(pairs[i], pairs[i + 1]);
    }
    sender = new ServiceBusSender(new ServiceBusSinkConfig(ClientTimeouts.generous(props)), clock);
    sender.open(losses::add);
  }

  void send(List<SendProbe> probes) throws BrokerException {
    sender.send(List.<Send>copyOf(probes));
  }

  /** Sends and waits until the broker has it all. */
  void deliver(SendProbe... probes) throws Exception {
    send(List.of(probes));
    assertThat(kinds(List.of(probes))).containsOnly(Kind.SENT);
  }

  SendProbe.Outcome outcome(SendProbe probe) throws Exception {
    send(List.of(probe));
    return probe.outcome(LIMIT);
  }

  static List<Kind> kinds(List<SendProbe> probes) throws InterruptedException {
    List<Kind> kinds = new ArrayList<>();
    for (SendProbe probe : probes) {
      kinds.add(probe.outcome(LIMIT).kind());
    }
    return kinds;
  }

  BrokerException loss() throws InterruptedException {
    BrokerException failure = losses.poll(LIMIT.toMillis(), TimeUnit.MILLISECONDS);
    assertThat(failure).as("a failure that the sender reports").isNotNull();
    return failure;
  }

  static SendProbe probe(String entity, int number, NativeHeader... headers) {
    return SendProbe.of(entity, Envelopes.of(number).getBytes(UTF_8), List.of(headers));
  }

  /** A message whose key is given. */
  static SendProbe keyed(String entity, String key, int number) {
    return SendProbe.of(
        message(entity, number)
            .variables(variable -> variable.equals(SinkConfig.VARIABLE_KEY) ? key : null)
            .build());
  }

  static OutboundMessage.Builder message(String entity, int number) {
    return SendProbe.envelope(entity, Envelopes.of(number).getBytes(UTF_8));
  }

  static List<SendProbe> numbered(String entity, int from, int to) {
    return IntStream.range(from, to).mapToObj(n -> probe(entity, n)).toList();
  }

  ServiceBusReceivedMessage takeOne(String queue) throws InterruptedException {
    return take(queue, 1).getFirst();
  }

  List<ServiceBusReceivedMessage> take(String queue, int count) throws InterruptedException {
    List<ServiceBusReceivedMessage> taken = broker.receive(queue, count, LIMIT);
    assertThat(taken).as("messages of " + queue).hasSize(count);
    return taken;
  }

  static List<String> bodies(List<ServiceBusReceivedMessage> messages) {
    return messages.stream().map(message -> message.getBody().toString()).toList();
  }
}
