package com.babelqueue.connect.broker.kafka;

import com.babelqueue.connect.broker.kafka.internal.DeadLetterProducer;
import com.babelqueue.connect.broker.kafka.internal.TaskConsumer;
import com.babelqueue.connect.logging.ConnectErrors;
import com.babelqueue.connect.logging.EscapingLogger;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.connect.sink.SinkTaskContext;

/**
 * Refuses the worker's settings with which Connect's Kafka clients would lose a sink task's records
 * (SINK-1, CONNECT-34). Stateless.
 */
public final class WorkerClients {
  private static final EscapingLogger LOG = EscapingLogger.of(WorkerClients.class);

  private WorkerClients() {}

  /**
   * Fails the task if its clients are known to have such settings. Call it in the task's {@code
   * start}: the consumer has no position then, so it commits nothing when Connect closes it. Logs
   * one warning if the worker lacks an internal on which a protection relies.
   *
   * @param task names the task, at the start of a sentence
   * @throws org.apache.kafka.connect.errors.ConnectException that names each needed override
   */
  public static void check(SinkTaskContext context, Map<String, String> settings, String task) {
    TaskConsumer consumer = new TaskConsumer(context);
    Optional<String> acks = DeadLetterProducer.acks(context);
    List<String> lost = consumer.lostAbilities();
    if (acks.isEmpty()
        && !settings.getOrDefault("errors.deadletterqueue.topic.name", "").isBlank()) {
      lost.add("refuse a worker's producer.acks=0, which loses dead letters");
    }
    if (!lost.isEmpty()) {
      LOG.warn(
          "{} does not know the internals of this worker's Kafka, so it cannot {}. Remove such"
              + " settings from the worker, and upgrade the plugin; see docs/support.md",
          task,
          String.join("; or ", lost));
    }
    List<String> problems = new ArrayList<>();
    if (consumer.commitsAutomatically()) {
      problems.add(
          "The worker's consumer would commit the offsets of records that are not delivered yet. Set"
              + " consumer.override.enable.auto.commit=false on this connector, or remove"
              + " consumer.enable.auto.commit=true from the worker");
    }
    if (acks.equals(Optional.of("0"))) {
      problems.add(
          "The worker's producer would not wait for Kafka to acknowledge a dead letter. Set"
              + " producer.override.acks=all on this connector, or remove producer.acks=0 from the"
              + " worker");
    }
    if (!problems.isEmpty()) {
      throw ConnectErrors.fatal(task + " cannot start. " + String.join(". ", problems));
    }
  }
}
