package com.babelqueue.connect.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import com.babelqueue.connect.harness.TaskCounters;
import com.babelqueue.connect.harness.TestBroker;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** How every source keeps to the rules of its queue; a part of {@link SourceContract}. */
abstract class SourceQueueContract extends SourceChaos {
  /** The shortest that a busy machine can renew in time. */
  private static final Duration LOCK = Duration.ofSeconds(6);

  /**
   * Creates a queue whose messages are delivered again when they stay unsettled for so long.
   *
   * @return the settings that the source needs for it; empty where a message stays with its
   *     connection
   */
  protected Optional<Map<String, String>> createLockingQueue(
      TestBroker at, String name, Duration lock) throws Exception {
    return Optional.empty();
  }

  /**
   * Creates a queue from which this source would lose messages, repeat them for ever, or get none.
   */
  protected abstract UnfitQueue createUnfitQueue(TestBroker at, String name) throws Exception;

  @Override
  final Map<String, String> createQueueWithShortLocks(String name) throws Exception {
    Optional<Map<String, String>> locking =
        createLockingQueue(broker, name, Duration.ofSeconds(10));
    return locking.isPresent() ? locking.get() : super.createQueueWithShortLocks(name);
  }

  /** More bytes follow the small messages than any client may hold of its prefetch (SOURCE-14). */
  @Test
  void flowControlCostsAMessageOneDeliveryAtMost() throws Exception {
    int count = 900;
    createOrderedQueue(broker, "mixed");
    kafka.createTopic("mixed", 1, Map.of());
    broker.send("mixed", Envelopes.range(0, 500));
    for (String large : Envelopes.range(500, 700)) {
      broker.send("mixed", List.of(large + " ".repeat(240_000)));
    }
    broker.send("mixed", Envelopes.range(700, count));
    Map<String, String> settings = settings("mixed", broker.address());
    settings.putAll(ordered());
    settings.remove("max.in.flight.messages");
    settings.put("max.in.flight.bytes", "1048576");

    rest().put("mixed", settings);
    read("mixed", count);
    awaitEmpty("mixed");

    List<Integer> numbers = readToEnd("mixed").stream().map(Envelopes::number).toList();
    assertThat(keepsOrder() ? numbers : numbers.stream().sorted().toList())
        .isEqualTo(IntStream.range(0, count).boxed().toList());
    assertThat((Long) TaskCounters.of("mixed").get("HighestDeliveryCount")).isBetween(1L, 2L);
    rest().delete("mixed");
  }

  @Test
  void locksLastWhileKafkaTakesLongerThanThey() throws Exception {
    Optional<Map<String, String>> locking = createLockingQueue(broker, "locked", LOCK);
    assumeFalse(locking.isEmpty(), "nothing runs out");
    kafka.createTopic("locked", 1, Map.of());
    broker.send("locked", Envelopes.range(0, 10));
    Map<String, String> settings = settings("locked", broker.address());
    settings.putAll(locking.get());
    settings.put("producer.override.linger.ms", Long.toString(2 * LOCK.toMillis()));
    settings.put("producer.override.batch.size", "1000000");

    rest().put("locked", settings);
    read("locked", 10);
    awaitEmpty("locked");

    assertThat(TaskCounters.of("locked").get("Received")).isEqualTo(10L);
    rest().delete("locked");
  }

  @Test
  void aQueueThatCannotKeepThePromiseIsRefused() throws Exception {
    UnfitQueue unfit = createUnfitQueue(broker, "unfit");

    unfit.assertRefused(rest(), settings("unfit", broker.address()));
  }
}
