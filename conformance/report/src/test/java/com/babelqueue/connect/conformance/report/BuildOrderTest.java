package com.babelqueue.connect.conformance.report;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.conformance.SuiteDirectories;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Modules may be built side by side, so the report must wait for every module with tests. */
class BuildOrderTest {
  private static final Path ROOT = Path.of(System.getProperty(SuiteDirectories.ROOT_PROPERTY));
  private static final Pattern MODULE = Pattern.compile("<module>([^<]+)</module>");
  private static final Pattern ARTIFACT = Pattern.compile("<artifactId>([^<]+)</artifactId>");

  private static final Pattern PROFILES = Pattern.compile("(?s)<profiles>.*</profiles>");

  private final Map<String, Path> modules =
      modulesBelow(ROOT).collect(Collectors.toMap(BuildOrderTest::artifact, module -> module));

  @Test
  void waitsForEveryModuleWithTests() {
    List<String> tested =
        modules.keySet().stream()
            .filter(name -> Files.isDirectory(modules.get(name).resolve("src/test/java")))
            .toList();

    assertThat(tested).hasSizeGreaterThan(30);
    assertThat(waitedFor("babelqueue-connect-report", modules)).containsAll(tested);
  }

  /**
   * {@code mvn -Prelease -DskipTests} has no other modules, and would look for them in a registry.
   */
  @Test
  void modulesOfTheReleaseNeedTestModulesOnlyInAProfile() {
    List<Path> forTests = modulesBelow(ROOT.resolve("conformance")).toList();
    Predicate<String> released =
        name -> !forTests.contains(modules.get(name)) || name.endsWith("-connectors");

    assertThat(modules.keySet())
        .filteredOn(released)
        .isNotEmpty()
        .allSatisfy(name ->
            assertThat(
                    artifacts(
                        PROFILES
                            .matcher(text(modules.get(name).resolve("pom.xml")))
                            .replaceAll("")))
                .filteredOn(modules::containsKey)
                .as("dependencies of %s outside its profile `tests`", name)
                .allMatch(released));
  }

  static Stream<Path> modulesBelow(Path folder) {
    return MODULE
        .matcher(text(folder.resolve("pom.xml")))
        .results()
        .map(found -> folder.resolve(found.group(1)).normalize())
        .flatMap(module -> Stream.concat(Stream.of(module), modulesBelow(module)));
  }

  private static Stream<String> artifacts(String pom) {
    return ARTIFACT.matcher(pom).results().map(found -> found.group(1));
  }

  /** What a module's POM names, what the POMs of these name, and so on. */
  private static Set<String> waitedFor(String artifact, Map<String, Path> modules) {
    Set<String> waitedFor = new HashSet<>();
    Deque<String> open = new ArrayDeque<>(List.of(artifact));
    while (!open.isEmpty()) {
      artifacts(text(modules.get(open.remove()).resolve("pom.xml")))
          .filter(modules::containsKey)
          .filter(waitedFor::add)
          .forEach(open::add);
    }
    return waitedFor;
  }

  private static String artifact(Path module) {
    return artifacts(text(module.resolve("pom.xml")).replaceFirst("(?s)<parent>.*</parent>", ""))
        .findFirst()
        .orElseThrow();
  }

  private static String text(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
