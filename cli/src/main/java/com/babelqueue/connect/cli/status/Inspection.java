package com.babelqueue.connect.cli.status;

import com.babelqueue.connect.cli.connector.ConnectorState;
import com.babelqueue.connect.cli.connector.ValidationFindings;
import com.babelqueue.connect.cli.console.Context;
import com.babelqueue.connect.cli.kafka.KafkaSession;
import com.babelqueue.connect.cli.worker.Worker;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Asks the worker and Kafka for the state of connectors, once or repeatedly. For one thread. */
public final class Inspection implements AutoCloseable {
  private final Context context;
  private final Worker worker;
  private final String cluster;
  private final @Nullable KafkaSession kafka;
  private final Validations validations;
  private final Duration timeout;
  private boolean notedOtherRelease;

  /**
   * Creates an inspection that owns the connections.
   *
   * @param kafka closed with this object; null to skip Kafka
   * @param reuse how long the result of a validation is reused
   */
  Inspection(
      Context context,
      Worker worker,
      String cluster,
      @Nullable KafkaSession kafka,
      Duration timeout,
      Duration reuse) {
    this.context = context;
    this.worker = worker;
    this.cluster = cluster;
    this.kafka = kafka;
    this.timeout = timeout;
    this.validations = new Validations(worker, cluster, timeout, reuse, context.clock());
  }

  public Worker worker() {
    return worker;
  }

  public String cluster() {
    return cluster;
  }

  public @Nullable KafkaSession kafka() {
    return kafka;
  }

  /** Says that a plugin is of another release, unless that was said before. */
  public void noteOtherRelease() {
    if (!notedOtherRelease) {
      notedOtherRelease = true;
      context.terminal().note(ValidationFindings.OTHER_RELEASE);
    }
  }

  /** Adds Kafka's offsets, the validations and the tasks' reports to a status, and returns it. */
  BridgeStatus complete(BridgeStatus status) throws InterruptedException {
    List<ConnectorState> connectors = status.connectors();
    connectors.forEach(connector -> context.terminal().secrets().addSettings(connector.config()));
    CompletableFuture<Boolean> stuck = worker.failsHealthCheck();
    // The worker connects to the brokers while this thread queries Kafka.
    List<ConnectorState> asked = connectors.stream().filter(Inspection::needsValidation).toList();
    validations.start(asked);
    // Paused and failed tasks are queried too, since they may have counted lost messages.
    List<ConnectorState> reporting =
        connectors.stream()
            .filter(connector -> connector.isBridge() && !connector.tasks().isEmpty())
            .toList();
    try (TaskReports reports = new TaskReports(worker, reporting, timeout)) {
      if (kafka != null) {
        status.addKafka(worker, cluster, kafka, context.clock());
      }
      if (stuck.join()) {
        status.addStuckWorker();
      }
      for (ConnectorState connector : connectors) {
        // While Kafka is down, a validation may time out and blame a healthy broker.
        boolean validated = needsValidation(connector) && !status.isKafkaDown();
        TaskReports.Responses tasks = reports.of(connector);
        status.judge(
            connector, validated ? validations.of(connector) : Validations.Result.NOTHING, tasks);
        status.judgeProducer(connector, kafka);
      }
    }
    return status;
  }

  /**
   * Whether to validate a connector. A paused source is validated to learn its lag, since its
   * queues keep filling and expiring.
   */
  private static boolean needsValidation(ConnectorState connector) {
    return connector.isOurs()
        && (connector.isActive() || (connector.isSource() && connector.isPaused()));
  }

  @Override
  public void close() {
    validations.close();
    if (kafka != null) {
      kafka.close();
    }
  }
}
