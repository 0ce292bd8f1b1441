package com.babelqueue.connect.cli.connector;

import com.babelqueue.connect.broker.kafka.KafkaSettings;
import com.babelqueue.connect.broker.validation.ClusterCheck;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;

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
  public static Optional<Problem> in(JsonNode result, ConnectorState connector) {
    if (result
        .valueStream()
        .noneMatch(entry -> entry.at("/value/name").asText().equals(ClusterCheck.MISMATCH_KEY))) {
      return Optional.empty();
    }
    boolean skips = skipsByOffset(connector);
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
        new Problem(
            connector.name(),
            KafkaSettings.BOOTSTRAP_SERVERS,
            "%s names another Kafka cluster than %s, so %s"
                .formatted(KafkaSettings.BOOTSTRAP_SERVERS, expected, harm),
            "Set it to " + expected + unless + ".",
            !(skips && certain)));
  }

  private static boolean skipsByOffset(ConnectorState connector) {
    String type = connector.setting(ConnectorFile.CLASS);
    String guarantee = connector.setting("delivery.guarantee");
    return (type.matches(".*(Redis|Pulsar)Sink.*") && guarantee.matches("(?i)exactly.once"))
        || (type.contains("ArtemisSink") && guarantee.matches("(?i)effectively.once"));
  }
}
