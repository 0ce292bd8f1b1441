package com.babelqueue.connect.contract;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.harness.DeliveryCountHeader;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.harness.TopicReader;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The scenario of {@link SourceContract} that runs a source under {@link Chaos}. */
final class SourceChaos {

  /** A task that stops in good order settles or releases all it has. */
  private static final Set<Chaos.Fault> WITHOUT_DUPLICATES =
      Set.of(Chaos.Fault.PAUSE, Chaos.Fault.RESTART);

  /** Below the 256 KiB that the smallest of the brokers takes. */
  private static final int LARGEST = 240_000;

  /** The first, and the one that flow control may cost a message in its life. */
  private static final int DELIVERIES_WITHOUT_FAULTS = 2;

  /** A fault may end a task's connection and then, by a rebalance, the task. */
  private static final int DELIVERIES_PER_FAULT = 2;

  private final SourceContract contract;
  private final TestBroker broker;

  SourceChaos(SourceContract contract) {
    this.contract = contract;
    this.broker = contract.broker;
  }

  void nothingIsLostInChaos() throws Exception {
    Chaos.assumeWanted(contract.getClass());
    Stage stage = contract.stage();
    for (String name : List.of(Chaos.NAME, OrdinaryChaos.NAME)) {
      contract.createOrderedQueue(broker, name);
      stage.createTopic(name);
    }
    try (Chaos chaos = new Chaos(stage, broker, contract.keepsOrder(), LARGEST);
        TopicReader reader = stage.kafka().reader(Chaos.NAME);
        TopicReader ordinary = stage.kafka().reader(OrdinaryChaos.NAME)) {
      Map<String, String> settings = settings(Chaos.NAME, chaos);
      settings.putAll(DeliveryCountHeader.settings(Chaos.NAME));
      chaos.run(
          settings,
          new QueueToTopic(stage, broker, Chaos.NAME, reader),
          new Limits(reader),
          new OrdinaryChaos(
              broker,
              settings(OrdinaryChaos.NAME, chaos),
              new QueueToTopic(stage, broker, OrdinaryChaos.NAME, ordinary),
              () -> isOrdered(ordinary),
              this::repeatedBy));
    }
  }

  private Map<String, String> settings(String name, Chaos chaos) {
    Map<String, String> settings = contract.settings(name, chaos.address());
    settings.putAll(contract.ordered());
    settings.put("reconnect.backoff.max.ms", "1000");
    // Records are in flight for long enough that a kill finds some that Kafka does not have yet.
    settings.put("producer.override.linger.ms", "300");
    settings.put("producer.override.batch.size", "1000000");
    return settings;
  }

  /** Without numbers nobody can tell where a displaced message belongs. */
  private boolean isOrdered(TopicReader reader) {
    return contract.keepsOrder()
        && reader.readUntil(all -> true, Duration.ZERO).stream()
            .noneMatch(contract::mayBeDisplaced);
  }

  private long repeatedBy(Chaos.Fault fault) {
    return WITHOUT_DUPLICATES.contains(fault) ? 0 : contract.repeatedByALoss();
  }

  private final class Limits implements Chaos.Limits {
    private final TopicReader reader;

    /** The faults that a message which is still in its queue may have met. */
    private int faults;

    private int mostFaults;

    private Limits(TopicReader reader) {
      this.reader = reader;
    }

    @Override
    public long mayRepeat(Chaos.Fault fault) {
      mostFaults = Math.max(mostFaults, ++faults);
      return repeatedBy(fault);
    }

    @Override
    public List<Integer> displaced() {
      return reader.readUntil(all -> true, Duration.ZERO).stream()
          .filter(contract::mayBeDisplaced)
          .map(Envelopes::number)
          .toList();
    }

    @Override
    public void allArrived() throws Exception {
      int highest =
          reader.readUntil(all -> true, Duration.ZERO).stream()
              .mapToInt(DeliveryCountHeader::of)
              .max()
              .orElseThrow();
      System.out.println("[chaos] highest delivery count " + highest + " after " + mostFaults);
      assertThat(highest)
          .as("highest delivery count; no message has met more than %d faults", mostFaults)
          .isBetween(1, DELIVERIES_WITHOUT_FAULTS + DELIVERIES_PER_FAULT * mostFaults);
      if (faults > 1 && broker.unsettled(Chaos.NAME) == 0) {
        // A cut waits for its bytes, so the last fault may still be to come.
        faults = 1;
      }
    }
  }
}
