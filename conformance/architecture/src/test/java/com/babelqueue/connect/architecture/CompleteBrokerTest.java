package com.babelqueue.connect.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Names all that a broker still lacks. It reads only files, so a new broker can begin with an empty
 * folder in {@code brokers}. The existing brokers pass, which keeps the list current.
 */
class CompleteBrokerTest {
  private static final Path ROOT = Path.of(System.getProperty("babelqueue.root", ""));
  private static final String DIALECTS =
      "brokers/common/src/main/java/com/babelqueue/connect/broker/model/dialect";

  private static final String RULES = DIALECTS.replace("/model/", "/rules/");

  /** The contracts that do not apply to a broker. */
  private static final Map<String, Set<String>> NOT_APPLICABLE =
      Map.of(
          // The connectors of these cloud services have no TLS settings.
          "TlsContract", Set.of("sqs", "servicebus"),
          // BabelQueue's suite has no cases for a consumer of this broker.
          "SourceConformance", Set.of("rabbitmq"));

  /** Matches strings that are listed one after another. */
  private static final Pattern LISTED = Pattern.compile("(?:\"\\w+\",\\s*)++(?:\"\\w+\")?");

  private final List<String> lacking = new ArrayList<>();

  static Set<String> brokers() throws IOException {
    Set<String> names = new TreeSet<>();
    for (String parent : List.of("brokers", "source-connectors", "sink-connectors")) {
      try (Stream<Path> folders = Files.list(ROOT.resolve(parent))) {
        folders
            .filter(Files::isDirectory)
            .forEach(folder -> names.add(folder.getFileName().toString()));
      }
    }
    names.removeAll(Set.of("common", "runtime", "reinject"));
    return names;
  }

  @ParameterizedTest
  @MethodSource("brokers")
  void lacksNothing(String broker) throws IOException {
    checkSharedPart(broker);
    checkConnector(broker, "source", "Source");
    checkConnector(broker, "sink", "Sink");
    checkReceiver(broker);
    checkTestBroker(broker);
    checkManual(broker);
    checkListsOfBrokers(broker);

    assertThat(lacking)
        .withFailMessage("The broker %s still lacks:%n- %s", broker, String.join("\n- ", lacking))
        .isEmpty();
  }

  private void checkSharedPart(String broker) {
    String module = "brokers/" + broker;
    needModule(module, "pom.xml", module);
    need(
        module + "/src/main",
        "\\bBrokerBinding\\b",
        "a BrokerBinding, for envelope fields and message properties");
    need(
        DIALECTS,
        "(?i)record " + broker + "Dialect\\b",
        "a BrokerDialect that is named after the broker");
    need(
        DIALECTS + "/Dialects.java",
        "(?i)new " + broker + "Dialect\\b",
        "its dialect in the list ALL");
    if (has(RULES, "(?i)class " + broker + "Rules\\b")) {
      need(
          RULES + "/DialectRules.java",
          "(?i)new " + broker + "Rules\\b",
          "its rules in the list of ask");
    }
    if (!ArrowsTest.CLIENTS.containsKey(broker)) {
      lacking.add("ArrowsTest.CLIENTS: the packages of its client");
    }
  }

  private void checkConnector(String broker, String direction, String title) {
    String module = direction + "-connectors/" + broker;
    needModule(module, "pom.xml", module);
    for (String type : List.of("%sConfig", "Bridge%sConnector", "Bridge%sTask", "%sPreview")) {
      needSubclass(module + "/src/main", type.formatted(title));
    }
    need(
        "%s/src/main/resources/META-INF/services/org.apache.kafka.connect.%s.%sConnector"
            .formatted(module, direction, title),
        "Connector",
        "the connector's class name");
    need(
        "config-examples/%s-%s.json".formatted(broker, direction),
        "\"" + broker + "\\.",
        "the example that init starts from, with the address as the broker's first setting");
    needArtifact("conformance/connectors", direction + "-" + broker);
    needSuite(module);
    for (String contract :
        List.of("%sContract", "%sPluginContract", "%sConformance", "SettingsReferenceContract")) {
      needContract(broker, contract.formatted(title), module);
    }
    need(
        "conformance/compatibility/snapshot/%s-%s.txt".formatted(direction, broker),
        "",
        "the released names for ReleasedNamesIT; empty until the first release");
  }

  private void checkReceiver(String broker) {
    String source = "source-connectors/" + broker;
    needContract(broker, "ReceiverContract", source);
    needContract(broker, "FlowContract", source);
    need(
        source + "/src/test",
        "ListedMetadata\\.",
        "a test that compares its metadata through ListedMetadata");
  }

  private void checkTestBroker(String broker) {
    String module = "conformance/brokers/" + broker;
    needModule(module, "conformance/pom.xml", "brokers/" + broker);
    need(module + "/src/main", "(implements|extends) \\w*TestBroker\\b", "a TestBroker");
    need(
        module + "/src/main/resources",
        "Scene\\b",
        "a Scene for the quickstart, in META-INF/services");
    need(
        module + "/src/main/resources",
        "Loops\\b",
        "BareLoops for the benchmarks, in META-INF/services");
    needSuite(module);
    String source = "source-connectors/" + broker;
    String sink = "sink-connectors/" + broker;
    needContract(broker, "RoundTripContract", sink, source);
    needContract(broker, "TlsContract", "brokers/" + broker, module, source, sink);
    needArtifact("conformance/deployment", "testbroker-" + broker);
    needArtifact("conformance/all-brokers", "testbroker-" + broker);
    needSharedContract(broker, "DeploymentContract", "conformance/deployment");
    needSharedContract(broker, "PreviewContract", "conformance/command-line");
  }

  private void checkManual(String broker) {
    String page = "brokers/" + broker + ".md";
    for (String heading : List.of("Get started", "Permissions", "Troubleshooting", "Settings")) {
      need("docs/" + page, "(?m)^## " + heading + "$", "the section \"" + heading + "\"");
    }
    need("mkdocs.yml", Pattern.quote(page), "an entry for " + page);
    need("README.md", Pattern.quote(page), "a link to docs/" + page);
  }

  /** Finds the tests and tools that list every broker but this one. */
  private void checkListsOfBrokers(String broker) throws IOException {
    List<String> others =
        brokers().stream()
            .filter(other -> !other.equals(broker))
            .map(other -> '"' + other + '"')
            .toList();
    for (String path : Modules.paths(ROOT)) {
      for (Path source : new Module(path, ROOT.resolve(path)).sources()) {
        String text = read(source);
        if (others.stream().allMatch(text::contains)
            && LISTED
                .matcher(text)
                .results()
                .map(MatchResult::group)
                .anyMatch(
                    list -> others.stream().allMatch(list::contains) && !list.contains(broker))) {
          lacking.add(ROOT.relativize(source) + ": its name in the list of brokers");
        }
      }
    }
  }

  private void needModule(String module, String parent, String listedAs) {
    need(module + "/pom.xml", "", "the module");
    need(parent, "<module>" + listedAs + "</module>", "the module " + listedAs);
  }

  private void needArtifact(String module, String artifact) {
    need(
        module + "/pom.xml",
        ">babelqueue-connect-" + artifact + "<",
        "a dependency on babelqueue-connect-" + artifact);
  }

  private void needSuite(String module) {
    need(".ci/suites", "(?m)^\\S+ +" + module + "$", "a suite for " + module);
  }

  private void needSubclass(String folder, String type) {
    need(folder, subclassOf(type), "a subclass of " + type);
  }

  /** Requires a subclass in the tests of any of the modules, and suggests the first. */
  private void needContract(String broker, String contract, String... modules) {
    if (!NOT_APPLICABLE.getOrDefault(contract, Set.of()).contains(broker)
        && Stream.of(modules)
            .noneMatch(module -> has(module + "/src/test", subclassOf(contract)))) {
      lacking.add(modules[0] + "/src/test: a subclass of " + contract);
    }
  }

  /** Requires a subclass in a module that tests all brokers. */
  private void needSharedContract(String broker, String contract, String module) {
    need(
        module + "/src/test",
        "(?i)class " + broker + "\\w*\\s+" + subclassOf(contract),
        "a subclass of " + contract + " that is named after the broker");
  }

  private static String subclassOf(String type) {
    return "extends " + type + "\\b";
  }

  private void need(String path, String regex, String what) {
    if (!has(path, regex)) {
      lacking.add(path + ": " + what);
    }
  }

  /** Whether the file, or any file in the folder, has a match. */
  private static boolean has(String path, String regex) {
    if (!Files.exists(ROOT.resolve(path))) {
      return false;
    }
    try (Stream<Path> files = Files.walk(ROOT.resolve(path))) {
      return files
          .filter(Files::isRegularFile)
          .map(CompleteBrokerTest::read)
          .anyMatch(Pattern.compile(regex).asPredicate());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String read(Path file) {
    try {
      // Every byte is valid in this charset, and the patterns are ASCII.
      return Files.readString(file, StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
