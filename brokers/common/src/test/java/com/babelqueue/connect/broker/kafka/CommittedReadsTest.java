package com.babelqueue.connect.broker.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.kafka.CommittedReads.Refusal;
import com.babelqueue.connect.harness.LogCapture;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.connect.runtime.WorkerSinkTaskContext;
import org.apache.kafka.connect.sink.SinkTaskContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Workers whose consumers have other internals than the known ones. */
class CommittedReadsTest {
  private static final String OVERRIDE = "set consumer.override.isolation.level=read_committed";
  private static final String WORKER = "consumer.isolation.level=read_committed on the worker";

  private record UnknownDelegate(IsolationLevel isolationLevel) {}

  private record UnknownConsumer(Object delegate) {}

  private static final class Context extends WorkerSinkTaskContext {
    @SuppressWarnings("unused") // Read by reflection.
    private final UnknownConsumer consumer;

    Context(Object delegate) {
      super(null, null, null);
      consumer = new UnknownConsumer(delegate);
    }
  }

  private final SinkTaskContext hidden = new Context("no level");
  private final SinkTaskContext unchangeable =
      new Context(new UnknownDelegate(IsolationLevel.READ_UNCOMMITTED));

  @ParameterizedTest
  @EnumSource(names = {"IF_UNCOMMITTED", "UNLESS_VERIFIED"})
  void failsIfAWrongLevelCannotBeChanged(Refusal refusal) {
    assertThatThrownBy(() -> logOf(unchangeable, Map.of(), refusal))
        .hasMessageContainingAll("cannot change", OVERRIDE, WORKER);
  }

  @Test
  void onlyWarnsIfTheTaskMustKeepRunning() {
    assertThat(logOf(unchangeable, Map.of(), Refusal.NEVER))
        .singleElement()
        .asString()
        .contains("WARN", "cannot change", OVERRIDE, WORKER);
  }

  @Test
  void warnsOfAHiddenLevelUnlessTheTaskGivesAGuarantee() {
    assertThat(logOf(hidden, Map.of(), Refusal.IF_UNCOMMITTED))
        .singleElement()
        .asString()
        .contains("WARN", "cannot verify", OVERRIDE, WORKER);
    assertThatThrownBy(() -> logOf(hidden, Map.of(), Refusal.UNLESS_VERIFIED))
        .hasMessageEndingWith(OVERRIDE);
  }

  @Test
  void acceptsTheLevelOfTheWorkerWithoutChangingIt() {
    SinkTaskContext committed = new Context(new UnknownDelegate(IsolationLevel.READ_COMMITTED));

    assertThat(logOf(committed, Map.of(), Refusal.UNLESS_VERIFIED))
        .noneMatch(line -> line.contains("WARN"));
  }

  @Test
  void leavesALevelThatTheConnectorNames() {
    Map<String, String> settings = Map.of(CommittedReads.OVERRIDE, "read_uncommitted");

    assertThat(logOf(unchangeable, settings, Refusal.IF_UNCOMMITTED)).isEmpty();
  }

  private static List<String> logOf(
      SinkTaskContext context, Map<String, String> settings, Refusal refusal) {
    try (LogCapture log = LogCapture.of("Task isolated-0")) {
      CommittedReads.enforce(context, settings, "Task isolated-0", refusal);
      return log.lines();
    }
  }
}
