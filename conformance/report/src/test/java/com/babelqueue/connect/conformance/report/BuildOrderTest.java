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
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Modules may be built side by side, so the report must wait for every module that runs cases. */
class BuildOrderTest {
  private static final Path ROOT = Path.of(System.getProperty(SuiteDirectories.ROOT_PROPERTY));
  private static final Pattern MODULE = Pattern.compile("<module>([^<]+)</module>");
  private static final Pattern ARTIFACT = Pattern.compile("<artifactId>([^<]+)</artifactId>");

  /** A use of these types, not their name in a string. */
  private static final Pattern RUNS_CASES =
      Pattern.compile("\\b(SuiteTests|SourceConformance|SinkConformance)\\b(?!\")");

  @Test
  void waitsForEveryModuleThatRunsCases() throws IOException {
    Map<String, Path> modules =
        MODULE
            .matcher(Files.readString(ROOT.resolve("pom.xml")))
            .results()
            .map(found -> ROOT.resolve(found.group(1)))
            .collect(Collectors.toMap(BuildOrderTest::artifact, module -> module));
    List<String> running =
        modules.keySet().stream().filter(name -> runsCases(modules.get(name))).toList();

    assertThat(running).hasSizeGreaterThan(10);
    assertThat(waitedFor("babelqueue-connect-report", modules)).containsAll(running);
  }

  /** What a module's POM names, what the POMs of these name, and so on. */
  private static Set<String> waitedFor(String artifact, Map<String, Path> modules) {
    Set<String> waitedFor = new HashSet<>();
    Deque<String> open = new ArrayDeque<>(List.of(artifact));
    while (!open.isEmpty()) {
      ARTIFACT
          .matcher(text(modules.get(open.remove()).resolve("pom.xml")))
          .results()
          .map(found -> found.group(1))
          .filter(modules::containsKey)
          .filter(waitedFor::add)
          .forEach(open::add);
    }
    return waitedFor;
  }

  private static boolean runsCases(Path module) {
    Path tests = module.resolve("src/test/java");
    if (!Files.isDirectory(tests)) {
      return false;
    }
    try (Stream<Path> files = Files.walk(tests)) {
      return files
          .filter(file -> file.toString().endsWith(".java"))
          .anyMatch(file -> RUNS_CASES.matcher(text(file)).find());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String artifact(Path module) {
    // The first is the parent's.
    return ARTIFACT
        .matcher(text(module.resolve("pom.xml")))
        .results()
        .skip(1)
        .map(MatchResult::group)
        .findFirst()
        .map(element -> element.replaceAll("<[^>]+>", ""))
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
