package com.babelqueue.connect.broker.rules;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.kafka.KafkaAdmin;
import com.babelqueue.connect.broker.kafka.ReturnAddress;
import com.babelqueue.connect.broker.kafka.TopicFacts;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Keys;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Judges the retries and dead letters of a sink's input topics. Stateless. */
public final class InputTopicRules {
  private InputTopicRules() {}

  /** Returns the findings of all topics, which are looked up together. */
  public static List<Finding> of(
      ConnectorSettings sink, Set<String> topics, KafkaAdmin kafka, TopicReaders readers)
      throws BrokerException, InterruptedException {
    Set<String> all = new HashSet<>(topics);
    topics.forEach(topic -> all.addAll(TopicRules.ofSink(sink, List.of(topic)).topics()));
    TopicFacts.Lookup facts = TopicFacts.Lookup.in(kafka.facts(all));
    List<Finding> found = new ArrayList<>();
    for (String topic : topics) {
      ReturnAddress back =
          ReturnAddress.of(topic, sink.list(Keys.TOPICS), ReturnAddress.groupOf(sink.asMap()));
      if (sink.has(Keys.RETRY_TIERS) && !back.topic().contains(ReturnAddress.INFIX)) {
        readers.warning(topic, Set.of(back.group())).ifPresent(found::add);
      }
      TopicRules.ofRetries(sink, topic, facts.of(topic)).ifPresent(found::add);
      found.addAll(ofSizes(sink, topic, facts));
    }
    return found;
  }

  private static List<Finding> ofSizes(
      ConnectorSettings sink, String topic, TopicFacts.Lookup facts)
      throws BrokerException, InterruptedException {
    TopicFacts input = facts.of(topic);
    List<Finding> found = new ArrayList<>();
    for (var side : facts.ofAll(TopicRules.ofSink(sink, List.of(topic)).topics()).entrySet()) {
      int limit = side.getValue().maxBytes();
      if (input.hasKnownLimit() && limit < input.maxBytes()) {
        found.add(
            Finding.warning(
                Keys.TOPICS,
                "Topic %s takes %d bytes per record, but a record of %s may have %d bytes"
                    .formatted(side.getKey(), limit, topic, input.maxBytes()),
                "Raise max.message.bytes of " + side.getKey() + "."));
      }
    }
    return found;
  }
}
