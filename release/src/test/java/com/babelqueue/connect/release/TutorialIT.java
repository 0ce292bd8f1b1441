package com.babelqueue.connect.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.ChildProcess;
import com.babelqueue.connect.harness.FreePorts;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the commands of docs/tutorial.md as they stand, with the files of the release, and checks
 * that they print what the page shows below them. Here the servers have free ports, and a folder
 * made of Kafka's published jars takes the place of the download.
 */
@SystemTest
class TutorialIT {
  private static final Path KAFKA = StockKafka.advised();
  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final Duration STOP_LIMIT = Duration.ofSeconds(20);

  /** Commands, and what directly follows them: their output, or the line that a server logs. */
  private static final Pattern STEP =
      Pattern.compile(
          "(?s)```sh\\R(.*?)```\\s*(?:```(?:text|json)\\R(.*?)```|Wait for the line `(.*?)`)?");

  @TempDir Path folder;

  private final int kafkaPort = FreePorts.next();
  private final int workerPort = FreePorts.next();
  private final Deque<ChildProcess> servers = new ArrayDeque<>();

  /** What earlier commands have set in the terminal. */
  private final StringBuilder terminal = new StringBuilder();

  @Test
  void everyCommandPrintsWhatThePageShows() throws Exception {
    assumeTrue(ChildProcess.program("redis-cli").isPresent(), "needs redis-cli on the PATH");
    StockKafka stock = new StockKafka(KAFKA, folder);
    unpack(stock);
    try (RedisTestBroker redis = RedisTestBroker.start()) {
      String host = redis.address().getHostString();
      int port = redis.address().getPort();
      terminal.append(
          "redis-cli() { command redis-cli -h %s -p %d \"$@\"; }\n".formatted(host, port));
      String page =
          Files.readString(Path.of(System.getProperty("babelqueue.root"), "docs", "tutorial.md"))
              .replace("localhost:6379", host + ":" + port)
              .replace("localhost:9092", "localhost:" + kafkaPort)
              .replace("localhost:8083", "localhost:" + workerPort);
      List<MatchResult> steps = STEP.matcher(page).results().toList();
      assertThat(steps.getFirst().group(1)).contains("kafka_2.13-" + KAFKA.getFileName());

      for (MatchResult step : steps.subList(1, steps.size())) {
        if (step.group(3) == null) {
          run(step.group(1), step.group(2) == null ? "" : step.group(2));
        } else {
          startServer(step.group(1), step.group(3), stock.logging());
        }
      }

      for (String list : List.of("orders", "shipping", "shipping-de", "shipping-es")) {
        assertThat(redis.ready(list)).as("messages left in %s", list).isZero();
      }
    }
  }

  @AfterEach
  void stopServers() {
    servers.forEach(server -> server.stop(STOP_LIMIT));
  }

  /** Makes the folder that the reader has after downloading Kafka and copying the release there. */
  private void unpack(StockKafka stock) throws IOException {
    stock.bin();
    Files.writeString(
        Files.createDirectory(folder.resolve("config")).resolve("server.properties"),
        """
        process.roles=broker,controller
        node.id=1
        controller.quorum.bootstrap.servers=localhost:%2$d
        listeners=PLAINTEXT://localhost:%1$d,CONTROLLER://localhost:%2$d
        advertised.listeners=PLAINTEXT://localhost:%1$d,CONTROLLER://localhost:%2$d
        controller.listener.names=CONTROLLER
        log.dirs=%3$s
        offsets.topic.replication.factor=1
        group.initial.rebalance.delay.ms=0
        """
            .formatted(kafkaPort, FreePorts.next(), folder.resolve("data")));
    String archive = "babelqueue-kafka-connect-" + ReleaseFolder.VERSION + ".zip";
    for (String file : List.of(archive, "babelqueue-connect", "babelqueue-connect.jar")) {
      Files.copy(ReleaseFolder.file(file), folder.resolve(file));
    }
  }

  private void startServer(String commands, String ready, Path logging) {
    // With exec, stopping the shell stops the server.
    ProcessBuilder shell = shell(commands.strip().replaceFirst("[^\\n]*\\z", "exec $0"));
    shell.environment().put("KAFKA_OPTS", "-Dlog4j.configuration=" + logging.toUri());
    Path log = folder.resolve("server-" + servers.size() + ".log");
    ChildProcess server = ChildProcess.start("server", shell, log);
    servers.push(server);
    Await.until(
        "the server logs: " + ready,
        LIMIT,
        () -> !server.isAlive() || Files.readString(log).contains(ready));
    assertThat(server.isAlive()).as(server::outputTail).isTrue();
  }

  private void run(String commands, String shown) throws Exception {
    if (commands.startsWith("babelqueue-connect dlq list")) {
      // Connect writes a dead letter in the background.
      Await.until(shown, LIMIT, () -> lines(run(commands)).containsAll(lines(shown)));
    } else {
      assertThat(lines(run(commands))).as(commands).containsAll(lines(shown));
    }
    commands
        .lines()
        .filter(line -> line.startsWith("export "))
        .forEach(line -> terminal.append(line).append('\n'));
  }

  private String run(String commands) throws Exception {
    Path output = folder.resolve("output");
    Process process =
        shell(commands).redirectErrorStream(true).redirectOutput(output.toFile()).start();
    try {
      assertThat(process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS))
          .as("%s ends", commands)
          .isTrue();
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
    String printed = Files.readString(output);
    System.out.println("$ " + commands + printed);
    assertThat(process.exitValue()).as("%s printed %s", commands, printed).isZero();
    return printed;
  }

  private ProcessBuilder shell(String commands) {
    ProcessBuilder shell =
        new ProcessBuilder("bash", "-ec", terminal + commands).directory(folder.toFile());
    shell
        .environment()
        .putAll(
            Map.of(
                "JAVA_HOME",
                StockKafka.javaFor(KAFKA).toString(),
                "BABELQUEUE_WORKER",
                "http://localhost:" + workerPort,
                "BABELQUEUE_BOOTSTRAP_SERVER",
                "localhost:" + kafkaPort));
    return shell;
  }

  /** Without the widths of columns, ages such as {@code 5s}, and JSON's commas at line ends. */
  private static List<String> lines(String text) {
    return text.lines()
        .map(line -> line.replaceAll("\\b\\d+[sm]\\b|,$", "").replaceAll("\\s+", " ").strip())
        .filter(line -> !line.isEmpty())
        .toList();
  }
}
