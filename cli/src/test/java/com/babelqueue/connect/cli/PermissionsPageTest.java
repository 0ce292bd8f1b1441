package com.babelqueue.connect.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.LeastRights;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The Kafka ACLs in docs/permissions.md are those that {@code check --acls} prints. */
class PermissionsPageTest {
  private static final Pattern OPERATION = Pattern.compile("--operation (\\w+)");
  private static final String SINK =
      "sink redis --topic orders --name orders-sink --set redis.list.push=right --set redis.frame.enabled=false";
  private static final String DEAD_LETTERS =
      "errors.deadletterqueue.topic.name, which init sets for a sink";

  @TempDir Path folder;

  @Test
  void listsTheAclsOfTheSourceThatInitWrites() throws IOException {
    assertThat(printed("source redis --queue orders --set redis.list.push=right"))
        .hasSameElementsAs(
            listed("source", "topic.creation.default.*, which init sets for a source"));
  }

  @Test
  void listsTheAclsOfTheSinkThatInitWrites() throws IOException {
    assertThat(printed(SINK)).hasSameElementsAs(listed("sink", DEAD_LETTERS));
  }

  @Test
  void listsTheAclsOfAnExactlyOnceSinkWithRetries() throws IOException {
    String settings =
        " --set kafka.bootstrap.servers=kafka:9092 --set retry.tiers=5s"
            + " --set delivery.guarantee=exactly-once";

    assertThat(printed(SINK + settings))
        .hasSameElementsAs(
            listed(
                "sink",
                DEAD_LETTERS,
                "kafka.client.* of a sink",
                "a retry or redrive with a key, to reach only the sink that failed",
                "delivery.guarantee of a sink",
                "exactly once into Redis, to detect a loss across a restart"));
  }

  @ParameterizedTest
  @CsvSource({
    "RedisSource redis.queues=a kafka.topic=${queue}, DescribeConfigs --topic a.dlq",
    "RabbitMqSource kafka.topic=a poison.policy=fail errors.tolerance=all, Write --topic a.dlq",
    "SqsSource sqs.queues=arn:aws:sqs:eu-west-1:1:a kafka.topic=${queue}, Write --topic a.dlq",
    "RedisSource kafka.topic=a transforms=p transforms.p.type=ParseJson transforms.p.behavior=route transforms.p.route.topic=bad, Write --topic bad",
    "ReinjectSink topics=a.retry.1, Write --operation DescribeConfigs --topic a",
    "ReinjectSink topics=a.retry.1, Write --topic a.return-to. --resource-pattern-type prefixed",
    "ReinjectSink topics=a.sink.dlq mode=redrive, Write --operation DescribeConfigs --topic a",
    "ReinjectSink topics=a.dlq mode=redrive redrive.sink=shop, Describe --group connect-shop"
  })
  void leavesNothingToAddByHand(String settings, String grant) throws IOException {
    assertThat(acls(settings).out().lines()).anyMatch(line -> line.endsWith(grant));
  }

  @ParameterizedTest
  @CsvSource({
    "RedisSource redis.queues=a kafka.topic=shop.${env:STAGE}.orders, topics that match shop.${env:STAGE}.orders.dlq",
    "RedisSource redis.queues=${env:QUEUE} kafka.topic=shop.${queue}, topics that match shop.${env:QUEUE}",
    "RedisSink topics=shop.${env:STAGE}.orders, topics that match shop.${env:STAGE}.orders",
    "RedisSink topics=shop.${STAGE}.orders, topics that match shop.${STAGE}.orders",
    "RedisSink topics.regex=shop-${env:STAGE}-.*, topics that match shop-${env:STAGE}-.*",
    "RedisSink topics=a consumer.override.group.id=shop-${env:STAGE}, groups that match shop-${env:STAGE}"
  })
  void aPlaceholderGetsARemarkAndNoGrant(String settings, String remark) throws IOException {
    Run run = acls(settings);

    assertThat(run.out()).doesNotContain("shop");
    assertThat(run.err()).contains(remark + ".");
  }

  @Test
  void aPrefixIsGrantedOnlyWhereNeededAndWithARemark() throws IOException {
    assertThat(acls("RedisSink topics.regex=^shop$").out())
        .contains("--topic shop")
        .doesNotContain("prefixed");
    assertThat(acls("RedisSink topics.regex=shop-[a-z]+-orders").err())
        .contains("every topic that begins with 'shop-'");
  }

  private Run acls(String settings) throws IOException {
    String text = "kafka.bootstrap.servers=kafka:9092 connector.class=" + settings;
    Path file = Files.writeString(folder.resolve("a.properties"), text.replace(' ', '\n'));
    return InProcess.piped("check", file, "--acls").exits(0);
  }

  private static List<String> listed(String... rows) {
    return Stream.of(rows)
        .flatMap(row -> LeastRights.of("Apache Kafka", row).stream())
        .filter(code -> !code.equals("kafka.client.*"))
        .toList();
  }

  private List<String> printed(String arguments) throws IOException {
    Run init = InProcess.piped((Object[]) ("init " + arguments).split(" ", -1)).exits(0);
    Path file = Files.writeString(folder.resolve("connector.json"), init.out());
    Run check = InProcess.piped("check", file, "--acls").exits(0);
    return check.out().lines().flatMap(PermissionsPageTest::asInTheTable).toList();
  }

  private static Stream<String> asInTheTable(String grant) {
    String kind = grant.contains("--group") ? " Group " : " Topic ";
    String name = grant.substring(grant.lastIndexOf(' ') + 1).replace("retry.1", "retry.*");
    return OPERATION.matcher(grant).results().map(found -> found.group(1) + kind + name);
  }
}
