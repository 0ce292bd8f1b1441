package com.babelqueue.connect.cli.connector;

import com.babelqueue.connect.broker.CheckKey;
import com.babelqueue.connect.broker.kafka.KafkaSettings;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.broker.validation.ClusterCheck;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigValue;

/** Words the result of a worker's {@link ClusterCheck}. Stateless. */
public final class ClusterMismatch {
  private ClusterMismatch() {}

  /**
   * A problem only where the tasks are sure to fail: the sink skips by offset, and its own override
   * names the cluster that it reads. The REST API does not show a worker's {@code
   * consumer.bootstrap.servers}, and other connectors may use two clusters on purpose.
   *
   * @param result a validation's entry for each setting
   */
  public static Optional<Finding> in(List<ConfigValue> result, ConnectorState connector) {
    if (CheckKey.CLUSTER_MISMATCH.answerIn(result).isEmpty()) {
      return Optional.empty();
    }
    boolean skips = connector.view().broker().skipsByOffset(connector.view());
    boolean certain = connector.mayUseAnotherCluster();
    String client = connector.isSource() ? "producer" : "consumer";
    String harm =
        connector.isSource()
            ? "the wrong topics are checked"
            : skips
                ? "the tasks fail rather than skip new records as already sent"
                : "retries and dead letters go there";
    String expected =
        certain ? client + ".override.bootstrap.servers" : "the worker's bootstrap.servers";
    String unless =
        certain
            ? ""
            : ", unless the worker's " + client + ".bootstrap.servers names that other cluster too";
    return Optional.of(
        Finding.problem(
                KafkaSettings.BOOTSTRAP_SERVERS,
                "%s names another Kafka cluster than %s, so %s"
                    .formatted(KafkaSettings.BOOTSTRAP_SERVERS, expected, harm),
                "Set it to " + expected + unless + ".")
            .warningIf(!(skips && certain)));
  }
}
