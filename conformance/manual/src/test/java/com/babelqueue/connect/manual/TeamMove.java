package com.babelqueue.connect.manual;

import static com.babelqueue.connect.contract.Stage.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.allbrokers.Commands;
import com.babelqueue.connect.allbrokers.ManualPage;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.ConnectRest;
import com.babelqueue.connect.harness.KafkaServer;
import com.babelqueue.connect.harness.RecordText;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.harness.TopicReader;
import com.babelqueue.connect.testbroker.rabbitmq.RabbitMqTestBroker;
import com.rabbitmq.client.Channel;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Follows docs/move-team.md for one team: runs the page's commands, and starts and stops the
 * applications where its text says so. Producers send all the time. For one thread.
 */
final class TeamMove {
  static final ManualPage PAGE = ManualPage.read("docs/move-team.md");

  /** Starts the page's programs, with time for a busy machine and with the test broker's login. */
  private static final String PROGRAMS =
      """
      babelqueue-connect() {
        [ "$1" != init ] || set -- "$@" $LOGIN --set validate.connection.timeout.ms=60000
        [ "$1" != apply ] || set -- "$@" --wait 150s
        BABELQUEUE_TIMEOUT=90s "$ROOT/cli/babelqueue-connect" "$@"
      }
      tool() { "$JAVA_HOME/bin/java" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC "@$TOOLS" "$@"; }
      kafka-configs.sh() { tool org.apache.kafka.tools.ConfigCommand "$@"; }
      kafka-consumer-groups.sh() { tool org.apache.kafka.tools.consumer.group.ConsumerGroupCommand "$@"; }
      kafka-share-groups.sh() { tool org.apache.kafka.tools.consumer.group.ShareGroupCommand "$@"; }
      cd "$FOLDER"
      """;

  /** The kind of group, and the way back from it. */
  enum Way {
    CONSUMER_GROUP,
    SHARE_GROUP,
    SHARE_GROUP_THAT_CANNOT_FINISH,
    /** A consumer group, beside one sink that sends to the producers' RabbitMQ exchange. */
    SINK_FOR_ALL_TEAMS;

    boolean hasShareGroup() {
      return this == SHARE_GROUP || this == SHARE_GROUP_THAT_CANNOT_FINISH;
    }
  }

  /**
   * What all moves share.
   *
   * @param tools Java's argument file with the class path of Kafka's scripts
   */
  record Servers(KafkaServer kafka, ConnectRest worker, Path tools) {}

  /** The jobs that were sent, and those that each kind of worker did. */
  record Jobs(List<String> sent, List<String> byOld, List<String> byNew, List<String> byOtherTeam) {
    List<String> done() {
      return Stream.concat(byOld.stream(), byNew.stream()).toList();
    }
  }

  private final Servers servers;
  private final TestBroker broker;
  private final Way way;
  private final Path folder;
  private final TeamApplications applications;
  private final Jobs jobs;

  /** Stands before the page's names, since all moves share their servers. */
  private final String prefix;

  private final String orders;
  private final String shipping;
  private final List<Activity> newWorkers = new ArrayList<>();

  @SuppressWarnings("EnumOrdinal") // The number only keeps the names of the cases apart.
  TeamMove(Servers servers, TestBroker broker, Way way, Path folder) {
    this.servers = servers;
    this.broker = broker;
    this.way = way;
    this.folder = folder;
    prefix = broker.name() + way.ordinal() + "-";
    orders = prefix + "orders";
    shipping = prefix + "shipping";
    applications = new TeamApplications(servers.kafka(), broker);
    jobs =
        new Jobs(
            applications.sent,
            new CopyOnWriteArrayList<>(),
            new CopyOnWriteArrayList<>(),
            new CopyOnWriteArrayList<>());
  }

  Jobs run() throws Exception {
    try {
      createQueue(orders);
      createQueue(shipping);
      applications.queueWorker(shipping, jobs.byOtherTeam());
      Activity oldWorker = applications.queueWorker(orders, jobs.byOld());
      if (way.hasShareGroup()) {
        run("kafka-configs.sh");
      }
      shadow();
      Activity first = queueProducer();
      Activity second = queueProducer();
      cutOver(oldWorker);
      startSink();

      first = moveToTopic(first);
      second = moveToTopic(second);

      // With one producer on each side, the way back meets both kinds of record.
      first.stop();
      goBack(second, queueProducer());
      return jobs;
    } finally {
      applications.stop();
    }
  }

  private void shadow() throws Exception {
    String shadow = orders + "-shadow";
    createQueue(shadow);
    Activity producer = applications.queueProducer(List.of(orders, shipping, shadow));
    run("-o shadow.json");
    awaitRecord(shadow, Set.of());
    List<String> tried = new CopyOnWriteArrayList<>();
    Activity worker = newWorker(shadow, prefix + "billing-shadow", tried);
    Await.until("the shadow worker has a job", LIMIT, () -> !tried.isEmpty());
    producer.stop();
    // The worker must also get the jobs that were in the topic before it started.
    await("the shadow worker", () -> tried);
    worker.stop();
    run("connectors/orders-shadow");
    await("the old worker", jobs::byOld);
  }

  private void cutOver(Activity oldWorker) throws Exception {
    run("-o in.json");
    String waiting = awaitRecord(orders, Set.of());
    for (int i = 0; i < 2; i++) {
      newWorkers.add(newWorker(orders, prefix + "billing", jobs.byNew()));
    }
    oldWorker.stop();
    run("status orders-in");
    awaitTraffic();
    assertThat(shell(block("find orders").replace("ORD-1042", "'" + waiting + "'")))
        .containsPattern("\\d+:\\d+.*" + orders);
  }

  private void startSink() throws Exception {
    if (way != Way.SINK_FOR_ALL_TEAMS) {
      run("-o shipping.json");
      return;
    }
    synchronized (broker) {
      Channel channel = ((RabbitMqTestBroker) broker).channel();
      channel.exchangeDeclare(orders + "-events", "topic", true);
      for (String queue : List.of(orders, shipping)) {
        channel.queueBind(queue, orders + "-events", "order.#");
      }
    }
    run("-o out.json");
  }

  private void removeSinkForAllTeams(Activity moved) throws Exception {
    moved.stop();
    run("orders-in/pause");
    awaitNoLag("orders-out");
    run("orders-in/resume");
    // The queue keeps its order, so no echo is left once later jobs are done.
    awaitTraffic();
  }

  private Activity moveToTopic(Activity producer) throws Exception {
    producer.stop();
    Activity moved = applications.topicProducer(orders);
    awaitTraffic();
    return moved;
  }

  private void goBack(Activity moved, Activity unmoved) throws Exception {
    if (way == Way.SINK_FOR_ALL_TEAMS) {
      removeSinkForAllTeams(moved);
    }
    if (way != Way.SHARE_GROUP) {
      // Workers that have failed leave jobs from the queue in the topic.
      stopNewWorkers();
      awaitRecord(orders, Set.copyOf(jobs.byNew()));
    }
    applications.queueWorker(orders, jobs.byOld());
    run("connectors/orders-in\n");
    switch (way) {
      case CONSUMER_GROUP, SINK_FOR_ALL_TEAMS -> run("group.id=billing -o");
      case SHARE_GROUP -> {}
      case SHARE_GROUP_THAT_CANNOT_FINISH -> run("offsets.csv");
    }
    awaitTraffic();
    moved.stop();
    Activity back = queueProducer();
    if (way == Way.SHARE_GROUP) {
      Await.until(
          "the share group has no lag",
          LIMIT,
          () -> {
            List<String> rows =
                run("--group billing\n").lines().filter(row -> row.contains(orders)).toList();
            return rows.size() == MoveTeamIT.PARTITIONS
                && rows.stream().allMatch(row -> row.strip().endsWith(" 0"));
          });
      stopNewWorkers();
    } else {
      awaitNoLag("orders-back");
      servers.worker().delete(orders + "-back");
    }
    if (way != Way.SINK_FOR_ALL_TEAMS) {
      awaitNoLag("orders-to-shipping");
      run("connectors/orders-to-shipping");
    }
    awaitTraffic();

    back.stop();
    unmoved.stop();
    for (String queue : List.of(orders, shipping)) {
      Await.until(
          queue + " is empty",
          LIMIT,
          () -> {
            synchronized (broker) {
              return broker.unsettled(queue) == 0;
            }
          });
    }
  }

  private Activity queueProducer() throws IOException {
    return applications.queueProducer(List.of(orders, shipping));
  }

  private Activity newWorker(String topic, String group, List<String> done) throws IOException {
    if (way.hasShareGroup()) {
      return applications.shareConsumer(topic, group, done);
    }
    Properties settings = new Properties();
    settings.load(new StringReader(PAGE.block("properties", "auto.offset.reset")));
    return applications.consumer(topic, group, settings, done);
  }

  private void stopNewWorkers() throws Exception {
    for (Activity worker : newWorkers) {
      worker.stop();
    }
  }

  private void createQueue(String name) throws Exception {
    synchronized (broker) {
      broker.createQueue(name);
    }
  }

  /** Waits for ten more jobs, and until both teams have done all jobs up to those. */
  private void awaitTraffic() {
    int before = jobs.sent().size();
    Await.until("more jobs are sent", LIMIT, () -> jobs.sent().size() >= before + 10);
    await("the team", jobs::done);
    await("the other team", jobs::byOtherTeam);
  }

  private void await(String who, Supplier<List<String>> done) {
    Set<String> open = new HashSet<>(jobs.sent());
    Await.until(
        who + " has done each job",
        LIMIT,
        () -> {
          done.get().forEach(open::remove);
          if (!open.isEmpty()) {
            throw new IllegalStateException(
                open.size() + " jobs are open, such as " + open.iterator().next());
          }
          return true;
        });
  }

  /** Waits until a source has written a job to a topic, other than these. */
  private String awaitRecord(String topic, Set<String> except) {
    return Await.value(
        "a job from the queue in topic " + topic,
        LIMIT,
        () -> {
          try (TopicReader reader = servers.kafka().reader(topic)) {
            return reader.readToEnd(LIMIT).stream()
                .map(record -> RecordText.text(record.value()))
                .filter(job -> job.endsWith("queue") && !except.contains(job))
                .findFirst();
          }
        });
  }

  private void awaitNoLag(String sink) {
    Pattern drained = Pattern.compile(sink + " +sink +RUNNING +1/1 +0 +0 ");
    Await.until(sink + " has no lag", LIMIT, () -> drained.matcher(run("status " + sink)).find());
  }

  /** Runs the page's block that has this text. */
  private String run(String part) throws IOException, InterruptedException {
    return shell(block(part));
  }

  private String block(String part) {
    return PAGE.block("sh", part)
        .replaceAll("\\b(orders|shipping|billing)\\b(?!\\.json)(?<!to-shipping)", prefix + "$1");
  }

  private String shell(String commands) throws IOException, InterruptedException {
    Map<String, String> login = broker.connection(broker.address());
    String address =
        Stream.of("rabbitmq.uri", "sqs.endpoint", "servicebus.connection.string")
            .filter(login::containsKey)
            .map(login::remove)
            .findFirst()
            .orElseThrow();
    String variables =
        PAGE.block("sh", "BROKER=")
            .replace("=rabbitmq", "=" + broker.name())
            .replace("amqp://guest:guest@localhost", address)
            .replace("localhost:8083", servers.worker().address().getAuthority())
            .replace("localhost:9092", servers.kafka().bootstrapServers());
    String printed =
        Commands.run(
            Map.of(
                "ROOT", System.getProperty("babelqueue.root"),
                "JAVA_HOME", System.getProperty("java.home"),
                "TOOLS", servers.tools().toString(),
                "FOLDER", folder.toString(),
                "LOGIN",
                    login.entrySet().stream()
                        .map(setting -> "--set=" + setting)
                        .collect(Collectors.joining(" "))),
            List.of("bash", "-eo", "pipefail", "-c", PROGRAMS + variables + commands));
    System.out.printf(Locale.ROOT, "$ %s%s%n", commands, printed);
    return printed;
  }
}
