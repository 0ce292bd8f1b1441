package com.babelqueue.connect.source.offsets;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.source.TestSourceConfig;
import com.babelqueue.connect.source.TestTicker;
import com.babelqueue.connect.source.TickingClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.connect.source.SourceRecord;

/**
 * An exactly-once task on one queue, whose broker, engine and worker the test plays. A message
 * passes through these steps, and each method also takes the steps before it:
 *
 * <ol>
 *   <li>{@link #receive}: the task has skipped it or made its record.
 *   <li>{@link #poll}: Connect has the record.
 *   <li>{@link #write}: the record and its offset are in Kafka, and the acknowledgement is sent.
 *   <li>{@link #settle}: the broker has confirmed the acknowledgement.
 * </ol>
 *
 * <p>A failed {@link #assertWrites} means a lost message, and a failed {@link #assertSkips} a
 * duplicate.
 */
abstract class SkipRulesFixture {
  static final String QUEUE = "orders";

  private static final SourceRecord ANY = new SourceRecord(null, null, "orders", null, null);

  final LongAdder forgotten = new LongAdder();
  final TransactionsOfConnect kafka = new TransactionsOfConnect();

  private final TestTicker ticker = new TestTicker();
  private final List<Received> inFlight = new ArrayList<>();

  // Each test has a connector of its own, since the JVM remembers clean stops by that name.
  private final Map<String, String> settings =
      TestSourceConfig.settings(
          "name",
          UUID.randomUUID().toString(),
          "scripted.queues",
          QUEUE,
          "transaction.boundary",
          "connector",
          "identical.messages",
          "may-lose");

  ExactlyOnceTracking task = start();

  /** One delivery of a message. */
  static final class Received extends TrackedDelivery {
    boolean skipped;
    boolean acknowledged;
    private boolean open = true;
    private SourceRecord record;

    private Received(QueueMessage message) {
      super(message.delivery());
    }

    /** Ends the delivery without an acknowledgement, as a rejection or a requeue does. */
    void close() {
      open = false;
    }

    @Override
    public boolean isOpen() {
      return open;
    }

    @Override
    public boolean isWithConnect() {
      return record != null;
    }
  }

  private ExactlyOnceTracking start() {
    ExactlyOnceTracking started =
        new ExactlyOnceTracking(kafka, forgotten, new TickingClock(ticker));
    started.read(config());
    started.sessionOver(queue -> false);
    return started;
  }

  TestSourceConfig config() {
    return new TestSourceConfig(settings);
  }

  /** Changes a setting, and replaces the task as a crash does. */
  void configure(String key, String value) {
    settings.put(key, value);
    crash();
  }

  /** Kills the worker, and starts the next task on the stored offsets. */
  void crash() {
    inFlight.clear();
    task = start();
  }

  /** Stops the task in good order, and starts the next one on the same worker. */
  void restart() {
    task.stopped();
    crash();
  }

  /** Replaces a connection that works, as flow control does. */
  void reconnect() {
    reconnect(false);
  }

  private void reconnect(boolean rolledBack) {
    inFlight.forEach(Received::close);
    inFlight.clear();
    task.sessionOver(queue -> rolledBack);
  }

  /** Replaces a connection that has failed, perhaps because the broker has crashed. */
  void loseConnection() {
    task.connectionLost();
    reconnect(false);
  }

  /** Replaces the connection to a broker that is known to have lost acknowledgements. */
  void rollBack() {
    task.connectionLost();
    reconnect(true);
  }

  void pass(Duration time) {
    ticker.advance(time);
  }

  Received receive(QueueMessage message) {
    return receive(message, "");
  }

  Received receive(QueueMessage message, String envelopeId) {
    Received received = new Received(message);
    inFlight.add(received);
    received.skipped = task.skips(received, () -> received.acknowledged = true);
    if (!received.skipped) {
      task.record(received, envelopeId);
    }
    return received;
  }

  Received poll(QueueMessage message) {
    return poll(receive(message));
  }

  Received poll(Received received) {
    assertThat(received.skipped).as("skipped").isFalse();
    if (received.record == null) {
      received.record = recordOf(received, true);
    }
    return received;
  }

  /** Returns a record of the message; only a dead letter in parts has more than one. */
  SourceRecord recordOf(Received received, boolean last) {
    var offset = task.offsetOf(received, last);
    return new SourceRecord(offset.getKey(), offset.getValue(), "orders", null, null);
  }

  /** Commits a transaction that ends with this message. The task does not know of that yet. */
  Received commit(Received last) {
    kafka.abort(List.of(poll(last).record));
    return last;
  }

  /** Tells the task that Connect is done with the message's record. */
  Received report(Received received) {
    task.whenSafe(received, () -> received.acknowledged = true);
    return received;
  }

  Received write(Received received) {
    return report(commit(received));
  }

  /** Writes the messages in one transaction. */
  List<Received> write(QueueMessage... messages) {
    List<Received> all = Stream.of(messages).map(this::poll).toList();
    commit(all.getLast());
    all.forEach(this::report);
    return all;
  }

  void settle(QueueMessage... messages) {
    write(messages).forEach(this::confirm);
  }

  /** The broker confirms the acknowledgement of a written or skipped message. */
  void confirm(Received received) {
    assertThat(received.acknowledged).as("acknowledged").isTrue();
    received.close();
    task.settled(received, true);
  }

  /** Stores the corrected offset that the task asks for, and returns whether there was one. */
  boolean correctOffset() {
    List<SourceRecord> corrections = task.corrections(ANY, false);
    kafka.abort(corrections);
    return !corrections.isEmpty();
  }

  /** Whether the task would hold this delivery until the next one arrives. */
  boolean waitsForNext(QueueMessage message) {
    return task.needsNextDelivery(new Received(message));
  }

  /** Shows the task two consecutive deliveries before it decides on either. */
  void compare(QueueMessage first, QueueMessage second) {
    task.compare(new Received(first), new Received(second));
  }

  /** Delivers the messages, and asserts that each becomes a record. */
  void assertWrites(QueueMessage... messages) {
    for (QueueMessage message : messages) {
      assertThat(receive(message).skipped).as("%s is skipped, and may be lost", message).isFalse();
    }
  }

  /** Delivers the messages, and asserts that none becomes a record. */
  void assertSkips(QueueMessage... messages) {
    for (QueueMessage message : messages) {
      assertThat(receive(message).skipped).as("%s is skipped as a redelivery", message).isTrue();
    }
  }

  /** Returns different messages, with the bodies m0, m1 and so on. */
  static QueueMessage[] many(int count, Function<String, QueueMessage> kind) {
    return IntStream.range(0, count)
        .mapToObj(i -> kind.apply("m" + i))
        .toArray(QueueMessage[]::new);
  }
}
