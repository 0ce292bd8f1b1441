package com.babelqueue.connect.broker.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each warning, and the settings that need none. */
class SourceWarningsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a.type=MaskField$Value | out of Kafka with poison.policy=reject
          a.type=ReplaceField$Value a.exclude=card | poison.policy=reject
          a.type=com.example.CipherField$Value | poison.policy=reject
          a.type=ReplaceField$Value a.renames=x:y |
          a.type=MaskField$Value poison.policy=reject |
          a.type=ParseJson a.behavior=route b.type=MaskField$Value poison.policy=reject | with transforms.a.behavior=fail
          exactly.once.support=required | Set transaction.boundary=connector
          exactly.once.support=required transaction.boundary=connector |
          exactly.once.support=required connector.class=SqsSourceConnector |
          exactly.once.support=required rabbitmq.stream.offset=first |
          errors.tolerance=all a.type=Filter | The task fails
          errors.tolerance=all a.type=Filter dropped.records=settle | is lost
          errors.tolerance=all a.type=Filter dropped.records=release |
          errors.tolerance=all |
          kafka.topic=orders a.type=TimestampRouter topic.creation.default.cleanup.policy=compact topic.creation.groups=g topic.creation.g.cleanup.policy=delete topic.creation.g.include=.*dlq | orders.dlq-19700101
          kafka.topic=orders a.type=TimestampRouter topic.creation.default.cleanup.policy=compact topic.creation.groups=g topic.creation.g.cleanup.policy=delete topic.creation.g.include=.*dlq.* |
          topic.creation.default.cleanup.policy=compact | cleanup.policy=delete
          topic.creation.default.cleanup.policy=compact topic.creation.groups=g topic.creation.g.include=.*dlq topic.creation.g.cleanup.policy=delete |
          """)
  void warnsOnAWorkerWithoutJmx(String pairs, String expected) {
    Map<String, String> settings = settings(pairs);
    List<String> warnings = new ArrayList<>(SourceWarnings.of(settings).values());
    SourceWarnings.withoutJmx(settings).ifPresent(warnings::add);
    SourceWarnings.ofDeadLetterTopic(settings, "orders.dlq", TopicState.UNKNOWN)
        .ifPresent(warnings::add);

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
    assertThat(new DeadLetterTopics(settings(pairs)).named(List.of("p", "q", "r*")).keySet())
        .hasToString(topics);
  }

  /** The keys of the transforms a and b lack their prefix. */
  private static Map<String, String> settings(String pairs) {
    Map<String, String> settings = new HashMap<>(Map.of("kafka.topic", "orders"));
    for (String pair : pairs.split(" ", -1)) {
      String[] parts = pair.replaceFirst("^[ab]\\.", "transforms.$0").split("=", 2);
      settings.put(parts[0], parts[1]);
    }
    settings.put("transforms", pairs.contains("a.type") ? "a,b" : "");
    return settings;
  }
}
