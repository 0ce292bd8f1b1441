package com.babelqueue.connect.source.sqs;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.definition.ConnectionKeys;
import com.babelqueue.connect.harness.ConfigErrors;
import com.babelqueue.connect.source.SourceConfig;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SqsSourceConnectorTest {
  private final SqsSourceConnector connector = new SqsSourceConnector();

  @Test
  void twoSettingsAreEnough() {
    assertThat(errors()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "sqs.queues                     | ''                        | sqs.queues",
        "sqs.queues                     | my orders                 | sqs.queues",
        "sqs.queues                     | a,b,a                     | sqs.queues",
        "sqs.queues                     | my orders*                | sqs.queues",
        "sqs.queues                     | orders-*,                 | sqs.queues",
        "sqs.queues                     | arn:aws:sqs:eu-west-1:1:a,arn:aws:sqs:eu-west-2:1:a |"
            + " sqs.queues",
        "sqs.queues                     | http://me:pw@localhost/a  | sqs.queues",
        "sqs.wait.seconds               | 21                        | sqs.wait.seconds",
        "sqs.wait.seconds               | 0                         | sqs.wait.seconds",
        "sqs.visibility.timeout.seconds | 1                         |"
            + " sqs.visibility.timeout.seconds",
        "sqs.visibility.timeout.seconds | 43201                     |"
            + " sqs.visibility.timeout.seconds",
        "sqs.secret.access.key          | s                         | sqs.access.key.id",
        "sqs.role.external.id           | x                         | sqs.role.external.id",
        "sqs.endpoint                   | localhost                 | sqs.endpoint",
        "sqs.max.connections            | 5                         | sqs.max.connections",
        "sqs.queue                      | orders                    | sqs.queue",
        "kafka.topic                    | no good                   | kafka.topic"
      })
  void aBadSettingIsReportedAtTheKeyAtFault(String key, String value, String fault) {
    assertThat(errors(key, value)).containsOnlyKeys(fault);
  }

  @Test
  void patternsAndNamesMayStandSideBySide() {
    assertThat(errors("sqs.queues", "orders-*,*.fifo,payments", "kafka.key", "none")).isEmpty();
  }

  @Test
  void noErrorRepeatsAPasswordInAUrl() {
    assertThat(
            errors("sqs.queues", "http://me:CANARY@localhost/a", "sqs.endpoint", "x://u:CANARY@h"))
        .containsOnlyKeys("sqs.queues", "sqs.endpoint")
        .allSatisfy((key, messages) -> assertThat(messages.toString()).doesNotContain("CANARY"));
  }

  @Test
  void anyNumberOfQueuesIsFineAndASetLimitIsForEachTask() {
    String queues =
        IntStream.range(0, 1_200).mapToObj(i -> "orders-" + i).collect(Collectors.joining(","));

    assertThat(errors("sqs.queues", queues)).isEmpty();
    assertThat(errors("sqs.queues", queues, "sqs.max.connections", "136", "tasks.max", "10"))
        .containsOnlyKeys("sqs.max.connections");
    assertThat(errors("sqs.queues", queues, "sqs.max.connections", "137", "tasks.max", "10"))
        .isEmpty();
  }

  @Test
  void queuesAreDealtOutToTasks() {
    connector.start(props("sqs.queues", "a,b,c"));

    List<Map<String, String>> tasks = connector.taskConfigs(2);

    assertThat(tasks).extracting(task -> task.get("sqs.queues")).containsExactly("a,c", "b");
    assertThat(connector.taskClass()).isEqualTo(SqsSourceTask.class);
  }

  /** Errors by key, of settings that are good but for the pairs given. */
  private Map<String, List<String>> errors(String... pairs) {
    return ConfigErrors.byKey(connector, props(pairs));
  }

  private static Map<String, String> props(String... pairs) {
    Map<String, String> props = new HashMap<>();
    props.put("name", "test");
    props.put("connector.class", SqsSourceConnector.class.getName());
    props.put(SqsSourceConfig.QUEUES.key(), "orders");
    props.put(SourceConfig.TOPIC.key(), "orders");
    props.put(ConnectionKeys.VALIDATE_CONNECTION.key(), "false");
    for (int i = 0; i < pairs.length; i += 2) {
      props.put(pairs[i], pairs[i + 1]);
    }
    return props;
  }
}
