package com.babelqueue.connect.cli.init;

import com.babelqueue.connect.broker.rules.BrokerFacts;
import com.babelqueue.connect.broker.rules.ConnectorSettings;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.broker.rules.GroupRules;
import com.babelqueue.connect.broker.rules.Keys;
import java.util.ArrayList;
import java.util.List;

/** Lists the assumptions in a file that {@code init} writes, one per line. Stateless. */
final class Assumptions {
  private Assumptions() {}

  /**
   * @param topicChosen whether the user has named the topic
   */
  static List<String> of(ConnectorSettings settings, boolean topicChosen) {
    List<String> lines = settings.isSource() ? ofSource(settings, topicChosen) : ofSink(settings);
    if (settings.broker().equals(BrokerFacts.REDIS)
        && !settings.broker().readsStreams(settings)
        && !settings.has("redis.list.push")
        && !settings.is("redis.laravel", "true")) {
      lines.add(
          "The file is for a list that is filled with RPUSH and read with LPOP. For Celery, Sidekiq and others that use LPUSH, add --set redis.list.push=left, or the newest message goes first.");
    }
    return lines;
  }

  private static List<String> ofSource(ConnectorSettings source, boolean topicChosen) {
    List<String> lines = new ArrayList<>();
    BrokerFacts broker = source.broker();
    String queues = String.join(", ", source.queues());
    // A stream keeps its messages, and each source has its own position by default.
    if (!broker.readsStreams(source)) {
      String subscription = broker.subscriptionOf(source);
      lines.add(
          subscription.isEmpty()
              ? "The source removes what it reads from %s, so other consumers no longer get those messages."
                  .formatted(queues)
              : "The source removes what it reads from the subscription %s. If another source or application uses that name, add --set %s=NAME."
                  .formatted(subscription, broker.subscriptionKey()));
    } else if (source.has(broker.subscriptionKey())) {
      lines.add(
          "The source reads in the consumer group %s. Keep %s if you rename the source; a source in another Connect cluster needs its own group."
              .formatted(broker.subscriptionOf(source), broker.subscriptionKey()));
    }
    if (!topicChosen && (source.queues().size() > 1 || queues.contains("*"))) {
      lines.add(
          "All queues go to the topic %s. For a topic for each queue, add --topic '${queue}'."
              .formatted(source.text(Keys.KAFKA_TOPIC)));
    }
    return lines;
  }

  private static List<String> ofSink(ConnectorSettings sink) {
    List<String> lines = new ArrayList<>();
    if (!sink.has(Keys.OFFSET_RESET)) {
      lines.add(
          "A new sink starts at the beginning of its topic. To send only new records, add --set %s=latest."
              .formatted(Keys.OFFSET_RESET));
    }
    if (sink.broker().equals(BrokerFacts.PULSAR) && !sink.has("pulsar.batching")) {
      lines.add(
          "Batches mix keys, so Key_Shared consumers would each get some of one key's messages. For such consumers, add --set pulsar.batching="
              + (sink.broker().skipsByOffset(sink)
                  ? "none."
                  : "key, which keeps only each key's order."));
    }
    GroupRules.ofSingleGroup(sink).map(Finding::line).ifPresent(lines::add);
    return lines;
  }
}
