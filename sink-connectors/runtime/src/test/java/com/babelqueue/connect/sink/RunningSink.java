package com.babelqueue.connect.sink;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.broker.metrics.MetricsRegistration;
import com.babelqueue.connect.harness.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import org.apache.kafka.connect.sink.SinkRecord;

/**
 * A broker's real sink task without a worker. The test's thread calls it as Connect would, with
 * records whose header {@code to} names their destination.
 */
public final class RunningSink implements AutoCloseable {
  /** The template for the sink's destination setting. */
  public static final String TEMPLATE = "${header.to}";

  private static final Duration LIMIT = Duration.ofSeconds(Long.getLong("limit.seconds", 180));

  private final BridgeSinkTask task;
  private final SinkMetrics metrics;
  private final List<SinkRecord> records = new ArrayList<>();
  private long offset;

  /** Starts a task with a broker's settings, which get the lines that every sink needs. */
  public RunningSink(BridgeSinkTask task, Map<String, String> settings) {
    String name = UUID.randomUUID().toString();
    Map<String, String> all = new HashMap<>(settings);
    all.putAll(TestSinkConfig.settings("name", name, "topics", "orders", "message.format", "raw"));
    FakeContext context = new FakeContext();
    context.assignment.add(Records.ORDERS_0);
    this.task = task;
    task.initialize(context);
    task.start(all);
    task.open(List.of(Records.ORDERS_0));
    this.metrics = MetricsRegistration.shown(name, SinkMetrics.class).get(0);
  }

  /** Adds a record to the next put. */
  public void add(String destination, String key, String body) {
    records.add(
        Records.keyed(Records.ORDERS_0, offset++, key.getBytes(UTF_8), body, "to", destination));
  }

  /** Puts the added records, and then nothing, until a condition holds. */
  public void runUntil(String what, Callable<Boolean> condition) {
    Await.until(
        what,
        LIMIT,
        () -> {
          List<SinkRecord> next = List.copyOf(records);
          records.clear();
          try {
            task.put(next);
          } catch (RuntimeException e) {
            throw new AssertionError("the task has failed", e);
          }
          return condition.call();
        });
  }

  /** Runs until the task has had this many confirmations since its start. */
  public void runUntilSent(long count) {
    runUntil(count + " messages are confirmed", () -> metrics.getSent() >= count);
  }

  public SinkMetrics metrics() {
    return metrics;
  }

  @Override
  public void close() {
    task.stop();
  }
}
