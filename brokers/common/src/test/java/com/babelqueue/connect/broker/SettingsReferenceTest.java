package com.babelqueue.connect.broker;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.message.DeadLetterReason;
import com.babelqueue.connect.broker.metrics.Intake;
import com.babelqueue.connect.contract.SettingsReference;
import com.babelqueue.connect.envelope.Refusal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The pages of metrics and of dead-letter reasons say what the shipped code has. They read its
 * source, since no class path can hold all brokers' clients.
 */
class SettingsReferenceTest {

  private static final Path ROOT = Path.of(System.getProperty("babelqueue.root"));

  /** The headings of the beans; any other is named after its interface. */
  private static final Map<String, String> BEANS =
      Map.of(
          "TaskState", "Every source-task and sink-task",
          "SourceMetrics", "source-task",
          "SinkMetrics", "sink-task",
          "ReinjectMetrics", "reinject-task",
          "OutboundHeaders", "artemis-headers");

  private static final String JAVADOC = "/\\*\\*((?:(?!\\*/).)*+)\\*/\\s*";
  private static final Pattern GETTER =
      Pattern.compile(
          "(?:" + JAVADOC + ")?^ +(\\w[\\w<>, ]*) (?:get|is)(\\w+)\\(\\);",
          Pattern.DOTALL | Pattern.MULTILINE);
  private static final Pattern CONSTANT =
      Pattern.compile(JAVADOC + "([A-Z_]+)[,;]", Pattern.DOTALL);

  /** A call that takes a reason, up to its first argument that is a literal or a constant. */
  private static final Pattern REASON =
      Pattern.compile(
          "\\b(?:rejected|refused|unroutable|reject|refuse|Unfit\\w*|Poison|RecordError)\\("
              + "(?:\\s*[a-z][\\w.]*(?:\\(\\))?,|\\s*List\\.of\\(\\),)*\\s*(?:\"([a-z][a-z0-9_]*)\"|((?:\\w+\\.)?[A-Z_]+))[,)]");

  private static final Pattern CODE = Pattern.compile("String ([A-Z_]+) = \"([a-z][a-z0-9_]*)\";");

  /** The text of each shipped class, by its path. */
  private static Map<Path, String> shipped() throws IOException {
    Map<Path, String> sources = new TreeMap<>();
    List<Path> modules = new ArrayList<>(List.of(ROOT.resolve("smt")));
    for (String folder : List.of("brokers", "source-connectors", "sink-connectors")) {
      try (Stream<Path> children = Files.list(ROOT.resolve(folder))) {
        children
            .filter(child -> Files.isDirectory(child.resolve("src/main/java")))
            .forEach(modules::add);
      }
    }
    for (Path module : modules) {
      try (Stream<Path> files = Files.walk(module.resolve("src/main/java"))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          sources.put(file, Files.readString(file));
        }
      }
    }
    return sources;
  }

  private static String name(Path file) {
    return file.getFileName().toString().replace(".java", "");
  }

  private static void assertPublished(String page, String text) throws IOException {
    assertThat(SettingsReference.isPublished(ROOT.resolve("docs/reference/" + page), text))
        .as("docs/reference/%s is stale; run this test with -Dbabelqueue.docs.write=true", page)
        .isTrue();
  }

  @Test
  void everyMetricIsInTheReference() throws IOException {
    Map<String, String> sections = new LinkedHashMap<>();
    StringBuilder intake = new StringBuilder("| Value | Meaning |\n| --- | --- |\n");
    shipped()
        .forEach((file, source) -> {
          if (name(file).endsWith("MXBean")) {
            String bean = name(file).replace("MXBean", "");
            sections.put(BEANS.getOrDefault(bean, bean), attributes(source));
          } else if (name(file).equals("Intake")) {
            CONSTANT
                .matcher(source)
                .results()
                .forEach(value ->
                    intake.append(
                        "| `"
                            + Intake.valueOf(value.group(2))
                            + "` | "
                            + plain(value.group(1))
                            + " |\n"));
          }
        });
    Map<String, String> ordered = new LinkedHashMap<>();
    Stream.of("TaskState", "SourceMetrics", "SinkMetrics")
        .map(BEANS::get)
        .forEach(heading -> ordered.put(heading, sections.get(heading)));
    ordered.putAll(sections);
    ordered.put("Values of Intake", intake.toString());

    assertPublished(
        "metrics.md",
        SettingsReference.page(
            "Metrics",
            "JMX beans are named `babelqueue.connect:type=TYPE,connector=NAME,task=N`, with the types below. Counters"
                + " start at 0 with the task. From Kafka 4.1 on, the numbers and texts of source and sink tasks are also"
                + " among the worker's own metrics (`kafka.connect:type=plugins`), with names such as `in-flight-messages`."
                + " There `queue-depth` has the tag `queue`, and a counter by topic or queue is the sum of all.",
            ordered));
  }

  private static String attributes(String source) {
    StringBuilder table =
        new StringBuilder("| Attribute | Type | Meaning |\n| --- | --- | --- |\n");
    for (MatchResult getter : GETTER.matcher(source).results().toList()) {
      assertThat(getter.group(1)).as("the Javadoc of the metric " + getter.group(3)).isNotBlank();
      String type =
          getter.group(2).startsWith("Map") ? "table" : getter.group(2).toLowerCase(Locale.ROOT);
      table.append(
          "| `" + getter.group(3) + "` | " + type + " | " + plain(getter.group(1)) + " |\n");
    }
    return table.toString();
  }

  private static String plain(String javadoc) {
    return javadoc
        .replaceAll("\\s*\\n\\s*\\*?\\s*", " ")
        .replaceAll("\\{@(?:code|link) #?([^}]*)}", "`$1`")
        .replace("<p>", "")
        .strip();
  }

  @Test
  void everyReasonIsExplained() throws IOException {
    Map<Path, String> sources = shipped();
    Map<String, String> constants = new HashMap<>();
    sources.forEach((file, source) ->
        CODE.matcher(source)
            .results()
            .forEach(code -> constants.put(name(file) + "." + code.group(1), code.group(2))));
    // The Redis sink composes these of the queue's type, so no search finds them.
    Set<String> codes = new TreeSet<>(Set.of("no_list", "no_stream"));
    Stream.of(Refusal.values()).map(Refusal::code).forEach(codes::add);
    constants.forEach((constant, code) -> {
      if (constant.matches("(Poison|RecordError)\\..*|.*[._]REASON")) {
        codes.add(code);
      }
    });
    sources.forEach((file, source) ->
        REASON
            .matcher(source)
            .results()
            .map(call ->
                call.group(1) != null
                    ? call.group(1)
                    : constants.getOrDefault(
                        call.group(2), constants.get(name(file) + "." + call.group(2))))
            .filter(Objects::nonNull)
            .forEach(codes::add));
    assertThat(codes)
        .as("what the search must find")
        .contains(
            "no_route", "illegal", "entity_disabled", "no_mesh_event", "dropped", "empty_body");

    assertThat(codes.stream().filter(code -> DeadLetterReason.of(code).isEmpty()))
        .as("reasons that dead-letter-reasons.txt lacks")
        .isEmpty();
    assertThat(DeadLetterReason.ALL).extracting(DeadLetterReason::code).doesNotHaveDuplicates();
  }

  @Test
  void everyReasonIsInTheReference() throws IOException {
    Map<String, String> sections = new LinkedHashMap<>();
    List.of("Sources and sinks", "Sources", "Sinks", "Transforms")
        .forEach(
            heading -> sections.put(heading, "| Reason | Cause | Remedy |\n| --- | --- | --- |\n"));
    for (DeadLetterReason reason : DeadLetterReason.ALL) {
      boolean sinks = reason.origin().contains("sinks");
      String heading =
          reason.origin().contains("sources")
              ? (sinks ? "Sources and sinks" : "Sources")
              : (sinks ? "Sinks" : "Transforms");
      sections.merge(
          heading,
          "| `"
              + reason.code()
              + "` | "
              + SettingsReference.cell(reason.cause())
              + " | "
              + SettingsReference.cell(reason.remedy())
              + " |\n",
          String::concat);
    }

    assertPublished(
        "dead-letter-reasons.md",
        SettingsReference.page(
            "Dead-letter reasons",
            "A dead letter has its reason in the header `bq-error-reason`, and details in `bq-error-detail`. Transforms also"
                + " give some reasons of sources and sinks. The SQS sink passes on other error codes of SQS as they are.",
            sections));
  }
}
