package com.babelqueue.connect.broker.rules.dialect;

import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.dialect.PulsarDialect;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.broker.survey.QueueFacts;
import com.babelqueue.connect.config.JsonMappers;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import tools.jackson.core.JacksonException;

/** The rules that concern only Pulsar. */
final class PulsarRules implements DialectRules {
  private static final String READ_COMPACTED = "pulsar.consumer.readCompacted";
  private static final String AUTH_PARAMS = "pulsar.auth.params";
  private static final String UNSUBSCRIBE =
      "pulsar-admin topics unsubscribe -s %1$s persistent://%2$s";

  /** The schema types that accept any message body. */
  private static final Set<String> UNTYPED = Set.of("NONE", "BYTES", "STRING");

  @Override
  public List<Finding> wrongChoices(ConnectorSettings settings) {
    if (!settings.is(READ_COMPACTED, "true")) {
      return List.of();
    }
    return List.of(
        Finding.refusal(
            READ_COMPACTED,
            "Messages that compaction removed are never acknowledged, so the backlog does not fall, and after a restart a key can end on an old value",
            "Remove " + READ_COMPACTED + "."));
  }

  @Override
  public List<SentFile> sentFiles(ConnectorSettings settings) {
    String plugin = settings.text("pulsar.auth.plugin");
    String parameters = settings.text(AUTH_PARAMS);
    String url = "";
    if (plugin.contains("OAuth2")) {
      url = privateKeyOf(parameters);
    } else if (plugin.contains("Token") && parameters.startsWith("file:")) {
      url = parameters;
    }
    return url.isEmpty() ? List.of() : SentFile.atUrl(AUTH_PARAMS, url).stream().toList();
  }

  /** Returns the URL of the client's id and secret; empty if the client would find none either. */
  private static String privateKeyOf(String parameters) {
    try {
      return JsonMappers.plain().readTree(parameters).path("privateKey").asString("");
    } catch (JacksonException e) {
      return "";
    }
  }

  @Override
  public List<Function<QueueFacts, Optional<Finding>>> ofDestinations(ConnectorSettings sink) {
    return List.of(queue -> schema(sink, queue), queue -> mixedBatches(sink, queue));
  }

  private static Optional<Finding> schema(ConnectorSettings sink, QueueFacts queue) {
    String key = PulsarDialect.SINK_SCHEMA_VALIDATION_KEY;
    return queue.schema == null || UNTYPED.contains(queue.schema) || sink.has(key)
        ? Optional.empty()
        : Optional.of(
            Finding.warning(
                key,
                "Topic %s has a schema of type %s, but the sink does not validate bodies against it, so consumers can read wrong values"
                    .formatted(queue.name, queue.schema),
                "To dead-letter bodies that do not match, set %s=true. To send all bodies without this warning, set it to false."
                    .formatted(key)));
  }

  private static Optional<Finding> mixedBatches(ConnectorSettings sink, QueueFacts queue) {
    String key = PulsarDialect.SINK_BATCHING_KEY;
    return queue
        .knownSubscriptions()
        .filter(subscription ->
            "Key_Shared".equals(subscription.type)
                && !sink.is(key, "key", "none")
                && !sink.isUnknown(key))
        .findFirst()
        .map(subscription ->
            Finding.warning(
                key,
                "The subscription %s of %s is Key_Shared, and the sink's batches mix keys, so one key's messages go to several consumers"
                    .formatted(subscription.name, queue.name),
                sink.broker().skipsByOffset(sink)
                    ? "Set " + key + "=none."
                    : "Set " + key + "=key, which keeps the order of each key only."));
  }

  @Override
  public List<String> assumptions(ConnectorSettings sink) {
    if (!(sink.broker() instanceof PulsarDialect) || sink.has(PulsarDialect.SINK_BATCHING_KEY)) {
      return List.of();
    }
    return List.of(
        "Batches mix keys, so Key_Shared consumers would each get some of one key's messages. For such consumers, add --set pulsar.batching="
            + (sink.broker().skipsByOffset(sink)
                ? "none."
                : "key, which keeps only each key's order."));
  }

  @Override
  public List<Consequence> ofAbandoned(ConnectorSettings before, QueueFacts queue) {
    if (!(before.broker() instanceof PulsarDialect pulsar)) {
      return List.of();
    }
    String subscription = pulsar.subscriptionOf(before);
    String topic = pulsar.addressOf(before, queue.name).name();
    return List.of(
        Consequence.ofSubscription(
            subscription,
            queue.name,
            UNSUBSCRIBE,
            subscription,
            (topic.contains("/") ? "" : "public/default/") + topic));
  }
}
