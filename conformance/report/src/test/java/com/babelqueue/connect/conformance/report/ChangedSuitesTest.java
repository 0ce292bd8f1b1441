package com.babelqueue.connect.conformance.report;

import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code .ci/suite --changed}, in a repository with our scripts and tables. Needs bash and git. */
@SystemTest
class ChangedSuitesTest {
  private static final Path ROOT = Path.of(System.getProperty("babelqueue.root"));
  private static final String COMMIT =
      "git add -A && git -c user.name=t -c user.email=t@example.com -c commit.gpgsign=false"
          + " commit -qm change";

  @TempDir Path repository;
  @TempDir Path output;

  @BeforeEach
  void createRepository() throws Exception {
    Files.createDirectory(repository.resolve(".ci"));
    for (String file : ROOT.resolve(".ci").toFile().list()) {
      Files.copy(ROOT.resolve(".ci/" + file), repository.resolve(".ci/" + file), COPY_ATTRIBUTES);
    }
    for (String broker : ROOT.resolve("conformance/brokers").toFile().list()) {
      write("conformance/brokers/" + broker + "/pom.xml");
    }
    write("brokers/sqs/src/main/Moved.java");
    run("git init -q && " + COMMIT + " && git branch base");
  }

  @Test
  void aBrokersCodeTouchesItsSuitesAndNoOtherBrokers() throws Exception {
    write("source-connectors/artemis/src/main/Receiver.java");

    assertThat(touched())
        .contains("artemis", "artemis-sink", "artemis-faults", "status")
        .noneMatch(suite -> suite.matches("(sqs|rabbitmq|servicebus|pulsar|redis).*"));
  }

  @Test
  void sharedCodeTouchesEverySuite() throws Exception {
    write("brokers/common/src/main/Retry.java");
    run(COMMIT);

    assertThat(touched()).isEqualTo(run(".ci/suite")).hasSizeGreaterThan(30);
  }

  @Test
  void aTestTouchesOnlyTheSuitesOfItsModule() throws Exception {
    write("brokers/common/src/test/RetryTest.java");

    assertThat(touched()).containsExactly("kafka");
  }

  @Test
  void aMovedFileTouchesTheSuitesOfBothModules() throws Exception {
    run("mkdir brokers/pulsar && git mv brokers/sqs/src brokers/pulsar && " + COMMIT);

    assertThat(touched()).contains("sqs", "pulsar", "pulsar-4");
  }

  @Test
  void aPageTouchesOnlyTheSuiteThatRunsItsText() throws Exception {
    write("docs/comparison.md");
    assertThat(touched()).isEmpty();

    write("docs/move-team.md");
    assertThat(touched()).containsExactly("move");
  }

  @Test
  void anUnknownBaseIsAnError() throws Exception {
    assertThat(run(".ci/suite --changed nowhere || echo failed")).containsExactly("failed");
  }

  private List<String> touched() throws Exception {
    return run(".ci/suite --changed base");
  }

  private void write(String file) throws IOException {
    Files.createDirectories(repository.resolve(file).getParent());
    Files.writeString(repository.resolve(file), file);
  }

  private List<String> run(String command) throws Exception {
    Process process =
        new ProcessBuilder("bash", "-c", command)
            .directory(repository.toFile())
            .redirectOutput(output.resolve("out").toFile())
            .redirectError(output.resolve("err").toFile())
            .start();
    assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
    assertThat(process.exitValue()).as(Files.readString(output.resolve("err"))).isZero();
    return Files.readAllLines(output.resolve("out"));
  }
}
