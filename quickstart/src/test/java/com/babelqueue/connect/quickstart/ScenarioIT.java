package com.babelqueue.connect.quickstart;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.SystemTest;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Demonstrations as a person sees them, with real workers and brokers. */
@SystemTest
class ScenarioIT {
  private static final String MARK = "/18 ";

  @TempDir private Path folder;

  @Test
  void eachMessageIsCountedOnceThoughTheWorkerIsKilled() throws InterruptedException {
    assertThat(play(Scenario.EXACTLYONCE))
        .contains("the worker is killed")
        .contains("10,000 of 10,000 messages arrived, 0 of them twice");
  }

  /** Also on the stand-in for RabbitMQ, where there is nothing else. */
  @Test
  void everyMessageOfTheRoundTripComesBack() throws InterruptedException {
    assertThat(play(Scenario.ROUNDTRIP, "rabbitmq")).contains("3 of 3 messages arrived");
  }

  /** The three files of config-examples. */
  @Test
  void everyStepOfTheRetryLoopIsShown() throws InterruptedException {
    String shown = play(Scenario.RETRY);

    assertThat(steps(shown))
        .as(shown)
        .containsExactly(
            "queue quickstart",
            "topic orders attempts 0",
            "topic orders.retry.1 attempts 1",
            "topic orders attempts 1",
            "topic orders.retry.2 attempts 2",
            "queue quickstart",
            "topic orders attempts 2",
            "queue quickstart attempts 2",
            "queue quickstart",
            "topic orders attempts 0",
            "topic orders.retry.1 attempts 1",
            "topic orders attempts 1",
            "topic orders.retry.2 attempts 2",
            "topic orders attempts 2",
            "topic orders.dlq attempts 3",
            "queue quickstart",
            "topic orders attempts 0",
            "queue quickstart attempts 0");
    assertThat(shown)
        .contains("bq-delay=1000  bq-original-topic=orders", "bq-delay=6000", "x-attempts=2")
        .contains("reason=failed  attempts=3  original_queue=orders", "bq-replay-bypass=1")
        .contains("put in for this run: retry.tiers=1s,6s,5m,30m", "(redrive.json) is RUNNING")
        .contains("18 of 18 steps went as they must")
        .endsWith("cli/babelqueue-connect dlq redrive orders.dlq" + System.lineSeparator());
  }

  private String play(Scenario scenario, String... brokers) throws InterruptedException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    QuickstartSettings settings =
        new QuickstartSettings(
            Path.of(System.getProperty("babelqueue.root")),
            folder.resolve("quickstart.log"),
            folder.resolve("quickstart.passed"),
            scenario,
            List.of(brokers),
            Optional.empty(),
            false);
    Screen screen =
        new Screen(new PrintStream(bytes, true, StandardCharsets.UTF_8), false, System::nanoTime);
    boolean good;
    try (QuickstartRun run = new QuickstartRun(settings, screen, new StopSignal())) {
      good = run.run();
    }
    String shown = bytes.toString(StandardCharsets.UTF_8);
    assertThat(good).as(shown).isTrue();
    return shown;
  }

  /** The columns of the numbered lines before their texts. */
  private static List<String> steps(String shown) {
    return shown
        .lines()
        .filter(line -> line.contains(MARK))
        .map(line -> line.substring(23, 55).trim().replace("attempts", " attempts"))
        .map(columns -> String.join(" ", columns.trim().split(" +")))
        .toList();
  }
}
