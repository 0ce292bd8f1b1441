package com.babelqueue.connect.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.ShippedBrokers;
import com.babelqueue.connect.harness.PluginJar;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The names of all releases, in {@code snapshot}, change only with a step in the changelog. {@code
 * -Dbabelqueue.golden.add=true} adds today's classes, settings and JMX attributes to it.
 */
class ReleasedNamesIT {
  private static final Path SNAPSHOT = Jars.MODULE.resolve("snapshot");
  private static final String TRANSFORMS = "smt";

  static Stream<String> plugins() {
    Stream<String> connectors =
        ShippedBrokers.names().stream()
            .flatMap(
                broker -> Stream.of("source-connectors/" + broker, "sink-connectors/" + broker));
    return Stream.concat(Stream.of(TRANSFORMS, "sink-connectors/reinject"), connectors);
  }

  @ParameterizedTest
  @MethodSource("plugins")
  void everyReleasedNameIsStillThere(String module) throws Exception {
    PluginNames today = PluginNames.of(PluginJar.of(module));
    Set<String> released = read(module);
    // Each connector's jar has the transforms too.
    Set<String> shared = module.equals(TRANSFORMS) ? new TreeSet<>() : read(TRANSFORMS);
    shared.removeIf(line -> line.startsWith("jar "));
    if (Boolean.getBoolean("babelqueue.golden.add")) {
      released.addAll(today.declared());
      released.removeAll(shared);
      Files.write(file(module), released);
    }
    released.addAll(shared);
    String steps = upgradeSteps();

    assertThat(released.stream().filter(line -> !today.has(line) && !isNamedIn(steps, line)))
        .as("released names that %s has lost or changed without an upgrade step", module)
        .isEmpty();
  }

  /** The first section of the changelog's newest release. */
  private static String upgradeSteps() throws IOException {
    return Files.readString(Jars.ROOT.resolve("CHANGELOG.md")).split("\n###? ", -1)[2];
  }

  /** Whether the text has a snapshot line's name as code. A setting's name follows its class. */
  private static boolean isNamedIn(String text, String line) {
    String[] words = line.split(" ", -1);
    String name = words[Math.min(2, words.length - 1)];
    return text.contains("`" + name + "`")
        || text.contains("`" + name + "=")
        || text.contains(".NAME." + name + "=");
  }

  @Test
  void allowsOnlyAChangeThatAStepNames() {
    String line = "setting RedisSourceConnector kafka.key STRING \"none\"";

    assertThat(isNamedIn("add `kafka.key=none`", line)).isTrue();
    assertThat(isNamedIn("add `kafka.key.fallback=none`", line)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "transform com.babelqueue.connect.transforms.Gone",
        "setting RedisSourceConnector max.in.flight.messages INT 1",
        "jmx-attribute SourceMetricsMXBean Gone long",
        "header bq-gone",
        "reason gone_for_good"
      })
  void noticesANameThatIsGone(String line) throws Exception {
    assertThat(PluginNames.of(PluginJar.of("source-connectors/redis")).has(line)).isFalse();
  }

  private static Set<String> read(String module) throws IOException {
    return new TreeSet<>(Files.readAllLines(file(module)));
  }

  private static Path file(String module) {
    return SNAPSHOT.resolve(module.replace("-connectors/", "-") + ".txt");
  }
}
