package com.babelqueue.connect.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.cli.console.Times;
import com.babelqueue.connect.harness.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Help, usage errors, and a Kafka that cannot be reached. */
class MainTest {
  @TempDir Path folder;

  private final String closed = "127.0.0.1:" + FreePorts.next();

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "init",
        "check",
        "preview",
        "apply",
        "status",
        "restart",
        "find",
        "dlq",
        "dlq list",
        "dlq show",
        "dlq redrive",
        "completion"
      })
  void everyHelpHasExamplesAndFitsEightyColumns(String command) {
    Run run = InProcess.piped((Object[]) (command + " --help").strip().split(" ", -1)).exits(0);

    assertThat(run.out()).contains("Example", "babelqueue-connect ").doesNotContain("\u001b");
    assertThat(run.out().lines()).allMatch(line -> line.length() <= 80);
  }

  @Test
  void completesCommandsOptionsAndBrokers() {
    assertThat(InProcess.piped("completion").exits(0).out())
        .contains("complete -F", "redrive", "--bootstrap-server", "servicebus");
  }

  @Test
  void withoutACommandShowsTheHelp() {
    assertThat(InProcess.piped().exits(2).err()).contains("Usage:", "status");
  }

  @ParameterizedTest
  @CsvSource({
    "dlq lst t, did you mean list",
    "dlq list, TOPIC",
    "find t, --id or --contains",
    "dlq list t --since yesterday, such as 2h",
    "dlq list t --since 1h --until 2h, earlier",
    "dlq list t --timeout 0, such as 30s",
    "dlq list t --password hunter2, --password",
    "dlq list t --password=hunter2, --password",
    "dlq show t 17, PARTITION:OFFSET",
    "dlq redrive t --to t, another topic",
    "dlq redrive t --max 0, at least 1"
  })
  void wrongUsageIsOneLine(String command, String words) {
    String[] args = (command + " --bootstrap-server " + closed).split(" ", -1);

    assertThat(InProcess.piped((Object[]) args).failure(2))
        .contains(words, "--help")
        .doesNotContain("hunter2");
  }

  @ParameterizedTest
  @CsvSource({
    "restart x --dry-run,",
    "pause x,",
    "check x -x,",
    "check x --yaml,",
    "check x --ofline, --offline",
    "check x --wroker=h, --worker",
    "check x -json, --json",
    "check x --bootstrap, --bootstrap-server",
    "stauts, status"
  })
  void suggestsOnlyASimilarWord(String command, String meant) {
    assertThat(InProcess.piped((Object[]) command.split(" ", -1)).failure(2))
        .matches(
            "error: Unknown argument \\S+"
                + (meant == null ? "" : "; did you mean " + meant)
                + "\\. See .*");
  }

  @Test
  void anUnreachableKafkaIsOneLine() {
    assertThat(
            InProcess.piped("dlq", "list", "t", "--bootstrap-server", closed, "--timeout", "1s")
                .failure(1))
        .contains(closed, "did not respond", "--bootstrap-server");
    assertThat(InProcess.piped("dlq", "list", "t", "--bootstrap-server", "127.0.0.1").failure(1))
        .contains("host:9092");
  }

  @ParameterizedTest
  @CsvSource({
    "security.protocol=TLS, security.protocol",
    "security.protocol=SSL|ssl.truststore.location=no-such.jks, no-such.jks",
    "security.protocol=SASL_PLAINTEXT|sasl.mechanism=PLAIN|sasl.jaas.config=a required hunter2;, sasl.jaas.config",
    "security.protocol=SASL_SSL|sasl.mechanisms=PLAIN|sasl.username=me|sasl.password=hunter2, librdkafka"
  })
  void aBrokenClientFileIsOneLineWithoutItsSecrets(String lines, String words) throws IOException {
    Path file = Files.writeString(folder.resolve("client"), "\ufeff" + lines.replace("|", "\r\n"));

    assertThat(
            InProcess.piped(
                    "dlq", "list", "t", "--bootstrap-server", closed, "--command-config", file)
                .failure(1))
        .contains("--command-config", words)
        .doesNotContain("hunter2");
  }

  @ParameterizedTest
  @CsvSource({
    "90m, 2026-01-31T10:30:00Z",
    "2026-01-02, 2026-01-02T00:00:00Z",
    "2026-01-02 08:00, 2026-01-02T08:00:00Z",
    "2026-01-02T08:00:00+02:00, 2026-01-02T06:00:00Z",
    "90,"
  })
  void readsTimesAsPeopleTypeThem(String text, Instant time) {
    assertThat(Times.point(text, InProcess.CLOCK)).isEqualTo(time);
  }

  @Test
  void anUnderscoreInTheWorkersHostIsNamed() {
    assertThat(InProcess.piped("status", "--worker", "my_worker:8083").failure(1))
        .contains("--worker", "underscore");
  }
}
