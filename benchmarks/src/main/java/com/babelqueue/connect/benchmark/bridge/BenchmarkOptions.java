package com.babelqueue.connect.benchmark.bridge;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** What a run was asked for, by words of the form {@code name=value}. Immutable. */
public final class BenchmarkOptions {
  private static final Map<String, String> DEFAULTS = new LinkedHashMap<>();

  static {
    DEFAULTS.put("parts", "source,sink,queues,tasks,once");
    DEFAULTS.put("distances", "0,2,20");
    DEFAULTS.put("kafka", "0,2,20");
    DEFAULTS.put("buffers", DistantKafka.DEFAULT_BUFFERS + ",-1");
    DEFAULTS.put("queues", "100,1000");
    DEFAULTS.put("busy", "500");
    DEFAULTS.put("rounds", "3");
    DEFAULTS.put("seconds", "5");
    DEFAULTS.put("warmup", "20");
    DEFAULTS.put("steady", "80");
    DEFAULTS.put("messages", "0");
    DEFAULTS.put("partitions", "1");
    DEFAULTS.put("bytes", "330,20000,200000");
    DEFAULTS.put("far", "");
    DEFAULTS.put("connectors", "30,300");
    DEFAULTS.put("kib", "900");
    DEFAULTS.put("heap", "2g");
    DEFAULTS.put("folder", "");
    DEFAULTS.put("bodies", "false");
    DEFAULTS.put("worker", "");
    DEFAULTS.put("set", "");
    DEFAULTS.put("stock", "true");
    DEFAULTS.put("minute", "60");
    DEFAULTS.put("rates", "100,2000");
    DEFAULTS.put("other", "");
    DEFAULTS.put("build", "");
    DEFAULTS.put("flags", "");
    DEFAULTS.put("profiles", "");
    DEFAULTS.put("directions", "source,sink");
    DEFAULTS.put("producers", "");
    DEFAULTS.put("variants", "");
    DEFAULTS.put("converter", "");
    DEFAULTS.put("registry", "");
    DEFAULTS.put("grow", "");
  }

  private static final List<String> CIRCLES = List.of("sizes", "other-sizes");

  /**
   * Brings each JVM sooner to where it would be after an hour. A virtual machine may take seconds
   * for each GiB that is touched for the first time, and between two runs the compiler would forget
   * what it has not got round to. It would also put off what runs once for ten messages, such as a
   * call of the AWS SDK, for minutes, and the longer, the more code a JVM has.
   */
  static final List<String> SOON_WARM =
      List.of(
          "-XX:+AlwaysPreTouch",
          "-XX:TieredCompileTaskTimeout=600000",
          "-XX:CompileThresholdScaling=0.25",
          "-XX:Tier3LoadFeedback=1000",
          "-XX:Tier4LoadFeedback=1000",
          "-XX:-UseDynamicNumberOfCompilerThreads");

  /** Asks for the whole page, in place of names; as a part, for one broker's rows of it. */
  public static final String PAGE = "page";

  /** What Kafka's connect-distributed.sh starts a worker with. */
  private static final List<String> STOCK_JVM =
      List.of(
          "-Xms256m",
          "-XX:+UseG1GC",
          "-XX:MaxGCPauseMillis=20",
          "-XX:InitiatingHeapOccupancyPercent=35",
          "-XX:+ExplicitGCInvokesConcurrent",
          "-XX:MaxInlineLevel=15");

  private final Map<String, String> given = new LinkedHashMap<>();

  /**
   * Reads them.
   *
   * @throws IllegalArgumentException for a name that there is not
   */
  BenchmarkOptions(List<String> words) {
    for (String word : words) {
      int equals = word.indexOf('=');
      String name = equals < 0 ? word : word.substring(0, equals);
      if (equals < 0 || !DEFAULTS.containsKey(name)) {
        throw new IllegalArgumentException(
            "no such option: " + word + "; there are " + String.join("=, ", DEFAULTS.keySet()));
      }
      given.put(name, word.substring(equals + 1));
    }
  }

  /**
   * With {@code parts=page}, what the page has of this broker. The first table is measured late,
   * when the worker is warmest.
   */
  BenchmarkOptions of(String broker) {
    if (!text("parts").equals(PAGE)) {
      return this;
    }
    BenchmarkOptions page =
        new BenchmarkOptions(
            switch (broker) {
              // Its SDK takes longest to compile, and each run begins with many TLS handshakes.
              case "sqs" -> List.of("parts=distance,plan", "warmup=30", "seconds=2");
              // What depends on Kafka or Connect alone is measured on one broker.
              case "rabbitmq" -> List.of("parts=distance,kafka,plan,sizing");
              case "redis" -> List.of("parts=distance,plan,once-rates");
              default -> List.of("parts=distance,plan");
            });
    String parts = page.text("parts");
    page.given.putIfAbsent("seconds", "1");
    page.given.put("rounds", "2");
    page.given.put("minute", "40");
    page.given.putAll(given);
    page.given.put("parts", parts);
    return page;
  }

  private String text(String name) {
    return given.getOrDefault(name, DEFAULTS.get(name));
  }

  private int number(String name) {
    return Integer.parseInt(text(name));
  }

  private List<Integer> numbers(String name) {
    return Arrays.stream(text(name).split(",", -1)).map(Integer::valueOf).toList();
  }

  /**
   * Which parts to measure. A worker's first minute comes before all others, and its steady state
   * after them. Sizing is last, since it leaves its connectors running.
   */
  List<String> parts() {
    List<String> parts = new ArrayList<>(List.of(text("parts").split(",", -1)));
    if (parts.remove("first-minute")) {
      parts.add(0, "first-minute");
      parts.add("steady-state");
    }
    if (parts.remove("sizing")) {
      parts.add("sizing");
    }
    return parts;
  }

  /** Whether the benchmark of growth measures this dimension, such as {@code partitions}. */
  boolean grows(String dimension) {
    return text("grow").isEmpty() || List.of(text("grow").split(",", -1)).contains(dimension);
  }

  /** The sizes of bodies to compare. */
  List<Integer> bytes() {
    return numbers("bytes");
  }

  /** Those of them that also circle at a distance. */
  List<Integer> farBytes() {
    return text("far").isEmpty() ? bytes() : numbers("far");
  }

  /** The same for a part that has defaults of its own. */
  List<Integer> bytesOr(Integer... defaults) {
    return given.containsKey("bytes") ? bytes() : List.of(defaults);
  }

  /** Round trips to Kafka, in milliseconds; the shortest first. */
  List<Integer> kafkaDistances() {
    return numbers("kafka").stream().sorted().toList();
  }

  /** Those of them at which {@code init}'s settings are tried; by default only the longest. */
  List<Integer> tunedDistances() {
    return given.containsKey("kafka") ? kafkaDistances() : List.of(kafkaDistances().getLast());
  }

  /** The sizes of the socket buffers of Kafka's broker to compare. */
  List<String> buffers() {
    return List.of(text("buffers").split(",", -1));
  }

  /** The round trips to Kafka for which the parts need a long link. */
  List<Integer> kafkaDelays() {
    return delaysOf(kafkaDistances(), "kafka", "producer", "distance");
  }

  /** The same for Kafka and the broker together. */
  List<Integer> delays() {
    List<Integer> ofBroker =
        delaysOf(distances(), "source", "sink", "queues", "other", "other-sizes", "distance");
    return Stream.of(kafkaDelays(), ofBroker, delaysOf(circleDistances(true), "sizes"))
        .flatMap(List::stream)
        .distinct()
        .sorted()
        .toList();
  }

  private List<Integer> delaysOf(List<Integer> distances, String... parts) {
    return Stream.of(parts).anyMatch(parts()::contains)
        ? distances.stream().filter(millis -> millis > 0).toList()
        : List.of();
  }

  /** How many connectors share a worker; the fewest first. */
  List<Integer> connectors() {
    return numbers("connectors").stream().sorted().toList();
  }

  /** How long a worker counts as new, in seconds. */
  int minute() {
    return number("minute");
  }

  /** Round trips to the broker, in milliseconds; the shortest first. */
  List<Integer> distances() {
    return numbers("distances").stream().sorted().toList();
  }

  /** The same for circles. The page's need no root unless a distance is asked for. */
  List<Integer> circleDistances(boolean forThePage) {
    return forThePage && !given.containsKey("distances") ? List.of(0) : distances();
  }

  /** Whether a part lets a backlog circle. */
  boolean hasCircles() {
    return parts().stream().anyMatch(CIRCLES::contains);
  }

  boolean hasOnlyCircles() {
    return CIRCLES.containsAll(parts());
  }

  /** How long a round of a circle lasts. It needs no start, so it can be short. */
  int circleSeconds() {
    return given.containsKey("seconds") ? seconds() : 2;
  }

  /** The most seconds that a new worker's circle gets to become steady. */
  int longestWarmUp() {
    return given.containsKey("warmup") && !given.containsKey("steady")
        ? warmUp()
        : number("steady");
  }

  /** Sets of JVM flags to compare with the stock ones: commas within a set, a slash between two. */
  List<List<String>> flags() {
    return Arrays.stream(text("flags").split("/(?=-)", -1))
        .filter(set -> !set.isEmpty())
        .map(set -> List.of(set.split(",", -1)))
        .toList();
  }

  /** The folder for flight recordings of a circle's measured rounds, if one was named. */
  Optional<Path> profiles() {
    return text("profiles").isEmpty()
        ? Optional.empty()
        : Optional.of(Path.of(text("profiles")).toAbsolutePath());
  }

  /** How many queues a source reads at a time, one of them busy. */
  List<Integer> queues() {
    return numbers("queues");
  }

  /** How many it reads that are all busy. */
  int busy() {
    return number("busy");
  }

  /** How many runs a median is taken of. */
  int rounds() {
    return number("rounds");
  }

  /** How long one run lasts. */
  int seconds() {
    return number("seconds");
  }

  /** How long each side runs before it is measured for the first time, in seconds. */
  int warmUp() {
    return number("warmup");
  }

  /** How many messages one run moves; 0 leaves it to {@link #seconds}. */
  int messages() {
    return number("messages");
  }

  /**
   * How many partitions the topic has that a sink reads, or in the part distance a source writes.
   */
  int partitions() {
    return number("partitions");
  }

  /** The size of large messages. */
  int kib() {
    return number("kib");
  }

  /** The heap of the worker and of the bare loops, as {@code -Xmx} takes it. */
  String heap() {
    return text("heap");
  }

  /** Whether JVMs have Kafka's own flags, and connectors the settings of their examples. */
  boolean isStock() {
    return Boolean.parseBoolean(text("stock"));
  }

  /** Which connectors the parts measure that have both directions. */
  List<String> directions() {
    return List.of(text("directions").split(",", -1));
  }

  /**
   * Producer settings that {@link FanOutBenchmark} and {@link DistantKafkaBenchmark} try beside the
   * example's: commas between the attempts, and {@code +} between the {@code key:value} of one.
   */
  List<Map<String, String>> producers() {
    return attempts("producers");
  }

  /** Connector settings that {@link DistanceBenchmark} also tries, in the same form. */
  List<Map<String, String>> variants() {
    return attempts("variants");
  }

  private List<Map<String, String>> attempts(String option) {
    return Arrays.stream(text(option).split(",", -1))
        .map(attempt -> pairs(option, attempt.split("\\+", -1)))
        .filter(settings -> !settings.isEmpty())
        .toList();
  }

  /** Messages a second at which latency is measured. */
  List<Integer> rates() {
    return numbers("rates");
  }

  /** The built checkout whose plugin jars are measured. */
  Path build() {
    return Path.of(text("build").isEmpty() ? System.getProperty("babelqueue.root") : text("build"));
  }

  /** A built checkout whose plugin jars are the reference. */
  Path other() {
    if (text("other").isEmpty()) {
      throw new IllegalArgumentException("This part needs other=FOLDER, a checkout that is built");
    }
    return Path.of(text("other"));
  }

  boolean hasOther() {
    return !text("other").isEmpty();
  }

  /** The folder with the jars of an Avro converter, if one was named. */
  Optional<Path> converter() {
    return text("converter").isEmpty() ? Optional.empty() : Optional.of(Path.of(text("converter")));
  }

  /** The URL of the schema registry for that converter. */
  String registry() {
    if (text("registry").isEmpty() || converter().isEmpty()) {
      throw new IllegalArgumentException("This part needs converter=FOLDER and registry=URL");
    }
    return text("registry");
  }

  /** The options of their JVMs. */
  List<String> jvmOptions() {
    if (isStock()) {
      return Stream.concat(Stream.of("-Xmx" + heap()), STOCK_JVM.stream()).toList();
    }
    List<String> options = new ArrayList<>(List.of("-Xmx" + heap(), "-Xms" + heap()));
    options.addAll(SOON_WARM);
    return options;
  }

  /** Where brokers and Kafka keep their data; empty for the machine's temporary folder. */
  String folder() {
    return text("folder");
  }

  /**
   * Whether the bare loops write bodies alone, and not what goes with them when the connector
   * writes them.
   */
  boolean bodiesOnly() {
    return Boolean.parseBoolean(text("bodies"));
  }

  /**
   * Further options of the worker's JVM, with commas between them, for a profile; with them the
   * figures are not to be compared.
   */
  List<String> workerOptions() {
    return text("worker").isEmpty() ? List.of() : List.of(text("worker").split(",", -1));
  }

  /** What the connectors get beside their defaults: {@code key:value}, with commas between them. */
  Map<String, String> connectorSettings() {
    return pairs("set", text("set").split(",", -1));
  }

  private static Map<String, String> pairs(String option, String[] pairs) {
    Map<String, String> settings = new LinkedHashMap<>();
    for (String pair : pairs) {
      String[] parts = pair.split(":", 2);
      if (parts.length == 2) {
        settings.put(parts[0], parts[1]);
      } else if (!pair.isEmpty()) {
        throw new IllegalArgumentException(option + "= takes key:value, not " + pair);
      }
    }
    return settings;
  }

  /** What was asked for, with the broker's name before it. */
  List<String> words(String broker) {
    List<String> words = new ArrayList<>(List.of(broker));
    given.forEach((name, value) -> words.add(name + "=" + value));
    return words;
  }

  /**
   * The name under which the results are kept: runs with another build, heap, topic or settings, or
   * against loops that do less, are ones of their own.
   */
  String run(String broker) {
    return broker
        + (text("build").isEmpty() ? "" : "-build")
        + (isStock() ? "" : "-hurried")
        + (text("heap").equals(DEFAULTS.get("heap")) ? "" : "-" + heap())
        + (partitions() == 1 ? "" : "-" + partitions() + "-partitions")
        + (connectorSettings().isEmpty() ? "" : "-tuned")
        + (bodiesOnly() ? "-bodies" : "");
  }
}
