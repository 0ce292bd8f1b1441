package com.babelqueue.connect.broker.kafka;

import com.babelqueue.connect.broker.kafka.internal.TaskConsumer;
import com.babelqueue.connect.logging.ConnectErrors;
import com.babelqueue.connect.logging.EscapingLogger;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.connect.sink.SinkTaskContext;

/**
 * Makes a sink task read only committed records, unless its connector names an isolation level
 * (SINK-8). Stateless.
 */
public final class CommittedReads {
  /** The setting with which a connector names its isolation level. */
  public static final String OVERRIDE = "consumer.override.isolation.level";

  private static final EscapingLogger LOG = EscapingLogger.of(CommittedReads.class);

  /** When a task refuses to start. In the other cases of doubt it logs a warning. */
  public enum Refusal {
    NEVER,
    /** If the consumer is known to read uncommitted records. */
    IF_UNCOMMITTED,
    /** Applies even if the consumer's level is unknown. */
    UNLESS_VERIFIED
  }

  private CommittedReads() {}

  /**
   * Sets the level of Connect's consumer, and logs one line. Call it in the task's {@code start}.
   *
   * @param task names the task, at the start of a sentence
   * @throws org.apache.kafka.connect.errors.ConnectException as {@code refusal} says
   */
  public static void enforce(
      SinkTaskContext context, Map<String, String> settings, String task, Refusal refusal) {
    if (settings.get(OVERRIDE) != null) {
      return;
    }
    TaskConsumer consumer = new TaskConsumer(context);
    Optional<IsolationLevel> level = consumer.isolationLevel();
    if (level.isPresent()
        && (level.get() == IsolationLevel.READ_COMMITTED || consumer.readCommitted())) {
      LOG.info(
          "{} reads only committed records (isolation.level=read_committed), since {} is not set",
          task,
          OVERRIDE);
      return;
    }
    boolean refuses =
        refusal == Refusal.UNLESS_VERIFIED
            || (refusal == Refusal.IF_UNCOMMITTED && level.isPresent());
    // The worker's setting cannot end a refusal if the task cannot see the level.
    String problem =
        "%s cannot %s the isolation level of this worker's consumer, and could pass on the records of aborted transactions; set %s=read_committed%s"
            .formatted(
                task,
                level.isPresent() ? "change" : "verify",
                OVERRIDE,
                refuses && level.isEmpty()
                    ? ""
                    : ", or consumer.isolation.level=read_committed on the worker");
    if (refuses) {
      throw ConnectErrors.fatal(problem);
    }
    LOG.warn("{}", problem);
  }
}
