package com.babelqueue.connect.cli.connector;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.kafka.GroupKind;
import com.babelqueue.connect.broker.kafka.ReturnAddress;
import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.cli.console.ShellWords;
import com.babelqueue.connect.cli.kafka.KafkaSession;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The rules for share groups. The brokers keep a share group's settings, so they can be checked,
 * unlike a consumer group's. Stateless.
 */
public final class ShareGroupRules {
  private static final String RESET = "share.auto.offset.reset";
  private static final String ISOLATION = "share.isolation.level";
  private static final String FROM_START = RESET + "=earliest";
  private static final String COMMITTED = ISOLATION + "=read_committed";

  private ShareGroupRules() {}

  /** Returns the command after which a new share group misses and repeats nothing. */
  public static String commandForNewGroup(String bootstrapServer) {
    return command(bootstrapServer, "GROUP", FROM_START + "," + COMMITTED);
  }

  private static String command(String bootstrapServer, String group, String settings) {
    return "kafka-configs.sh --bootstrap-server %s --alter --entity-type groups --entity-name %s --add-config %s"
        .formatted(bootstrapServer, ShellWords.quoted(List.of(group)), settings);
  }

  /** Warns of the share groups that would miss or repeat the records of a source's topics. */
  static List<Finding> ofSource(
      KafkaSession kafka, ConnectorState source, Collection<String> topics)
      throws BrokerException, InterruptedException {
    Map<String, String> topicOfGroup = new TreeMap<>();
    for (String topic : topics) {
      kafka.groups().of(GroupKind.SHARE, topic).forEach(id -> topicOfGroup.putIfAbsent(id, topic));
    }
    if (topicOfGroup.isEmpty()) {
      return List.of();
    }
    List<Finding> found = new ArrayList<>();
    for (var group : kafka.admin().groupSettings(topicOfGroup.keySet()).entrySet()) {
      String id = group.getKey();
      String subject = "Share group %s reads topic %s".formatted(id, topicOfGroup.get(id));
      Map<String, String> settings = group.getValue().orElse(Map.of());
      if (settings.isEmpty()) {
        found.add(
            Finding.note(
                Keys.KAFKA_TOPIC,
                "%s, but Kafka does not show whether it has %s and %s"
                    .formatted(subject, FROM_START, COMMITTED),
                "Grant DescribeConfigs on the group to the user of --command-config."));
      }
      if ("latest".equalsIgnoreCase(settings.get(RESET))) {
        found.add(
            Finding.warning(
                Keys.KAFKA_TOPIC,
                "%s with %s=latest, so it skips the records that a partition holds when the group first reads it"
                    .formatted(subject, RESET),
                "Run " + command(kafka.address(), id, FROM_START)));
      }
      if (source.view().isExactlyOnceSource()
          && "read_uncommitted".equalsIgnoreCase(settings.get(ISOLATION))) {
        found.add(
            Finding.warning(
                Keys.KAFKA_TOPIC,
                "%s with %s=read_uncommitted, so it also gets the records that this source aborts, and repeats their jobs"
                    .formatted(subject, ISOLATION),
                "Run " + command(kafka.address(), id, COMMITTED)));
      }
    }
    return found;
  }

  /** Refuses a sink whose consumer group has the id of a share group. */
  static Optional<Finding> ofSink(KafkaSession kafka, ConnectorState sink)
      throws BrokerException, InterruptedException {
    if (!kafka.groups().groups(GroupKind.SHARE).contains(sink.group())) {
      return Optional.empty();
    }
    return Optional.of(
        Finding.problem(
            ReturnAddress.GROUP,
            "Group %s is a share group, which a sink cannot join, so its tasks would fail"
                .formatted(sink.group()),
            "Choose another group. To continue where the share group stopped, see docs/move-team.md#5-go-back"));
  }
}
