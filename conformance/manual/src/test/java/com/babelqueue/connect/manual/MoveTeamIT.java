package com.babelqueue.connect.manual;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.ConnectWorkerProcess;
import com.babelqueue.connect.harness.KafkaServer;
import com.babelqueue.connect.harness.PluginJar;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.harness.WorkerSettings;
import com.babelqueue.connect.manual.TeamMove.Jobs;
import com.babelqueue.connect.manual.TeamMove.Way;
import com.babelqueue.connect.testbroker.rabbitmq.RabbitMqTestBroker;
import com.babelqueue.connect.testbroker.servicebus.ServiceBusTestBroker;
import com.babelqueue.connect.testbroker.sqs.SqsTestBroker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs docs/move-team.md under traffic. All moves run in parallel, on one Kafka and worker. */
@SystemTest
class MoveTeamIT {
  static final int PARTITIONS = 3;

  @TempDir static Path folder;

  private static final List<TestBroker> BROKERS = new ArrayList<>();
  private static final ExecutorService THREADS = Executors.newCachedThreadPool();

  /** The moves by broker and way. Every wait within a move has a limit. */
  private static final Map<String, Future<Jobs>> MOVES = new HashMap<>();

  private static KafkaServer kafka;
  private static ConnectWorkerProcess worker;

  @BeforeAll
  static void start() throws IOException {
    BROKERS.add(RabbitMqTestBroker.startRabbitMq());
    BROKERS.add(SqsTestBroker.start());
    BROKERS.add(ServiceBusTestBroker.start());
    kafka =
        KafkaServer.start(
            Map.of("auto.create.topics.enable", "false", "num.partitions", "" + PARTITIONS));
    Path[] plugins =
        BROKERS.stream()
            .map(TestBroker::name)
            .flatMap(name -> Stream.of("source-connectors/" + name, "sink-connectors/" + name))
            .map(PluginJar::of)
            .toArray(Path[]::new);
    worker =
        ConnectWorkerProcess.start(
            WorkerSettings.of(kafka)
                .withStockDefaults()
                .withLongSession()
                .withProperty("offset.flush.interval.ms", "1000")
                .withPlugin(plugins),
            "768m");
    Path tools =
        Files.writeString(
            folder.resolve("tools"), "-cp \"" + System.getProperty("java.class.path") + "\"");
    var servers = new TeamMove.Servers(kafka, worker.rest(), tools);
    for (TestBroker broker : BROKERS) {
      begin(servers, broker, Way.CONSUMER_GROUP);
      begin(servers, broker, Way.SHARE_GROUP);
    }
    begin(servers, BROKERS.getFirst(), Way.SHARE_GROUP_THAT_CANNOT_FINISH);
    begin(servers, BROKERS.getFirst(), Way.SINK_FOR_ALL_TEAMS);
  }

  private static void begin(TeamMove.Servers servers, TestBroker broker, Way way)
      throws IOException {
    Path own = Files.createDirectory(folder.resolve(broker.name() + way));
    MOVES.put(broker.name() + way, THREADS.submit(new TeamMove(servers, broker, way, own)::run));
  }

  @AfterAll
  static void stop() {
    THREADS.shutdownNow();
    if (worker != null) {
      worker.close();
    }
    if (kafka != null) {
      kafka.close();
    }
    BROKERS.forEach(TestBroker::close);
  }

  @ParameterizedTest
  @CsvSource({
    "rabbitmq, CONSUMER_GROUP",
    "rabbitmq, SHARE_GROUP",
    "rabbitmq, SINK_FOR_ALL_TEAMS",
    "sqs, CONSUMER_GROUP",
    "sqs, SHARE_GROUP",
    "servicebus, CONSUMER_GROUP",
    "servicebus, SHARE_GROUP"
  })
  void eachJobIsDoneOnce(String broker, Way way) throws Exception {
    Jobs jobs = finish(broker, way);

    assertThat(jobs.done()).containsExactlyInAnyOrderElementsOf(jobs.sent());
  }

  @Test
  void aShareGroupThatCannotFinishLosesNoJobAndRepeatsOnlyItsLastOnes() throws Exception {
    Jobs jobs = finish("rabbitmq", Way.SHARE_GROUP_THAT_CANNOT_FINISH);

    assertThat(jobs.done()).hasSameElementsAs(jobs.sent());
    assertThat(jobs.byOld()).doesNotHaveDuplicates();
    assertThat(jobs.byNew())
        .doesNotHaveDuplicates()
        .as("jobs that were not repeated")
        .anyMatch(job -> !jobs.byOld().contains(job));
  }

  /** Waits for a move, and asserts what holds for every way back. */
  private static Jobs finish(String broker, Way way) throws Exception {
    Jobs jobs = MOVES.get(broker + way).get();
    System.out.printf(
        "%s %s: %d jobs, %d by old workers, %d by new ones%n",
        broker, way, jobs.sent().size(), jobs.byOld().size(), jobs.byNew().size());
    assertThat(jobs.byNew())
        .anyMatch(job -> job.endsWith("queue"))
        .anyMatch(job -> job.endsWith("topic"));
    assertThat(jobs.byOtherTeam()).containsExactlyInAnyOrderElementsOf(jobs.sent());
    return jobs;
  }
}
