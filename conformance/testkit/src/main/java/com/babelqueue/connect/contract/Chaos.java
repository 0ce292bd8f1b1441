package com.babelqueue.connect.contract;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.harness.Administrator;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.TcpProxy;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.harness.TopicReader;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/**
 * Puts numbered messages of mixed sizes, malformed ones among them, through one connector while it
 * breaks what lies around it, then proves from what arrived that none is lost, none too many came
 * twice, and the order held. {@link OrdinaryChaos} runs beside it. What happens follows from a
 * seed; when it happens, also from the machine. One test thread.
 */
final class Chaos implements AutoCloseable {
  /** Name of the connector, its queue and its topic. */
  static final String NAME = "chaos";

  private static final List<String> CONNECTORS = List.of(NAME, OrdinaryChaos.NAME);

  /** The system property that says how long faults strike, in minutes. */
  static final String MINUTES = "chaos.minutes";

  /** Twenty seconds. */
  private static final String SHORT_RUN = "0.33";

  /** From here on a run goes on until each kind of fault has struck three times. */
  private static final double FULL_MINUTES = 3;

  /** How long a connector may get nowhere before it counts as stuck. */
  private static final Duration STUCK = Duration.ofMinutes(3);

  /**
   * For the start and each fault: of each kind of odd message a first line and a sum, and the
   * outage.
   */
  private static final int MOST_WARNINGS = 15;

  /** A small part of one run of large messages. */
  private static final int IN_FLIGHT_BYTES = 1024 * 1024;

  /** How many large messages come before any fault. */
  private static final int FIRST_RUN = 100;

  /** What strikes, each in turn and in an order of the seed's. */
  enum Fault {
    KILL,
    FREEZE,
    CUT,
    REFUSE,
    STALL,
    DELAY,
    PAUSE,
    RESTART,
    KAFKA,
    BROKER,
    THROTTLE
  }

  /** What the guarantees allow, which depends on the direction. */
  interface Limits {
    /** Hears of a fault that strikes now, and returns how many messages it may duplicate. */
    long mayRepeat(Fault fault) throws Exception;

    /** Checks what else is limited; called whenever no message is missing. */
    default void allArrived() throws Exception {}

    /** The numbers of messages that the broker itself has put behind later ones. */
    default List<Integer> displaced() {
      return List.of();
    }
  }

  private final Stage stage;
  private final Optional<Administrator> administrator;
  private final TcpProxy proxy;
  private final int warnedBefore;
  private final boolean ordered;
  private final long seed = Long.getLong("chaos.seed", System.nanoTime() % 1_000_000);
  private final Random random = new Random(seed);
  private final Map<Fault, Integer> struck = new EnumMap<>(Fault.class);
  private final Arrivals arrivals = new Arrivals();
  private final ChaosMessages messages;
  private final OrdinaryTraffic traffic = new OrdinaryTraffic(seed);

  /** Null until the run begins. */
  private OrdinaryChaos ordinary;

  private long repeatedDeadLetters;
  private long mayRepeat;
  private long mayRepeatOrdinary;

  /** Prepares a run whose largest messages have about so many bytes. */
  Chaos(Stage stage, TestBroker broker, boolean ordered, int largest) {
    this.messages = new ChaosMessages(arrivals, random, largest);
    this.stage = stage;
    this.administrator = administrator(broker);
    this.ordered = ordered;
    this.warnedBefore = stage.worker().warnings().size();
    this.proxy = TcpProxy.to(administrator.flatMap(Administrator::front).orElse(broker.address()));
  }

  /** Where the connector reaches its broker. */
  InetSocketAddress address() {
    return proxy.address();
  }

  /** Runs both connectors, first without faults, then with them; deletes them. */
  void run(Map<String, String> settings, Flow flow, Limits limits, OrdinaryChaos ordinary)
      throws Exception {
    this.ordinary = ordinary;
    // It would not wait long enough for a broker of a busy machine.
    settings.put("validate.connection", "false");
    ordinary.settings().put("validate.connection", "false");
    settings.put("max.in.flight.bytes", Integer.toString(IN_FLIGHT_BYTES));
    // A backlog, so that only the connector's flow control holds the large ones back.
    feed(flow, messages.next(FIRST_RUN));
    stage.rest().put(OrdinaryChaos.NAME, ordinary.settings());
    stage.rest().put(NAME, settings);
    try {
      CONNECTORS.forEach(name -> stage.rest().awaitRunning(name, 1, STUCK));
      awaitAll(flow, limits);
      strikeAll(flow, limits);
      awaitAll(flow, limits);
      checkDeadLetters();
      collect(flow.finish());
      limits.allArrived();
      limits.displaced().forEach(arrivals::displaced);
      check();
      ordinary.finish(mayRepeatOrdinary);
    } finally {
      System.out.println("[chaos] " + this);
    }
    CONNECTORS.forEach(stage.rest()::delete);
  }

  /** Strikes for as long as the system property says, or for twenty seconds. */
  private void strikeAll(Flow flow, Limits limits) throws Exception {
    double minutes = Double.parseDouble(System.getProperty(MINUTES, SHORT_RUN));
    long end = System.nanoTime() + (long) (minutes * Duration.ofMinutes(1).toNanos());
    int least = minutes < 1 ? 0 : minutes < FULL_MINUTES ? 1 : 3;
    // Those of the broker itself would reach the tests that share it with a short run.
    List<Fault> faults =
        new ArrayList<>(EnumSet.range(Fault.KILL, minutes < 1 ? Fault.KAFKA : Fault.THROTTLE));
    for (int round = 0; round < least || System.nanoTime() - end < 0; round++) {
      Collections.shuffle(faults, random);
      for (Fault fault : faults) {
        if (round >= least && System.nanoTime() - end >= 0) {
          break;
        }
        // Now it strikes who has recovered, now who still has the last one to get over and may
        // not even reach the broker.
        if (random.nextBoolean()) {
          awaitAll(flow, limits);
        }
        feed(flow, messages.next());
        // Anywhere in the flow: before the first arrives, in the middle, after the last.
        Thread.sleep(random.nextInt(600));
        strike(fault, flow, limits);
      }
    }
  }

  private void feed(Flow flow, List<List<String>> batches) throws Exception {
    for (List<String> batch : batches) {
      flow.feed(batch);
    }
    ordinary.feed(traffic);
  }

  private void strike(Fault fault, Flow flow, Limits limits) throws Exception {
    if (fault == Fault.FREEZE) {
      // These count as uncommitted too: a sink that resumes can send them before it learns that it
      // has lost its partitions.
      stage.worker().freeze();
      feed(flow, messages.next());
    }
    long repeats = limits.mayRepeat(fault);
    long ordinaryRepeats = ordinary.mayRepeat(fault);
    switch (fault) {
      case KILL -> stage.worker().kill();
      case FREEZE -> {
        // It has struck above.
      }
      case CUT -> proxy.cutAfterBytes(random.nextInt(100_000));
      case REFUSE -> {
        proxy.refuse();
        proxy.dropConnections();
      }
      case STALL -> proxy.stall();
      case DELAY -> proxy.delayAnswers(Duration.ofMillis(100 + random.nextInt(900)));
      case PAUSE -> CONNECTORS.forEach(stage.rest()::pause);
      case RESTART -> CONNECTORS.forEach(name -> stage.rest().restart(name, true));
      case KAFKA -> stage.kafka().restart();
      case BROKER, THROTTLE -> {
        if (!strikeBroker(fault, flow)) {
          return;
        }
      }
    }
    mayRepeat += repeats;
    mayRepeatOrdinary += ordinaryRepeats;
    struck.merge(fault, 1, Integer::sum);
    if (fault != Fault.FREEZE) {
      feed(flow, messages.next());
    }
    long healed = System.nanoTime() + Duration.ofMillis(random.nextInt(6_000)).toNanos();
    while (System.nanoTime() - healed < 0) {
      collect(flow.arrived());
    }
    switch (fault) {
      case KILL -> stage.worker().restart();
      case FREEZE -> stage.worker().thaw();
      // A connection that ends unheard keeps its messages from the next one, which gets later ones.
      case STALL -> proxy.unstall();
      case PAUSE -> CONNECTORS.forEach(stage.rest()::resume);
      default -> {
        // The others pass by themselves, or with the next healing of the link.
      }
    }
  }

  /** Messages wait behind the link until it begins, so that it surely meets some. */
  private boolean strikeBroker(Fault fault, Flow flow) throws Exception {

    if (administrator.isEmpty()) {
      return false;
    }
    healLink();
    proxy.stall();
    feed(flow, messages.next());
    if (fault == Fault.BROKER) {
      proxy.unstall();
      return administrator.get().restart(NAME);
    }
    try (AutoCloseable throttling = administrator.get().throttle(NAME).orElse(null)) {
      proxy.unstall();
      Thread.sleep(2_000L + random.nextInt(3_000));
      return throttling != null;
    }
  }

  static Optional<Administrator> administrator(TestBroker broker) {
    try {
      return Optional.of(broker.administrator());
    } catch (UnsupportedOperationException e) {
      return Optional.empty();
    }
  }

  /** Skips the run on a {@link Variant} in its short form, unless a length is asked for. */
  static void assumeWanted(Class<?> contract) {
    if (System.getProperty(MINUTES) == null) {
      Variants.assumeFullForm(contract);
    }
  }

  private void healLink() {
    proxy.accept();
    proxy.delayAnswers(Duration.ZERO);
  }

  /** Heals the link, and waits until no message is missing. */
  private void awaitAll(Flow flow, Limits limits) throws Exception {
    healLink();
    while (arrivals.distinct() < arrivals.sent()) {
      int known = arrivals.distinct();
      Await.until(
          "more than " + known + " messages have arrived, -Dchaos.seed=" + seed,
          STUCK,
          () -> {
            collect(flow.arrived());
            return arrivals.distinct() > known;
          });
    }
    ordinary.awaitAll(STUCK, seed);
    limits.allArrived();
  }

  private void collect(List<byte[]> arrived) {
    for (byte[] body : arrived) {
      int number = Envelopes.number(body);
      // Large bodies are too long to be printed.
      assertThat(Arrays.mismatch(body, messages.body(number).getBytes(UTF_8)))
          .as("first changed byte of message %s, -Dchaos.seed=%d", number, seed)
          .isNegative();
      arrivals.add(number);
    }
  }

  private void checkDeadLetters() {
    try (TopicReader reader = stage.kafka().reader(NAME + ".dlq")) {
      Set<String> dead = new HashSet<>();
      int letters =
          reader
              .readUntil(
                  all -> {
                    all.forEach(letter -> dead.add(new String(letter.value(), UTF_8)));
                    return dead.size() >= messages.odd().size();
                  },
                  STUCK)
              .size();
      assertThat(dead).as("dead letters, %s", this).isEqualTo(messages.odd());
      repeatedDeadLetters += letters - messages.odd().size();
    }
  }

  private void check() {
    arrivals.assertAtLeastOnce(ordered);
    assertThat(arrivals.duplicates() + repeatedDeadLetters)
        .as("duplicates, %s", this)
        .isLessThanOrEqualTo(mayRepeat);
    assertThat(warnings())
        .as("log, %s", this)
        .hasSizeLessThanOrEqualTo(MOST_WARNINGS * (1 + strikes()));
  }

  /** What Kafka's own classes tell of its restarts is not counted. */
  private List<String> warnings() {
    return stage.worker().warnings().stream()
        .skip(warnedBefore)
        .filter(line -> !line.contains(" org.apache.kafka."))
        .toList();
  }

  private int strikes() {
    return struck.values().stream().mapToInt(Integer::intValue).sum();
  }

  /** What a person needs to judge a run and to repeat it. */
  @Override
  public String toString() {
    return String.format(
        Locale.ROOT,
        "-Dchaos.seed=%d: %s; %s; %d duplicates allowed; %s; %d warnings, %s",
        seed,
        arrivals,
        messages,
        mayRepeat,
        ordinary,
        warnings().size(),
        struck);
  }

  @Override
  public void close() {
    proxy.close();
  }
}
