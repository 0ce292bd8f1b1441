package com.babelqueue.connect.sink.artemis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.SendProbe;
import com.babelqueue.connect.contract.SendProbe.Kind;
import com.babelqueue.connect.harness.ClientTimeouts;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.sink.Send;
import com.babelqueue.connect.testbroker.artemis.ArtemisTestBroker;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;

/** A sender to a queue of a real broker, and a plain client that reads it. */
abstract class SenderFixture {
  static final Duration LIMIT = Duration.ofMinutes(3);

  static ArtemisTestBroker broker;

  /** What the sender reported as lost. */
  final BlockingQueue<BrokerException> losses = new LinkedBlockingQueue<>();

  String queue;
  ArtemisSender sender;

  @BeforeAll
  static void startBroker() {
    broker = ArtemisTestBroker.start();
  }

  @AfterAll
  static void stopBroker() {
    broker.close();
  }

  @BeforeEach
  void createQueue(TestInfo test) throws Exception {
    queue = test.getTestMethod().orElseThrow().getName() + "-" + System.nanoTime();
    broker.createQueue(queue);
  }

  @AfterEach
  void close() {
    if (sender != null) {
      sender.close();
    }
  }

  void open(Map<String, String> more) throws BrokerException {
    Map<String, String> props = broker.sink(queue, broker.address());
    props.put("name", "test");
    props.put("topics", "t");
    props.putAll(more);
    sender = new ArtemisSender(new ArtemisSinkConfig(ClientTimeouts.generous(props)));
    sender.open(losses::add);
  }

  /** Sends and waits until the broker has it all. */
  void deliver(SendProbe... probes) throws Exception {
    sender.send(List.of(probes));
    for (SendProbe probe : probes) {
      assertThat(probe.outcome(LIMIT).kind()).isEqualTo(Kind.SENT);
    }
  }

  /** The next message. */
  NativeMessage take() throws Exception {
    return broker.take(queue, 1, LIMIT).getFirst();
  }

  List<String> takeBodies(int count) throws Exception {
    return broker.take(queue, count, LIMIT).stream().map(NativeMessage::text).toList();
  }

  SendProbe probe(String body, NativeHeader... headers) {
    return SendProbe.of(queue, body.getBytes(UTF_8), List.of(headers));
  }

  List<SendProbe> numbered(int from, int to) {
    return IntStream.range(from, to).mapToObj(n -> probe(Envelopes.of(n))).toList();
  }

  static List<Send> sends(List<SendProbe> probes) {
    return List.copyOf(probes);
  }
}
