package com.babelqueue.connect.broker.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.kafka.internal.TaskConsumer;
import com.babelqueue.connect.harness.LogCapture;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.runtime.WorkerSinkTaskContext;
import org.junit.jupiter.api.Test;

/** A worker of a later Kafka, whose internal classes have other names or lack a member. */
@SuppressWarnings({"UnusedVariable", "UnusedMethod", "EffectivelyPrivate"})
class WorkerInternalsTest {
  private static final TopicPartition PARTITION = new TopicPartition("orders", 0);

  public enum Reset {
    EARLIEST,
    LATEST
  }

  private record Place(long offset, Optional<Integer> offsetEpoch) {}

  private static class WithoutPositions {
    Reset defaultResetStrategy = Reset.LATEST;
  }

  private static final class RenamedState extends WithoutPositions {
    Set<TopicPartition> assignedPartitions() {
      return Set.of(PARTITION);
    }

    Long partitionEndOffset(TopicPartition partition, IsolationLevel level) {
      return level == IsolationLevel.READ_COMMITTED ? 70L : 90L;
    }

    boolean isPaused(TopicPartition partition) {
      return false;
    }

    boolean hasValidPosition(TopicPartition partition) {
      return true;
    }

    Place position(TopicPartition partition) {
      return new Place(70, Optional.of(1));
    }

    Long partitionLead(TopicPartition partition) {
      return 20L;
    }
  }

  private record Delegate(Object subscriptions, boolean autoCommitEnabled) {}

  private record Client(Delegate delegate) {}

  private record WorkerTask(Map<TopicPartition, OffsetAndMetadata> origOffsets) {}

  private static final class Context extends WorkerSinkTaskContext {
    private final Client consumer;
    private final WorkerTask sinkTask = new WorkerTask(new HashMap<>());

    Context(Object state) {
      super(null, null, null);
      consumer = new Client(new Delegate(state, false));
    }
  }

  @Test
  void aRenamedClassKeepsEveryProtection() {
    RenamedState state = new RenamedState();
    TaskConsumer consumer = new TaskConsumer(new Context(state));

    assertThat(consumer.resetsPastBeginning()).isTrue();
    assertThat(consumer.resetToBeginning()).isTrue();
    assertThat(state.defaultResetStrategy).isEqualTo(Reset.EARLIEST);
    assertThat(consumer.positions(List.of(PARTITION)))
        .containsEntry(PARTITION, new TaskConsumer.Position(70, 50, true));
    assertThat(consumer.openTransactions()).containsEntry(PARTITION, 70L);
    assertThat(warningsWith(state)).isEmpty();
  }

  @Test
  void aMissingMemberIsOneWarningThatSaysWhatNoLongerWorks() {
    assertThat(warningsWith(new WithoutPositions()))
        .singleElement()
        .asString()
        .contains("WARN", "Sink orders-0", "retention deleted", "open transaction")
        .doesNotContain("auto.offset.reset", "auto.commit");
    assertThat(warningsWith(new Object())).singleElement().asString().contains("auto.offset.reset");
  }

  private static List<String> warningsWith(Object state) {
    try (LogCapture log = LogCapture.of("does not know the internals")) {
      WorkerClients.check(new Context(state), Map.of(), "Sink orders-0");
      return log.lines();
    }
  }
}
