package com.babelqueue.connect.broker.pulsar;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.definition.ConnectionKeys;
import com.babelqueue.connect.broker.pulsar.internal.SchemaRegistry;
import com.babelqueue.connect.broker.pulsar.internal.SourceClient;
import com.babelqueue.connect.broker.survey.QueueFacts;
import com.babelqueue.connect.broker.survey.QueueFacts.State;
import com.babelqueue.connect.broker.survey.QueueSurvey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.pulsar.client.api.PulsarClient;
import org.jspecify.annotations.Nullable;

/** Describes Pulsar topics for the {@link QueueSurvey} of a source or sink. Not thread-safe. */
public final class PulsarSurvey implements AutoCloseable {
  private static final String SUBSCRIPTIONS =
      "subscriptions and consumers (needs " + TopicStats.ADMIN_URL.key();

  private final PulsarClients clients;
  private final QueueSurvey survey;
  private final Duration limit;
  private final @Nullable TopicStats stats;
  private final PulsarClient client;

  public PulsarSurvey(AbstractConfig config, PulsarClients clients, QueueSurvey survey)
      throws BrokerException {
    this.clients = clients;
    this.survey = survey;
    this.limit = ConnectionKeys.validateTimeout(config);
    String url = TopicStats.ADMIN_URL.of(config);
    this.stats = url.isBlank() ? null : new TopicStats(clients.settings(), url);
    this.client = clients.open();
  }

  /** The full names of a namespace's topics, without partition suffixes. */
  public List<String> topicsOf(String namespace) throws BrokerException {
    return clients.await(SourceClient.topicsOf(client, namespace), limit, "listing topics");
  }

  /**
   * Adds the topics to the survey, and suggests similar names for the missing ones.
   *
   * @param creates whether the connector creates a missing topic
   * @param subscribe adds the connector's subscription to a topic whose subscriptions are known
   */
  public void describe(List<String> names, boolean creates, Consumer<QueueFacts> subscribe) {
    Map<String, String> spellings = new HashMap<>();
    for (String name : names) {
      PulsarTopic topic = new PulsarTopic(name.strip());
      spellings.put(
          topic.namespace(), topic.name().substring(0, topic.name().lastIndexOf('/') + 1));
      QueueFacts facts = new QueueFacts(name, null);
      facts.kind = QueueFacts.TOPIC;
      survey.attempt(
          "whether a topic exists",
          () ->
              facts.state = exists(topic) ? State.EXISTS : creates ? State.CREATED : State.MISSING);
      if (facts.state == State.EXISTS) {
        inspect(topic, facts);
      } else if (facts.state != null) {
        facts.subscriptions = List.of();
      }
      if (facts.subscriptions != null) {
        subscribe.accept(facts);
      }
      survey.add(facts);
    }
    survey.suggest(
        "a permission on the namespace",
        () -> {
          List<String> all = new ArrayList<>();
          for (Map.Entry<String, String> namespace : spellings.entrySet()) {
            topicsOf(namespace.getKey())
                .forEach(
                    fullName -> all.add(namespace.getValue() + new PulsarTopic(fullName).queue()));
          }
          return all;
        });
  }

  private boolean exists(PulsarTopic topic) throws BrokerException {
    try {
      clients.partitions(client, List.of(topic.fullName()), limit);
      return true;
    } catch (BrokerException e) {
      if (!clients.failures().isTopicsKey(e.setting())) {
        throw e;
      }
      return false;
    }
  }

  private void inspect(PulsarTopic topic, QueueFacts facts) {
    survey.attempt(
        "a topic's schema",
        () ->
            facts.schema =
                clients
                    .await(
                        SchemaRegistry.latest(client, topic.fullName()), limit, "reading a schema")
                    .map(schema -> schema.getType().name())
                    .orElse(null));
    if (stats == null) {
      survey.unseen(SUBSCRIPTIONS + ")");
    } else {
      survey.attempt(
          SUBSCRIPTIONS + " and access to the admin API)",
          () -> facts.subscriptions = stats.subscriptions(topic).orElse(null));
    }
  }

  @Override
  public void close() {
    PulsarClients.abandon(client);
    if (stats != null) {
      stats.close();
    }
  }
}
