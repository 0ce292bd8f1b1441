package com.babelqueue.connect.sink;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.kafka.KafkaAdmin;
import com.babelqueue.connect.broker.kafka.KafkaSettings;
import com.babelqueue.connect.broker.kafka.internal.TaskConsumer;
import com.babelqueue.connect.broker.settings.TaskSettings;
import com.babelqueue.connect.logging.ConnectErrors;
import com.babelqueue.connect.logging.EscapingLogger;
import org.apache.kafka.connect.sink.SinkTaskContext;

/**
 * Fails the task if {@code kafka.bootstrap.servers} is not the Kafka cluster that the sink
 * consumes. Otherwise deduplication would combine one cluster's topic ids with another's offsets,
 * and mistake new records for duplicates (SINK-7). Owned by the task thread.
 */
final class ClusterGuard {
  private static final EscapingLogger LOG = EscapingLogger.of(ClusterGuard.class);

  private final SinkConfig config;
  private final SinkTaskContext context;
  private boolean due;

  ClusterGuard(SinkConfig config, SinkTaskContext context) {
    this.config = config;
    this.context = context;
    this.due = config.deduplicatesByOffset();
  }

  /**
   * Compares the ids of the consumed cluster and of {@code kafka.bootstrap.servers}, once, before
   * the first send. Fails the task only if both ids are known and differ.
   *
   * @throws BrokerException if Kafka is unavailable or authentication fails; the sender's lookup of
   *     topic ids would then fail too
   */
  void check() throws BrokerException {
    if (!due) {
      return;
    }
    String consumed = new TaskConsumer(context).clusterId().orElse("");
    String named = consumed.isEmpty() ? "" : namedCluster();
    if (named.isEmpty()) {
      LOG.warn(
          "Cannot verify that {} is the cluster that this sink reads. Make sure that both are the same cluster, or new records can be skipped as already sent",
          KafkaSettings.BOOTSTRAP_SERVERS);
    } else if (!named.equals(consumed)) {
      throw ConnectErrors.fatal(
          "%s names Kafka cluster %s, but this sink reads cluster %s, so it could skip new records as already sent. Set %1$s to the brokers that the sink reads"
              .formatted(KafkaSettings.BOOTSTRAP_SERVERS, named, consumed));
    }
    due = false;
  }

  private String namedCluster() throws BrokerException {
    String client = TaskSettings.name(config) + "-cluster";
    try (KafkaAdmin kafka = KafkaAdmin.forTask(config.kafka(), client, System::nanoTime)) {
      return kafka.clusterId();
    } catch (InterruptedException e) {
      throw BrokerException.interrupted("describing the cluster", e);
    }
  }
}
