package com.babelqueue.connect.source.engine;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.broker.retry.Backoff;
import com.babelqueue.connect.source.SourceConfig;
import com.babelqueue.connect.source.TestSourceConfig;
import com.babelqueue.connect.source.TestTicker;
import com.babelqueue.connect.source.engine.LimitedQueues.Message;
import com.babelqueue.connect.source.mapping.RecordMapper;
import com.babelqueue.connect.source.offsets.DeliveryTracking;
import com.babelqueue.connect.source.watch.RecordWatch;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;

/**
 * A task on a virtual clock, between {@link LimitedQueues} and a Connect and Kafka that refuse what
 * a test says. It has {@code errors.tolerance=all} unless a test sets none. Each queue has a topic
 * of its name; with {@code kafka.topic.allowed} each message chooses its topic.
 */
final class RefusalSimulation {
  private static final RecordMetadata WRITTEN =
      new RecordMetadata(new TopicPartition("any", 0), 0, 0, 0, 0, 100);

  final TestTicker ticker = new TestTicker();
  final LimitedQueues broker = new LimitedQueues(ticker);
  final SourceMetrics metrics = new SourceMetrics(ticker);
  final List<Message> sent = new ArrayList<>();
  final List<Message> records = new ArrayList<>();
  final List<Message> letters = new ArrayList<>();

  Predicate<Attempt> filtered = attempt -> false;
  Predicate<Attempt> converterRefuses = attempt -> false;

  /** Together with its whole batch. */
  Predicate<Attempt> kafkaRefuses = attempt -> false;

  /** A transform that chooses the topic of ordinary records. */
  Function<Message, String> router = message -> message.topic;

  /** Whether Connect reports a drop only with a later record (CONNECT-15). */
  boolean transactional;

  /** The records that the producer has not sent when it commits (CONNECT-36). */
  Predicate<Attempt> leftBehind = attempt -> false;

  int batchSize = 50;
  int partitions = 1;
  int roundTrips;

  /** Null while the task runs. */
  ConnectException failure;

  private final Map<String, List<Attempt>> producer = new TreeMap<>();
  private final List<SourceRecord> unreported = new ArrayList<>();
  private final Map<String, String> settings;

  /** The workers' memories. A worker remembers tasks by name, so each has its own name. */
  private final Map<String, String> workers = new HashMap<>();

  private boolean tolerant;
  private RecordHandoff handoff;
  private RecordWatch watch;
  private SourceEngine engine;

  /** A record on its way. */
  record Attempt(Message message, String topic, SourceRecord record) {
    boolean isLetter() {
      return topic.endsWith(".dlq");
    }
  }

  RefusalSimulation(String... pairs) {
    settings = TestSourceConfig.settings(pairs);
    settings.putIfAbsent("errors.tolerance", "all");
    settings.put(
        "kafka.topic",
        settings.containsKey("kafka.topic.allowed") ? "${body.data.to}" : "${queue}");
    settings.putIfAbsent("scripted.queues", "a,b");
    // Without Connect's metrics, only this lets a filter drop a record.
    settings.putIfAbsent("dropped.records", "settle");
    moveTo("first");
    start();
  }

  /** Lets the next start happen on this worker. */
  void moveTo(String worker) {
    settings.put("name", workers.computeIfAbsent(worker, _ -> UUID.randomUUID().toString()));
  }

  /** Lets the next start happen on a worker that remembers nothing. */
  void restartWorkers() {
    workers.clear();
    moveTo("first");
  }

  /** Changes a setting for the next start. */
  void set(String key, String value) {
    settings.put(key, value);
  }

  void start() {
    SourceConfig config = new TestSourceConfig(settings);
    tolerant = settings.get("errors.tolerance").equals("all");
    Clock clock = Clock.systemUTC();
    DeliveryTracking tracking = DeliveryTracking.of(config, null, null, clock);
    failure = null;
    handoff = new RecordHandoff(tracking, ticker);
    watch = new RecordWatch(config, tracking);
    engine =
        new SourceEngine(
            config,
            null,
            broker,
            new RecordMapper(config, EngineWalk.BINDING, null, clock),
            handoff,
            tracking,
            config.idempotency().deduplicator(ticker),
            () ->
                new Backoff(
                    Duration.ofMillis(100), Duration.ofSeconds(1), Duration.ZERO, () -> 0, () -> 0),
            Runnable::run,
            metrics,
            ticker);
  }

  void stop() throws InterruptedException {
    while (!producer.isEmpty()) {
      respond();
    }
    engine.shutDown();
  }

  /** Starts the next run, and returns the engine of the last, which has yet to stop. */
  SourceEngine overtake() {
    SourceEngine last = engine;
    producer.clear();
    start();
    return last;
  }

  void restart() throws InterruptedException {
    if (failure == null) {
      stop();
    }
    start();
  }

  Message send(String queue, String key) {
    Message message = new Message(sent.size(), queue, queue + key);
    sent.add(message);
    broker.messages.add(message);
    return message;
  }

  void send(String queue, int count) {
    for (int i = 0; i < count; i++) {
      send(queue, "");
    }
  }

  /** A round trip takes 5 ms, and idle time passes in growing steps. */
  void run(Duration time) throws InterruptedException {
    long end = ticker.getAsLong() + time.toNanos();
    long longest = Math.min(broker.timeout.toMillis(), time.toMillis()) / 8;
    long millis = 5;
    while (failure == null && end - ticker.getAsLong() > 0) {
      millis = roundTrip() ? 5 : Math.max(5, Math.min(longest, 8 * millis));
      ticker.advance(Duration.ofNanos(Math.min(millis * 1_000_000, end - ticker.getAsLong())));
    }
  }

  /**
   * Runs until the condition holds, and returns how long that took; more than the limit if it never
   * does.
   */
  Duration runUntil(BooleanSupplier condition, Duration limit) throws InterruptedException {
    long start = ticker.getAsLong();
    long millis = 5;
    while (!condition.getAsBoolean() && ticker.getAsLong() - start <= limit.toNanos()) {
      millis = failure == null && roundTrip() ? 5 : Math.min(4_000, 2 * millis);
      ticker.advance(Duration.ofMillis(millis));
    }
    return Duration.ofNanos(ticker.getAsLong() - start);
  }

  private boolean roundTrip() throws InterruptedException {
    List<SourceRecord> polled;
    try {
      if (transactional) {
        watch.check();
      }
      handoff.pollBegins();
      engine.step();
      engine.step();
      polled = Objects.requireNonNullElse(handoff.take(100, Duration.ZERO), List.of());
    } catch (ConnectException e) {
      failure = e;
      stop();
      return false;
    }
    handoff.pollEnds();
    for (SourceRecord record : polled.isEmpty() ? polled : watch.watch(polled)) {
      convert(record);
      if (failure != null) {
        break;
      }
    }
    if (failure != null && transactional) {
      producer.clear();
    }
    boolean busy = !polled.isEmpty() || !producer.isEmpty();
    if (transactional) {
      for (List<Attempt> waiting : producer.values()) {
        // Connect serializes the offsets for the commit (CONNECT-20).
        var _ = Map.copyOf(waiting.getLast().record().sourceOffset());
      }
      producer.values().forEach(waiting -> waiting.removeIf(leftBehind));
    }
    do {
      respond();
    } while (transactional && !producer.isEmpty());
    if (failure != null) {
      stop();
      return false;
    }
    if (transactional && watch.transactionEnded(handoff.isAllReported())) {
      handoff.transactionEnded();
    }
    // The engine may hear of Kafka's responses before the next poll.
    engine.step();
    return busy;
  }

  /** In the order of CONNECT-28. */
  private void convert(SourceRecord record) {
    Message message =
        sent.get(Integer.parseInt(new String((byte[]) record.value(), UTF_8).split("#", -1)[1]));
    String topic = record.topic().endsWith(".dlq") ? record.topic() : router.apply(message);
    Attempt attempt = new Attempt(message, topic, record);
    SourceRecord routed =
        record.newRecord(
            topic, null, null, null, record.valueSchema(), record.value(), 0L, List.of());
    if (!filtered.test(attempt) && routed.headers() != null && !converterRefuses.test(attempt)) {
      var _ = routed.timestamp();
      producer
          .computeIfAbsent(
              topic + Math.floorMod(message.key.hashCode(), partitions),
              partition -> new ArrayList<>())
          .add(attempt);
    } else if (!tolerant && converterRefuses.test(attempt)) {
      failure = new ConnectException("A converter failed");
    } else if (transactional) {
      unreported.add(record);
    } else {
      report(record, false, true);
    }
  }

  /** Kafka responds to one batch of each partition. */
  private void respond() {
    roundTrips += producer.isEmpty() ? 0 : 1;
    for (List<Attempt> waiting : producer.values()) {
      unreported.forEach(record -> report(record, false, true));
      unreported.clear();
      List<Attempt> batch = waiting.subList(0, Math.min(batchSize, waiting.size()));
      boolean taken = batch.stream().noneMatch(kafkaRefuses);
      for (Attempt attempt : batch) {
        if (taken) {
          (attempt.isLetter() ? letters : records).add(attempt.message());
        }
        if (taken || tolerant) {
          report(attempt.record(), taken, transactional);
        } else {
          failure = new ConnectException("Kafka refused a record");
        }
      }
      batch.clear();
    }
    producer.values().removeIf(List::isEmpty);
  }

  private void report(SourceRecord record, boolean taken, boolean onTaskThread) {
    if (watch.accepts(record, taken ? WRITTEN : null, onTaskThread)) {
      handoff.report(record, taken);
    }
  }

  /** What is neither in Kafka nor with the broker. */
  List<Message> lost() {
    List<Message> lost = new ArrayList<>(sent);
    List.of(records, letters, broker.messages, broker.rejected).forEach(lost::removeAll);
    return lost;
  }

  /** How often the most duplicated message is in Kafka. */
  int mostCopies() {
    return records.stream().mapToInt(one -> Collections.frequency(records, one)).max().orElse(0);
  }

  List<Message> withoutLetters(List<Message> messages) {
    return messages.stream().filter(one -> !letters.contains(one)).toList();
  }

  /** The ordinary records of the messages with these numbers. */
  static Predicate<Attempt> records(IntPredicate numbers) {
    return attempt -> !attempt.isLetter() && numbers.test(attempt.message().number);
  }

  static IntStream seeds() {
    return IntStream.range(0, Integer.getInteger("refusal.seeds", 30));
  }

  @SafeVarargs
  static <T> T any(SplittableRandom random, T... choices) {
    return choices[random.nextInt(choices.length)];
  }

  /** By key, what a compacted topic keeps of these. */
  static Map<String, Message> compacted(List<Message> messages) {
    Map<String, Message> last = new TreeMap<>();
    messages.forEach(message -> last.put(message.key, message));
    return last;
  }
}
