package com.babelqueue.connect.broker.rules;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.kafka.TopicFacts;
import com.babelqueue.connect.broker.kafka.TopicState;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.SourceTopics;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each warning, and the settings that need none. */
class SourceSettingRulesTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a.type=MaskField$Value poison.policy=dead-letter-topic |
          a.type=MaskField$Value poison.policy=reject |
          a.type=MaskField$Value poison.policy=fail | out of Kafka with poison.policy=reject
          a.type=ParseJson a.behavior=route b.type=MaskField$Value poison.policy=reject | with transforms.a.behavior=fail
          a.type=org.example.Hash poison.policy=fail | org.example.Hash may mask or remove
          errors.tolerance=all a.type=Filter | The task fails
          errors.tolerance=all a.type=Filter dropped.records=settle | is lost
          errors.tolerance=all a.type=Filter dropped.records=release |
          errors.tolerance=all |
          kafka.topic=orders a.type=TimestampRouter topic.creation.default.cleanup.policy=compact topic.creation.groups=g topic.creation.g.cleanup.policy=delete topic.creation.g.include=.*dlq | orders.dlq-19700101
          kafka.topic=orders a.type=TimestampRouter topic.creation.default.cleanup.policy=compact topic.creation.groups=g topic.creation.g.cleanup.policy=delete topic.creation.g.include=.*dlq.* |
          topic.creation.default.cleanup.policy=compact | cleanup.policy=delete
          topic.creation.default.cleanup.policy=compact topic.creation.groups=g topic.creation.g.include=.*dlq topic.creation.g.cleanup.policy=delete |
          """)
  void warnsOnAWorkerWithoutJmx(String pairs, String expected) throws Exception {
    ConnectorSettings settings = settings(pairs);
    List<Finding> found = new ArrayList<>(SourceSettingRules.of(settings));
    SourceSettingRules.withoutJmx(settings).ifPresent(found::add);
    found.addAll(
        TopicRules.ofSource(settings, List.of())
            .findings(topic -> topic.equals("orders") ? TopicFacts.EXISTING : TopicFacts.UNKNOWN));
    List<String> warnings = found.stream().map(Finding::line).toList();

    assertThat(warnings).hasSize(expected == null ? 0 : 1).allMatch(one -> one.contains(expected));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          kafka.topic=orders | [orders.dlq]
          kafka.topic=in.${queue} | [in.p.dlq, in.q.dlq]
          kafka.topic=${header.to} | [p.dlq, q.dlq]
          kafka.topic=${env:TOPIC} | []
          kafka.topic=${urn} dead.letter.topic=dead | [dead]
          poison.policy=reject | []
          poison.policy=reject a.type=ParseJson a.behavior=route a.route.topic=${topic}.bad | [orders.bad]
          a.type=RegexRouter a.regex=.+ a.replacement=eu.$0 | [eu.orders.dlq]
          a.type=RegexRouter a.regex=.+ a.replacement=all | [orders.dlq]
          a.type=RegexRouter a.regex=( | []
          a.type=RouteByUrn | [orders.dlq]
          a.type=TimestampRouter | []
          """)
  void knowsTheDeadLetterTopicsThatAreCertain(String pairs, String topics) {
    assertThat(new SourceTopics(settings(pairs)).deadLetters(List.of("p", "q", "r*")))
        .hasToString(topics);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          orders | COMPACTED | kafka.key=none | REFUSAL kafka.key
          orders | COMPACTED | a.type=ParseJson | REFUSAL kafka.key
          orders | COMPACTED | a.type=ParseJson b.type=ValueToKey |
          orders | COMPACTED | a.type=com.example.SetKey |
          orders | COMPACTED | kafka.key=id |
          orders.dlq | MISSING | kafka.key=id | REFUSAL dead.letter.topic
          dead | MISSING | kafka.topic=${queue} dead.letter.topic=dead | PROBLEM dead.letter.topic
          q | MISSING | kafka.topic=${queue} | WARNING kafka.topic
          q | small | kafka.topic=${queue} | WARNING max.record.bytes
          a_b | small | kafka.topic=${queue} kafka.topic.sanitize=true | WARNING max.record.bytes
          eu.orders | small | a.type=RegexRouter a.regex=.+ a.replacement=eu.$0 | WARNING max.record.bytes
          orders | small | max.record.bytes=9000 |
          orders.dlq | small | errors.tolerance=all | WARNING max.record.bytes
          orders.dlq | small | kafka.bootstrap.servers=kafka:9092 |
          """)
  void judgesATopic(String topic, String state, String pairs, String expected) throws Exception {
    TopicFacts facts =
        state.equals("small")
            ? new TopicFacts(TopicState.OPEN, true, 9_000)
            : new TopicFacts(
                TopicState.valueOf(state), !state.equals("MISSING"), Integer.MAX_VALUE);

    assertThat(
            TopicRules.ofSource(settings(pairs), List.of("q", "a:b"))
                .findings(name -> name.equals(topic) ? facts : TopicFacts.EXISTING))
        .map(finding -> finding.severity() + " " + finding.setting())
        .isEqualTo(expected == null ? List.of() : List.of(expected));
  }

  /** The keys of the transforms a and b lack their prefix. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          JMSPriority>5 AND JMSPriority<9 | s | AMQPriority
          "JMSPriority" > 5 | s | AMQPriority
          a = 'it''s' OR (JMSDeliveryMode = 'PERSISTENT') | s | AMQDurable
          JMSTimestamp > 5 | s | AMQTimestamp
          JMSExpiration > 5 | s | AMQExpiration
          JMSMessageID LIKE 'ID:%' | s | AMQUserID
          JMSXGroupID = 'g' | s | AMQGroupID
          JMSPriority > 5 | |
          a = 'JMSPriority' OR a = 'it''s JMSRedelivered' | s |
          myJMSPriority = 1 OR JMSPriorityä = 1 OR jmspriority = 1 | s |
          JMSType = 't' AND JMSCorrelationID = 'c' AND AMQPriority > 5 | s |
          JMSRedelivered = FALSE | | no value for JMSRedelivered
          JMSXDeliveryCount > 1 | s | no value for JMSXDeliveryCount
          """)
  void warnsOfJmsNamesThatArtemisDoesNotKnow(String selector, String subscription, String said) {
    Map<String, String> settings = new HashMap<>(Map.of("artemis.selector", selector));
    settings.put("artemis.subscription", subscription);

    assertThat(SourceSettingRules.of(new ConnectorSettings(settings)))
        .hasSize(said == null ? 0 : 1)
        .allMatch(one -> one.line().contains(said));
  }

  @ParameterizedTest
  @CsvSource({
    "connector.class=PulsarSource, [NOTE]",
    "connector.class=ArtemisSource kafka.key.fallback=id, [NOTE]",
    "connector.class=SqsSource, [NOTE]",
    "connector.class=SqsSource kafka.key=id, []"
  })
  void notesThatACompactedTopicKeepsOneMessageOfEachGroup(String pairs, String found)
      throws Exception {
    assertThat(
            TopicRules.ofSource(settings("kafka.key=group " + pairs), List.of())
                .findings(topic ->
                    topic.equals("orders")
                        ? new TopicFacts(TopicState.COMPACTED, true, Integer.MAX_VALUE)
                        : TopicFacts.EXISTING)
                .stream()
                .filter(one -> one.setting().equals("kafka.key"))
                .map(Finding::severity)
                .toList())
        .hasToString(found);
  }

  private static ConnectorSettings settings(String pairs) {
    Map<String, String> settings = new HashMap<>(Map.of("kafka.topic", "orders"));
    for (String pair : pairs.split(" ", -1)) {
      String[] parts = pair.replaceFirst("^[ab]\\.", "transforms.$0").split("=", 2);
      settings.put(parts[0], parts[1]);
    }
    settings.put("transforms", pairs.contains("a.type") ? "a,b" : "");
    return new ConnectorSettings(settings);
  }

  @Test
  void aSinkOfDeadLettersNeedsATopicOfItsOwn() {
    assertThat(
            TopicRules.ofSink(
                    new ConnectorSettings(Map.of("kafka.bootstrap.servers", "k:1")),
                    List.of("orders.dlq"))
                .topics())
        .containsExactly("orders.dlq.dlq");
  }

  @Test
  void aRouterIsFollowedForNamedQueues() {
    SourceTopics topics =
        new SourceTopics(
            new ConnectorSettings(
                Map.of(
                    "kafka.topic",
                    "${queue}",
                    "transforms",
                    "r",
                    "transforms.r.type",
                    "org.apache.kafka.connect.transforms.RegexRouter",
                    "transforms.r.regex",
                    "(.+)",
                    "transforms.r.replacement",
                    "in.$1")));

    assertThat(topics.followsAllRouters(List.of("a"))).isTrue();
    assertThat(topics.deadLetterTemplates(List.of("a"))).contains("in.a.dlq");
    assertThat(topics.followsAllRouters(List.of("a", "b*"))).isFalse();
  }
}
