package com.babelqueue.connect.sink;

import com.babelqueue.connect.broker.definition.ConfigErrors;
import com.babelqueue.connect.broker.kafka.ReturnAddress;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Keys;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Validates a sink's use of return topics, which bring retried and redriven records back to that
 * sink alone (RTY-8). Stateless.
 */
final class ReturnTopics {

  private ReturnTopics() {}

  /**
   * Refuses transforms that would see a return topic's name. Transforms run before the task, and
   * could filter or misroute the record.
   */
  static void check(SinkConfig config, ConfigErrors problems) {
    if (config.hasTransforms()
        && config.topics().stream()
            .anyMatch(topic ->
                topic.contains(ReturnAddress.INFIX)
                    && !isRenamedFirst(topic, ConnectorSettings.of(config)))) {
      problems.add(
          "transforms",
          "would see the return topic instead of a record's original topic. Add a RegexRouter with the alias 'back' as the first transform, with"
              + " transforms.back.type=org.apache.kafka.connect.transforms.RegexRouter,"
              + " transforms.back.regex=(.+)[.]return-to[.].+ and transforms.back.replacement=$1");
    }
  }

  private static boolean isRenamedFirst(String topic, ConnectorSettings settings) {
    String first = "transforms." + settings.list(Keys.TRANSFORMS).stream().findFirst().orElse("");
    try {
      Matcher name = Pattern.compile(settings.text(first + ".regex")).matcher(topic);
      return name.matches()
          && name.replaceFirst(settings.text(first + ".replacement"))
              .equals(ReturnAddress.workTopicOf(topic));
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      return false;
    }
  }
}
