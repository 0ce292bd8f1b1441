package com.babelqueue.connect.quickstart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A script stands for Maven, and says what Maven says. */
@DisabledOnOs(OS.WINDOWS)
class MavenBuildTest {
  @TempDir private Path root;
  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

  private void build(String script) throws IOException, InterruptedException {
    Path maven = Files.createDirectories(root.resolve("bin")).resolve("mvn");
    Files.writeString(maven, "#!/bin/sh\n" + script);
    assertThat(maven.toFile().setExecutable(true)).isTrue();
    Screen screen =
        new Screen(new PrintStream(bytes, true, StandardCharsets.UTF_8), false, () -> 0L);
    List<String> options = List.of(root.toString(), "--settings=" + root + "/none", "-Da=b");
    new MavenBuild(root, options, root.resolve("log"), screen).run(List.of("smt", "brokers/sqs"));
  }

  @Test
  void showsHowFarItIsAndKeepsTheRestInTheLog() throws IOException, InterruptedException {
    build(
        """
        echo "$@"
        echo '[INFO] Building BabelQueue Connect: Amazon SQS 1.0.0       [2/15]'
        echo '[INFO] Downloaded from central: somewhere'
        """);

    assertThat(bytes.toString(StandardCharsets.UTF_8).lines().map(line -> line.substring(11)))
        .containsExactly(
            "build       reads the modules",
            "build       module 2 of 15: Amazon SQS",
            "build       done, 1 files downloaded");
    assertThat(Files.readAllLines(root.resolve("log")))
        .hasSize(3)
        .first()
        .asString()
        .startsWith("-Da=b ")
        .endsWith("--projects smt,brokers/sqs package");
  }

  @Test
  void failureIsToldInMavensWords() {
    assertThatThrownBy(() -> build("echo '[INFO] much'\necho '[ERROR] no space left'\nexit 1\n"))
        .isInstanceOf(QuickstartException.class)
        .hasMessage(
            "The build failed; all that Maven said is in %s\nno space left"
                .formatted(root.resolve("log")));
  }
}
