package com.babelqueue.connect.source.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;

/** A busy queue, {@code q}, hides no silent neighbour, and suffers from no idle one (SOURCE-13). */
class SilentQueuesTest {
  private final EngineWalk walk = EngineWalk.over("scripted.queues", "q,other");

  @Test
  void aQueueWithMessagesThatDeliversNoneGetsANewConnectionLessAndLessOften() throws Exception {
    walk.metrics.depths(Map.of("q", 100L, "other", 20L));
    flowFor(6);
    assertThat(walk.broker.opens).isEqualTo(2);

    flowFor(8);
    assertThat(walk.broker.opens).isEqualTo(2);
    flowFor(2);
    assertThat(walk.broker.opens).isEqualTo(3);
    assertThat(walk.metrics.getConnectionsLost()).isZero();
  }

  @Test
  void theNewConnectionWaitsForKafka() throws Exception {
    walk.metrics.depths(Map.of("other", 20L));
    flowFor(4);
    pass(55);
    walk.broker.sendMany(1);
    List<SourceRecord> inFlight = walk.poll();
    pass(15);
    assertThat(walk.broker.opens).isOne();

    walk.acknowledge(inFlight);

    assertThat(walk.poll()).as("duplicates").isEmpty();
    assertThat(walk.broker.opens).isEqualTo(2);
  }

  @Test
  void anEmptyQueueCostsItsNeighbourNoConnection() throws Exception {
    walk.metrics.depths(Map.of("q", 100L, "other", 0L));
    flowFor(12);

    assertThat(walk.broker.opens).isOne();
  }

  @Test
  void whereDeferredMessagesCountOnlyAGrowingQueueIsSilent() throws Exception {
    walk.metrics.measuring(2, true);
    walk.metrics.depths(Map.of("q", 100L, "other", 1L));
    flowFor(6);
    assertThat(walk.broker.opens).isOne();

    walk.metrics.depths(Map.of("q", 100L, "other", 2L));
    flowFor(6);
    assertThat(walk.broker.opens).isEqualTo(2);
  }

  private void flowFor(int minutes) throws Exception {
    for (int i = 0; i < minutes; i++) {
      walk.broker.sendMany(1);
      walk.acknowledge(walk.poll());
      pass(60);
    }
  }

  private void pass(int seconds) throws Exception {
    walk.handoff.pollBegins();
    walk.pass(Duration.ofSeconds(seconds), Duration.ofSeconds(1));
  }
}
