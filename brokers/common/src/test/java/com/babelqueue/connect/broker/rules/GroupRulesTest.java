package com.babelqueue.connect.broker.rules;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.model.ConnectorSettings;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When groups and sessions get a finding, and when a sound set-up gets none. */
class GroupRulesTest {
  /** The numbers count ten records: those without a group, and of those the ones without a key. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ServiceBusSink | 10 | 0 | warning.*10 of 10.*session.id=..key..
          ServiceBusSink | 0 | 0 | ''
          ServiceBusSink servicebus.session.id=${key} | 10 | 0 | ''
          ServiceBusSink servicebus.session.id=${key} | 10 | 3 | warning.*3 of 10.*no key.*
          ServiceBusSink servicebus.session.id=${key} message.group=${partition} | 10 | 3 | ''
          ServiceBusSink servicebus.session.id=${key} transforms=x transforms.x.type=ValueToKey | 10 | 10 | ''
          ServiceBusSink servicebus.session.id=${body.id} | 10 | 10 | ''
          ServiceBusSink headers.rename=tenant=mq_group | 10 | 0 | ''
          ServiceBusSink transforms=x transforms.x.type=a.Mine | 10 | 0 | ''
          SqsSink sqs.queue=q.fifo | 10 | 0 | note.*one message group.*group.id=..key..
          SqsSink sqs.queue=q.fifo | 10 | 10 | ''
          SqsSink sqs.queue=q.fifo | 0 | 0 | ''
          SqsSink sqs.queue=q | 10 | 0 | ''
          SqsSink sqs.queue=q.fifo sqs.message.group.id=${key} | 10 | 0 | ''
          """)
  void judgesASinkByItsRecords(String settings, int ungrouped, int keyless, String expected) {
    ConnectorSettings sink = parse(settings);
    boolean sessions = settings.startsWith("ServiceBus");

    String found =
        GroupRules.ofSink(
                sink, sessions ? "q" : null, new GroupRules.Sample(10, ungrouped, keyless))
            .filter(_ -> GroupRules.needsSample(sink, sessions))
            .map(finding -> finding.kind() + " " + finding.line())
            .orElse("");

    assertThat(found).matches(expected);
  }

  private static ConnectorSettings parse(String words) {
    Map<String, String> settings = new HashMap<>(Map.of("key.converter", "ByteArrayConverter"));
    for (String word : ("connector.class=" + words).split(" ", -1)) {
      String[] pair = word.split("=", 2);
      settings.put(pair[0], pair[1]);
    }
    return new ConnectorSettings(settings);
  }
}
