package com.babelqueue.connect.conformance.report;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.harness.SuiteTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Holds {@code .ci/suites} against the sources, since no class path has all test classes. */
class SuiteTableTest {
  private static final Path ROOT = Path.of(System.getProperty("babelqueue.root"));
  private static final SuiteTable TABLE = SuiteTable.read(ROOT);
  private static final Pattern MARK = Pattern.compile("(?m)^ *@(SystemTest|Variant)$");
  private static final Pattern PARENT = Pattern.compile("(?m)^[a-z ]*class \\w+\\s+extends (\\w+)");
  private static final List<TestClass> SYSTEM_TESTS = new ArrayList<>();

  private record TestClass(String module, String name) {}

  @BeforeAll
  static void findSystemTests() throws IOException {
    Map<String, String> contracts = sources(ROOT.resolve("conformance/testkit/src/main"));
    contracts.putAll(sources(ROOT.resolve("conformance/receivers/src/main")));
    for (Path module : BuildOrderTest.modulesBelow(ROOT).toList()) {
      Map<String, String> own = sources(module.resolve("src/test"));
      Map<String, String> visible = new HashMap<>(contracts);
      visible.putAll(own);
      String folder = ROOT.relativize(module).toString().replace('\\', '/');
      own.keySet().stream()
          .filter(name -> name.matches(".*(Test|IT)") && hasSystemTests(name, visible))
          .forEach(name -> SYSTEM_TESTS.add(new TestClass(folder, name)));
    }
  }

  @Test
  void everySystemTestIsInASuite() {
    assertThat(SYSTEM_TESTS)
        .contains(new TestClass("sink-connectors/redis", "RedisStreamSinkPluginIT"))
        .filteredOn(test -> TABLE.suiteOf(test.module(), test.name(), "anyMethod").isEmpty())
        .as("classes with system tests that .ci/suites lacks")
        .isEmpty();
  }

  @Test
  void everyRowNamesASystemTest() {
    assertThat(TABLE.rows())
        .filteredOn(
            row -> SYSTEM_TESTS.stream().noneMatch(test -> row.names(test.module(), test.name())))
        .as("rows of .ci/suites without a system test")
        .isEmpty();
  }

  /** Otherwise {@code .ci/suite --changed} would list nothing for a change in it. */
  @Test
  void everyModuleIsInThePathsOfASuite() throws IOException {
    String brokers = String.join("|", ROOT.resolve("conformance/brokers").toFile().list());
    List<Pattern> paths =
        Stream.concat(
                TABLE.rows().stream().map(row -> row.module() + "/"),
                Files.readAllLines(ROOT.resolve(".ci/suite-paths")).stream()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .map(line -> line.split(" ", 2)[0].replace("BROKER", "(" + brokers + ")")))
            .map(Pattern::compile)
            .toList();

    assertThat(BuildOrderTest.modulesBelow(ROOT))
        .map(module -> ROOT.relativize(module).toString().replace('\\', '/') + "/pom.xml")
        .contains("brokers/redis/pom.xml")
        .filteredOn(pom -> paths.stream().noneMatch(path -> path.matcher(pom).lookingAt()))
        .as("modules that neither .ci/suites nor .ci/suite-paths names")
        .isEmpty();
  }

  private static boolean hasSystemTests(String name, Map<String, String> sources) {
    String source = sources.getOrDefault(name, "");
    Matcher parent = PARENT.matcher(source);
    return MARK.matcher(source).find()
        || (parent.find() && hasSystemTests(parent.group(1), sources));
  }

  private static Map<String, String> sources(Path folder) throws IOException {
    Map<String, String> sources = new HashMap<>();
    if (Files.isDirectory(folder)) {
      try (Stream<Path> files = Files.walk(folder)) {
        for (Path file : files.filter(one -> one.toString().endsWith(".java")).toList()) {
          sources.put(file.getFileName().toString().replace(".java", ""), Files.readString(file));
        }
      }
    }
    return sources;
  }
}
