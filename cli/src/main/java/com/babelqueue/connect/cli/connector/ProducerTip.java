package com.babelqueue.connect.cli.connector;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.broker.rules.ProducerSettings;
import com.babelqueue.connect.broker.rules.RequestsInFlight;
import com.babelqueue.connect.cli.console.Secrets;
import com.babelqueue.connect.cli.kafka.KafkaSession;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The {@link ProducerSettings} of a source, as {@code check} and {@code status} print them.
 *
 * @param settings empty unless they are much faster than the source's own
 */
public record ProducerTip(Map<String, String> settings, String remark) {
  private static final String OWN_CLUSTER = ProducerSettings.PREFIX + "bootstrap.servers";

  public static ProducerSettings withoutKafka(ConnectorState source) {
    return ProducerSettings.unknown(
        source.view(),
        "the topics were not checked; give the worker's Kafka as --bootstrap-server");
  }

  public static ProducerSettings ruleFor(ConnectorState source, KafkaSession kafka)
      throws InterruptedException {
    String doubt;
    if (source.mayUseAnotherCluster() && !source.setting(OWN_CLUSTER).equals(kafka.address())) {
      doubt = OWN_CLUSTER + " may be another cluster; give the same address as --bootstrap-server";
    } else {
      try {
        return ProducerSettings.read(source.view(), kafka.admin());
      } catch (BrokerException e) {
        doubt = "the topics were not checked. " + kafka.explain(e).replaceFirst("\\.$", "");
      }
    }
    return ProducerSettings.unknown(source.view(), doubt);
  }

  public static ProducerTip of(ProducerSettings rule) {
    if (rule.areMuchFaster()) {
      return new ProducerTip(rule.overrides(), rule.assumptions());
    }
    return new ProducerTip(
        Map.of(),
        rule.doubt()
            .map(doubt -> "Whether a larger batch is safe is unknown, since " + doubt + ".")
            .orElse("Its topics allow no much larger batch. Add partitions or tasks."));
  }

  /**
   * The advice of {@code check}; empty unless other settings would make the connector much faster.
   *
   * @param kafka null if the topics cannot be looked up
   * @param findings takes what is wrong with the connector's own settings
   */
  public static Optional<ProducerTip> ofFile(
      ConnectorState connector, @Nullable KafkaSession kafka, Consumer<Finding> findings)
      throws InterruptedException {
    if (!connector.isOurs() || !connector.isSource()) {
      return Optional.empty();
    }
    ProducerSettings rule = kafka == null ? withoutKafka(connector) : ruleFor(connector, kafka);
    rule.aboveLimit().ifPresent(findings);
    Optional<String> requests = RequestsInFlight.moreRequests(connector.view());
    if (!rule.areMuchFaster()) {
      return requests.map(remark -> new ProducerTip(Map.of(), remark));
    }
    return Optional.of(
        new ProducerTip(
            rule.overrides(), (rule.assumptions() + " " + requests.orElse("")).strip()));
  }

  /** All that {@code check} tells people of it. */
  public String line(String connector) {
    String which =
        settings.isEmpty()
            ? "other settings"
            : settings.entrySet().stream().map(String::valueOf).collect(Collectors.joining(", "));
    return "tip: With a distant Kafka, %s is faster with %s. For details add --json."
        .formatted(connector, which);
  }

  /** Ready to paste into a JSON file. */
  public List<String> lines() {
    return settings.entrySet().stream()
        .map(one -> "    \"%s\": \"%s\",".formatted(one.getKey(), one.getValue()))
        .toList();
  }

  public ObjectNode json(Secrets secrets) {
    ObjectNode result = JsonNodeFactory.instance.objectNode();
    settings.forEach(result.putObject("settings")::put);
    return result.put("remark", secrets.mask(remark));
  }
}
