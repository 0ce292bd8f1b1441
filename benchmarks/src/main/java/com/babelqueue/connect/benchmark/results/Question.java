package com.babelqueue.connect.benchmark.results;

import java.util.List;
import java.util.Locale;

/** What the benchmarks answer, each in one table, in the order of the page. */
public enum Question {
  PLAN(
      "One task with the README's settings",
      """
      The worker has the flags of Kafka's start script, and has run for a few minutes. On a small machine the JIT compiler is still at work
      then, and its CPU is included. Messages are ordinary JSON of 330 bytes, on one queue and one partition.
      Rate and CPU are for draining a backlog. CPU is the whole worker's: 10 µs a message is one core at
      100,000 a second. Latency is from a producer's send to a consumer's receipt, through the broker and Kafka, at 1,000 messages a second
      (SQS: 100). Heap is what the whole worker holds under the backlog after a full collection;
      [reserve more](../../docs/tuning.md#memory). SQS and Service Bus are reached over TLS, as the real services are.
      """,
      column("Messages a second", "value"),
      column("CPU a message, µs", Question.CPU),
      column("p50, ms", Question.P50),
      column("p99, ms", Question.P99),
      column("Heap, MiB", Question.HEAP),
      column("Spread, %", Question.SPREAD)),
  DISTANCE(
      "Larger messages, and distance",
      """
      Messages a second with the same settings, on one queue and one partition, without TLS. Either Kafka or the broker is distant, by this round trip.
      [The packets are delayed](../README.md#distance), as on a real link, and the socket buffers of Kafka's broker have their default size.
      A run lasts about a second, and includes the ramp-up of a new task, so compare the figures within a row. Spread is the widest in the row.
      """,
      column("Body", "condition"),
      column("Nearby", "value"),
      column(kafkaAt(2), kafkaAt(2)),
      column(kafkaAt(20), kafkaAt(20)),
      column(brokerAt(2), brokerAt(2)),
      column(brokerAt(20), brokerAt(20)),
      column("Spread, %", Question.SPREAD)),
  SIZES(
      "A backlog that circles",
      """
      A backlog circles from a topic of six partitions through a sink, a queue and a source, with the settings that `init --bootstrap-server` writes.
      The worker has [warmed up](../README.md#the-warm-benchmark), which need not make its rate steady. Redis uses a stream. CPU is for both directions, without the JIT compiler.
      """,
      column("Body", "condition"),
      column("Messages a second", "value"),
      column("MB a second", Question.MEGABYTES),
      column("CPU a message, µs", Question.CPU),
      column("Collector, % of CPU", Question.COLLECTOR),
      column("Heap, MiB", Question.HEAP),
      column("Spread, %", Question.SPREAD)),
  SIZING(
      "Many quiet connectors",
      """
      The whole worker with so many connectors of one task, half of them sources and half sinks. They are idle, or each is offered five messages
      a second. Where *Moved* is less than that, the machine was saturated, and the worker would need more CPU. CPU leaves out the JIT compiler.
      Connections include those to Kafka. Each row is one measurement.
      """,
      column("Connectors", "condition"),
      column("Moved, a second each", Question.MOVED),
      column("CPU, % of a core", "value"),
      column("Threads", Question.THREADS),
      column("Connections", Question.CONNECTIONS),
      column("Heap, MiB", Question.HEAP)),
  FIRST_MINUTE(
      "A new worker",
      """
      A worker is slower while the JVM compiles. This is its first minute under a backlog, against the same worker when it is warm.
      """,
      Question.rateAndCpu()),
  TLS(
      "TLS",
      """
      With TLS to the broker and to Kafka, against neither. A local proxy provides the broker's TLS, and takes its share of the cores.
      """,
      Question.rateAndCpu()),
  PARTITIONS(
      "200 partitions",
      """
      A source spreads its records over 200 partitions by a key from the body, and one sink task reads all 200, against one partition.
      Kafka then appends many small batches, on the cores that it shares with the worker.
      """,
      Question.rateAndCpu()),
  AVRO(
      "Avro",
      """
      A source parses each body and writes [Avro](../../docs/avro.md), and a sink turns that into JSON, against `ByteArrayConverter`.
      The converter is Apicurio's, which takes [more of that CPU than we do](../README.md#avro).
      """,
      Question.rateAndCpu()),
  PRODUCER(
      "A source and a distant Kafka",
      """
      Messages a second into one partition of a default topic, by the round trip to Kafka: with the example's settings, and with
      [those that `init --bootstrap-server` writes](../../docs/tuning.md#a-distant-kafka). The socket buffers of Kafka's broker have their default size, or are `-1`.
      With `-1`, a new task needs [some seconds](../README.md#parts) to reach these rates.
      """,
      Question.exampleAndInit()),
  KAFKA_DISTANCE(
      "A sink and a distant Kafka",
      """
      The same for a sink that reads one partition, to which `init --bootstrap-server` gives
      [a fetch of 8 MiB](../../docs/tuning.md#a-larger-fetch-for-sinks).
      """,
      Question.exampleAndInit()),
  BACKLOG(
      "Ten times the backlog",
      "A deep backlog against a tenth of it.\n",
      column("Backlog", "condition"),
      column("Rate", "ratio"),
      column("Heap", Question.HEAP_RATIO),
      column("Spread, %", Question.SPREAD)),
  STEADY_EXACTLY_ONCE(
      "Exactly-once at a steady rate",
      """
      A source with [exactly-once](../../docs/exactly-once.md#cost-and-operation). Latency is until a `read_committed` consumer has the
      record. The worker is new, so its CPU says little: measure that with [a long warm-up](../README.md#parts).
      """,
      column("Messages", "condition"),
      column("p50, ms", Question.P50),
      column("p99, ms", Question.P99)),
  EXACTLY_ONCE("Exactly-once under a backlog"),
  FAN_OUT("The examples' producer overrides on many partitions or topics"),
  LATENCY("Latency against a bare loop"),
  RAW_FORMAT("message.format=raw against babelqueue"),
  SOURCES("Sources against a bare loop"),
  SINKS("Sinks against a bare loop"),
  BUSY_QUEUES("A busy queue among many"),
  IDLE_QUEUES("Idle queues"),
  LARGE_MESSAGES("A source's heap with very large messages"),
  LARGE_RECORDS("A sink's heap with very large records"),
  TASKS("More tasks"),
  TRANSFORMS("Transforms against a scan of the body's JSON tokens"),
  ROUTES("A thousand routes against ten"),
  OTHER_BUILD,
  OTHER_SIZES,
  DISTANT_SIZES,
  FLAGS,
  FIRST_MINUTE_CPU,
  TRICKLE,
  OTHER_EXACTLY_ONCE;

  // The names of further figures, in Result.more, that columns show.
  public static final String CPU = "CPU, µs a message";
  public static final String CPU_RATIO = "CPU ratio";
  public static final String HEAP = "live heap, MiB";
  public static final String COLLECTOR = "collector, % of CPU";
  public static final String HEAP_RATIO = "live heap ratio";
  public static final String MEGABYTES = "MB/s";
  public static final String MOVED = "messages/s of each";
  public static final String THREADS = "threads";
  public static final String CONNECTIONS = "connections";
  public static final String P50 = "p50, ms";
  public static final String P99 = "p99, ms";
  public static final String SPREAD = "spread, %";
  public static final String OTHER_SPREAD = "spread of the other, %";

  private final String title;
  private final String explanation;

  @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
  private final List<Column> columns;

  /** Such as a comparison with another build, which the page leaves to {@code benchmarks.json}. */
  Question() {
    this("");
  }

  /** Its table shows every figure that a row has. */
  Question(String title) {
    this(title, "");
  }

  Question(String title, String explanation, Column... columns) {
    this.title = title;
    this.explanation = explanation;
    this.columns = List.of(columns);
  }

  /** The name of the rate with this round trip to Kafka. */
  public static String kafkaAt(int millis) {
    return "Kafka " + millis + " ms";
  }

  /** The name of the rate with this round trip to the broker. */
  public static String brokerAt(int millis) {
    return "Broker " + millis + " ms";
  }

  private static Column column(String heading, String field) {
    return new Column(heading, field);
  }

  private static Column[] rateAndCpu() {
    return new Column[] {
      column("Rate", "ratio"), column("CPU a message", CPU_RATIO), column("Spread, %", SPREAD)
    };
  }

  private static Column[] exampleAndInit() {
    return new Column[] {
      column("Body, distance, Kafka's buffers", "condition"),
      column("Example", "referenceValue"),
      column("`init`", "value"),
      column("Against the example", "ratio"),
      column("Spread, %", SPREAD)
    };
  }

  boolean isOnThePage() {
    return !title.isEmpty();
  }

  String title() {
    return title;
  }

  String explanation() {
    return explanation;
  }

  /** Those after the connector's name; none to show every figure. */
  List<Column> columns() {
    return columns;
  }

  /** Its name in {@code benchmarks.json}. */
  String id() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** A heading, and the field of a row in {@code benchmarks.json} that stands below it. */
  record Column(String heading, String field) {}
}
