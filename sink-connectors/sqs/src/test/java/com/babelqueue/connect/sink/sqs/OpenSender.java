package com.babelqueue.connect.sink.sqs;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.SendProbe;
import com.babelqueue.connect.envelope.Envelope;
import com.babelqueue.connect.envelope.EnvelopeScanner;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.ClientTimeouts;
import com.babelqueue.connect.sink.OutboundMessage;
import com.babelqueue.connect.sink.Send;
import com.babelqueue.connect.sink.SinkConfig;
import com.babelqueue.connect.testbroker.sqs.SqsTestBroker;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** A sender that is connected to a broker, driven as the engine would. One test thread. */
final class OpenSender implements AutoCloseable {
  static final Duration LIMIT = Duration.ofMinutes(3);

  private final SqsSender sender;
  private final BlockingQueue<BrokerException> lost = new LinkedBlockingQueue<>();
  private final Ticks ticks = new Ticks();

  private OpenSender(SqsSinkConfig config) throws BrokerException {
    sender = new SqsSender(config, ticks);
    sender.open(lost::add);
  }

  /** Opens a sender; the queue is a setting's value, pairs are more settings. */
  static OpenSender to(SqsTestBroker broker, String queue, String... pairs) throws BrokerException {
    Map<String, String> props = broker.connection(broker.address());
    props.put("name", "test");
    props.put(SqsSinkConfig.QUEUE.key(), queue);
    for (int i = 0; i < pairs.length; i += 2) {
      props.put(pairs[i], pairs[i + 1]);
    }
    return new OpenSender(new SqsSinkConfig(ClientTimeouts.generous(props)));
  }

  /** Hands messages on in one call. */
  void send(List<SendProbe> probes) throws BrokerException {
    sender.send(List.<Send>copyOf(probes));
  }

  void pause() {
    sender.returnUnsent();
  }

  /** Hands one message on and waits for its outcome. */
  SendProbe.Outcome outcome(OutboundMessage.Builder message) throws Exception {
    SendProbe probe = SendProbe.of(message.build());
    send(List.of(probe));
    return probe.outcome(LIMIT);
  }

  /** Waits for all outcomes. */
  static List<SendProbe.Kind> kinds(List<SendProbe> probes) throws InterruptedException {
    List<SendProbe.Kind> kinds = new ArrayList<>();
    for (SendProbe probe : probes) {
      kinds.add(probe.outcome(LIMIT).kind());
    }
    return kinds;
  }

  /** Waits for all outcomes, and throws a failure that the sender reports instead. */
  void awaitOutcomes(List<SendProbe> probes) throws BrokerException {
    Await.until(
        "all have an outcome",
        LIMIT,
        () -> !lost.isEmpty() || probes.stream().allMatch(SendProbe::isDone));
    if (!lost.isEmpty()) {
      throw lost.remove();
    }
  }

  /** The failure that the sender reported outside of any call. */
  BrokerException lost() throws InterruptedException {
    BrokerException failure = lost.poll(LIMIT.toMillis(), TimeUnit.MILLISECONDS);
    if (failure == null) {
      throw new AssertionError("the sender reported no failure");
    }
    return failure;
  }

  void pass(Duration time) {
    ticks.now = ticks.now.plus(time);
  }

  /** A numbered message to a queue. */
  static SendProbe probe(String queue, int number) {
    return SendProbe.of(numbered(queue, number).build());
  }

  /** Numbered messages to a queue. */
  static List<SendProbe> probes(String queue, int from, int to) {
    return new ArrayList<>(IntStream.range(from, to).mapToObj(i -> probe(queue, i)).toList());
  }

  /** A numbered message of a group, which is its key. */
  static SendProbe probe(String queue, String group, int number) {
    return SendProbe.of(
        numbered(queue, number)
            .key(group.getBytes(UTF_8))
            .variables(variable -> variable.equals(SinkConfig.VARIABLE_KEY) ? group : null)
            .build());
  }

  /** Each of a record of its own, by which the sender knows it when it comes again. */
  private static OutboundMessage.Builder numbered(String queue, int number) {
    byte[] body = Envelopes.of(number).getBytes(UTF_8);
    Envelope envelope = new EnvelopeScanner().scan(body);
    return OutboundMessage.to(queue, body, "orders-0@" + number)
        .envelope(envelope, envelope.attempts());
  }

  static OutboundMessage.Builder message(String queue, String body) {
    return SendProbe.envelope(queue, body.getBytes(UTF_8));
  }

  static OutboundMessage.Builder message(String queue, NativeHeader... headers) {
    return message(queue, Envelopes.of(1)).headers(List.of(headers));
  }

  /** An envelope with a number and a text in its data. */
  static String envelope(int number, String note) {
    return Envelopes.of(number).replace("ğ ☕", note);
  }

  @Override
  public void close() {
    sender.close();
  }

  /** A clock that moves when a test says so. */
  private static final class Ticks extends Clock {
    private Instant now = Instant.ofEpochMilli(1_749_132_727_000L);

    @Override
    public Instant instant() {
      return now;
    }

    @Override
    public ZoneOffset getZone() {
      return ZoneOffset.UTC;
    }

    @Override
    public Clock withZone(ZoneId zone) {
      return this;
    }
  }
}
