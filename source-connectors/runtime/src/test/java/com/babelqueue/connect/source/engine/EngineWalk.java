package com.babelqueue.connect.source.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.BrokerBinding;
import com.babelqueue.connect.broker.idempotency.Deduplicator;
import com.babelqueue.connect.broker.message.NativeFields;
import com.babelqueue.connect.broker.retry.Backoff;
import com.babelqueue.connect.envelope.AttemptsRule;
import com.babelqueue.connect.source.ScriptedBroker;
import com.babelqueue.connect.source.ScriptedStore;
import com.babelqueue.connect.source.SourceConfig;
import com.babelqueue.connect.source.TestEnvelopes;
import com.babelqueue.connect.source.TestSourceConfig;
import com.babelqueue.connect.source.TestTicker;
import com.babelqueue.connect.source.TickingClock;
import com.babelqueue.connect.source.assignment.QueueSearch;
import com.babelqueue.connect.source.engine.QueueTotals.Count;
import com.babelqueue.connect.source.mapping.RecordMapper;
import com.babelqueue.connect.source.offsets.DeliveryTracking;
import com.babelqueue.connect.source.watch.BridgeSourceRecord;
import com.babelqueue.connect.source.watch.WatchedMessage.Drop;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.storage.OffsetStorageReader;

/**
 * An engine that a test walks step by step in place of its thread, with Connect's part played by
 * the test: {@link #poll}, {@link #acknowledge}, {@link #drop}.
 */
public final class EngineWalk {
  public static final BrokerBinding BINDING =
      new BrokerBinding(
          "scripted",
          Set.of("bq-schema-version", "x-attempts"),
          AttemptsRule.SQS,
          true,
          NativeFields.builder().build());

  /** Steps that make sure nothing more happens by itself. */
  private static final int SETTLE_DOWN = 25;

  final TestTicker ticker;
  public final ScriptedBroker broker;
  final SourceMetrics metrics;
  final RecordHandoff handoff;
  private final DeliveryTracking tracking;
  final SourceEngine engine;

  /** Calls that the engine has begun on threads for settlements; each ends when a test runs it. */
  final BlockingQueue<Runnable> settlers = new LinkedBlockingQueue<>();

  /** Whether such a call ends as soon as it has begun. */
  boolean answersAtOnce;

  /** Runs whenever the mapper reads its clock. */
  Runnable whileMapping = () -> {};

  public EngineWalk(TestTicker ticker, ScriptedBroker broker, String... settings) {
    this(ticker, broker, null, null, null, settings);
  }

  /** With the queues that a wildcard matches. */
  public EngineWalk(
      TestTicker ticker, ScriptedBroker broker, QueueSearch search, String... settings) {
    this(ticker, broker, search, null, null, settings);
  }

  /** With exactly once, over offsets that outlive the walk. */
  public EngineWalk(
      TestTicker ticker, ScriptedBroker broker, OffsetStorageReader stored, String... settings) {
    this(ticker, broker, null, null, stored, settings);
  }

  /** With idempotency, over a store that outlives the walk. */
  public EngineWalk(
      TestTicker ticker, ScriptedBroker broker, ScriptedStore store, String... settings) {
    this(ticker, broker, null, new Deduplicator<>(store), null, settings);
  }

  /** With any of these; null for the others. */
  public EngineWalk(
      TestTicker ticker,
      ScriptedBroker broker,
      QueueSearch search,
      Deduplicator<InFlightMessage> deduplicator,
      OffsetStorageReader stored,
      String... settings) {
    this.ticker = ticker;
    this.metrics = new SourceMetrics(ticker);
    this.broker = broker;
    Map<String, String> props = TestSourceConfig.settings(settings);
    if (stored != null) {
      props.put("exactly.once.support", "required");
      props.putIfAbsent("transaction.boundary", "connector");
    }
    SourceConfig config = new TestSourceConfig(props);
    InstantSource time =
        () -> {
          whileMapping.run();
          return Instant.ofEpochMilli(TestEnvelopes.CREATED_AT + 60_000);
        };
    this.tracking =
        DeliveryTracking.of(
            config, () -> stored, metrics.forgottenMessages(), new TickingClock(ticker));
    this.handoff = new RecordHandoff(tracking, ticker);
    tracking.read(config);
    this.engine =
        new SourceEngine(
            config,
            search,
            broker,
            new RecordMapper(config, BINDING, null, time.withZone(ZoneOffset.UTC)),
            handoff,
            tracking,
            deduplicator,
            () ->
                new Backoff(
                    Duration.ofMillis(100),
                    Duration.ofSeconds(10),
                    Duration.ZERO,
                    () -> 0,
                    () -> 0),
            call -> {
              settlers.add(call);
              answer(answersAtOnce ? settlers.size() : 0);
            },
            metrics,
            ticker);
  }

  public static EngineWalk over(String... settings) {
    TestTicker ticker = new TestTicker();
    return new EngineWalk(ticker, new ScriptedBroker(ticker), settings);
  }

  /** Lets the engine do all that it would do without time passing. */
  public void walk() throws InterruptedException {
    for (int i = 0; i < SETTLE_DOWN; i++) {
      engine.step();
    }
    assertThat(withoutOutcome())
        .as("deliveries without a counted outcome")
        .isBetween(0L, metrics.getInFlightMessages() + handoff.unreported());
  }

  private long withoutOutcome() {
    long left = 0;
    for (Count count : Count.values()) {
      for (long ofQueue : metrics.totals.snapshot(count).values()) {
        left += count == Count.RECEIVED ? ofQueue : -ofQueue;
      }
    }
    return left;
  }

  /**
   * Lets the engine work until it would wait, as its thread does.
   *
   * @return for how long it would wait
   */
  Duration walkUntilItWaits() throws InterruptedException {
    for (int i = 0; i < SETTLE_DOWN; i++) {
      Duration wait = engine.step();
      if (!wait.isZero()) {
        return wait;
      }
    }
    return Duration.ZERO;
  }

  /** One poll, during which the engine runs. */
  public List<SourceRecord> poll() throws InterruptedException {
    handoff.pollBegins();
    walk();
    List<SourceRecord> records = handoff.take(Integer.MAX_VALUE, Duration.ZERO);
    handoff.pollEnds();
    return records == null ? List.of() : records;
  }

  /** Time passes in small parts, as the engine's thread would live through it. */
  void pass(Duration time, Duration part) throws InterruptedException {
    for (Duration gone = Duration.ZERO; gone.compareTo(time) < 0; gone = gone.plus(part)) {
      ticker.advance(part);
      engine.step();
      engine.step();
    }
  }

  public void acknowledge(List<SourceRecord> records) {
    records.forEach(record -> handoff.report(record, true));
  }

  /** Acknowledges, and says for each whether it would wake the engine's thread. */
  List<Boolean> wakes(List<SourceRecord> records) {
    return records.stream().map(record -> handoff.report(record, true)).toList();
  }

  void drop(List<SourceRecord> records) {
    records.forEach(record -> handoff.report(record, false));
    handoff.confirmDrops();
  }

  /** Connect reports the records as {@code RecordWatch} finds them after a converter's failure. */
  void refuse(List<SourceRecord> records) {
    records.forEach(record -> ((BridgeSourceRecord) record).message().drop = Drop.REFUSED);
    drop(records);
  }

  /** Ends calls that settle messages, the oldest first. */
  void answer(int most) {
    for (int i = 0; i < most && !settlers.isEmpty(); i++) {
      settlers.remove().run();
    }
  }

  /**
   * What the task has Connect abort when its queue is quiet, with transaction.boundary=connector.
   */
  public List<SourceRecord> corrections() {
    return tracking.corrections(new SourceRecord(null, null, "orders", null, null), false);
  }

  /** Lets incomplete settlement batches go. */
  public void settleDue() throws InterruptedException {
    ticker.advance(Settlements.LINGER);
    walk();
  }

  public static List<String> bodies(List<SourceRecord> records) {
    return records.stream()
        .map(record -> new String((byte[]) record.value(), StandardCharsets.ISO_8859_1))
        .toList();
  }
}
