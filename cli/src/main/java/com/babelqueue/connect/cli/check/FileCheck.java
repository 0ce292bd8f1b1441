package com.babelqueue.connect.cli.check;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.kafka.KafkaSettings;
import com.babelqueue.connect.broker.rules.ProducerSettings;
import com.babelqueue.connect.broker.rules.SourceWarnings;
import com.babelqueue.connect.broker.validation.ClusterCheck;
import com.babelqueue.connect.broker.validation.UnknownSettings;
import com.babelqueue.connect.cli.connector.ClusterMismatch;
import com.babelqueue.connect.cli.connector.ConnectorFile;
import com.babelqueue.connect.cli.connector.ConnectorState;
import com.babelqueue.connect.cli.connector.Problem;
import com.babelqueue.connect.cli.connector.ProducerTip;
import com.babelqueue.connect.cli.connector.TopicProblems;
import com.babelqueue.connect.cli.console.CommandFailure;
import com.babelqueue.connect.cli.console.Secrets;
import com.babelqueue.connect.cli.console.Terminal;
import com.babelqueue.connect.cli.console.Terminal.Style;
import com.babelqueue.connect.cli.console.TextFile;
import com.babelqueue.connect.cli.kafka.KafkaSession;
import com.babelqueue.connect.cli.kafka.OffsetSnapshot;
import com.babelqueue.connect.cli.status.BridgeStatus;
import com.babelqueue.connect.cli.status.Inspection;
import com.babelqueue.connect.cli.worker.Worker;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Checks a saved file: its text, the worker's validation, and its topics. For one thread. */
final class FileCheck {
  private static final String REQUIRED = "Missing required configuration";
  private static final String UNKNOWN = UnknownSettings.CHECK + ".";
  private static final Pattern PROVIDER = Pattern.compile("\\$\\{([\\w-]+):[^}]*}");

  private final Terminal terminal;
  private final Path file;
  private final boolean portable;
  private final List<ConnectorFile.Entry> entries;
  private final List<Problem> problems = new ArrayList<>();

  /** What was not checked, and why. */
  private final Set<String> unchecked = new LinkedHashSet<>();

  /** By name, for the sources whose topics were checked. */
  private final Map<String, ProducerSettings> producers = new HashMap<>();

  /** Reads the file. */
  FileCheck(Terminal terminal, Path file) {
    this.terminal = terminal;
    this.file = file;
    TextFile saved = TextFile.read(file);
    portable = saved.portable();
    entries = ConnectorFile.read(saved);
    entries.forEach(entry -> terminal.secrets().addSettings(entry.settings()));
  }

  List<ConnectorFile.Entry> entries() {
    return entries;
  }

  void run(Inspection servers) throws InterruptedException {
    List<ConnectorState> deployed = deployed(servers.worker());
    Topology topology =
        new Topology(deployed, entries.stream().map(ConnectorFile.Entry::connector).toList());
    List<ConnectorState> readable = new ArrayList<>();
    for (ConnectorFile.Entry entry : entries) {
      ConnectorState connector = entry.connector();
      List<Problem> mistakes = FileMistakes.in(entry);
      problems.addAll(mistakes);
      // What a worker says of a value with quotes or a comment would only mislead.
      if (entry.form() != ConnectorFile.Form.PROPERTIES
          || mistakes.stream().allMatch(Problem::isWarning)) {
        terminal.progress("Validating " + connector.name() + " ...");
        Map<String, String> config = new HashMap<>(connector.config());
        if (connector.isOurs()) {
          config.put(KafkaSettings.CHECK_TOPICS, "true");
          config.put(SourceWarnings.CHECK_JMX, "true");
          config.put(ClusterCheck.WORKER_KEY, servers.cluster());
          config.put(UnknownSettings.CHECK, "true");
        }
        problems.addAll(validate(servers.worker(), config));
        problems.addAll(topology.warnings(connector));
        readable.add(connector);
      }
    }
    KafkaSession kafka = servers.kafka();
    if (kafka == null) {
      unchecked.add("Its topics were not checked. Add --bootstrap-server.");
      return;
    }
    try {
      Optional<String> mismatch = kafka.mismatch(servers.cluster());
      if (mismatch.isPresent()) {
        unchecked.add("Its topics were not checked. " + mismatch.get());
      } else {
        checkTopics(kafka, readable, deployed);
      }
    } catch (BrokerException e) {
      unchecked.add("Its topics were not checked. " + kafka.explain(e));
    }
  }

  private List<ConnectorState> deployed(Worker worker) throws InterruptedException {
    try {
      return BridgeStatus.of(worker, null).connectors();
    } catch (CommandFailure e) {
      unchecked.add(
          "Whether another connector creates its topics or uses its queues is unknown. "
              + e.getMessage());
      return List.of();
    }
  }

  private void checkTopics(
      KafkaSession kafka, List<ConnectorState> connectors, List<ConnectorState> deployed)
      throws BrokerException, InterruptedException {
    Set<String> named = new TreeSet<>();
    connectors.forEach(connector -> named.addAll(TopicProblems.topicsOf(connector)));
    OffsetSnapshot topics = OffsetSnapshot.take(kafka, named, Set.of());
    List<ConnectorState> neighbours = new ArrayList<>(connectors);
    neighbours.addAll(deployed);
    TopicProblems rules = new TopicProblems(kafka, kafka.topics(), topics, neighbours);
    for (ConnectorState connector : connectors) {
      List<Problem> found = new ArrayList<>(rules.all(connector));
      // With kafka.bootstrap.servers the worker has looked, too.
      found.removeIf(
          problem -> !problem.isWarning() && hasProblem(problem.connector(), problem.setting()));
      problems.addAll(found);
      if (connector.isOurs() && connector.isSource()) {
        ProducerSettings rule = ProducerTip.ruleFor(connector, kafka);
        producers.put(connector.name(), rule);
        rule.aboveLimit()
            .filter(fault -> !hasProblem(connector.name(), fault.setting()))
            .ifPresent(fault -> problems.add(TopicProblems.problem(connector, fault, true)));
      }
    }
    named.stream()
        .filter(topics::isHidden)
        .forEach(
            topic ->
                unchecked.add(
                    "Topic %s was not checked. Grant Describe on it to the user of --command-config."
                        .formatted(topic)));
  }

  /** Empty unless the entry is a source that other producer settings would make much faster. */
  Optional<ProducerTip> tipFor(ConnectorFile.Entry entry) {
    return Optional.of(entry.connector())
        .filter(one -> one.isOurs() && one.isSource())
        .map(one -> producers.getOrDefault(one.name(), ProducerTip.withoutKafka(one)))
        .filter(ProducerSettings::areMuchFaster)
        .map(ProducerTip::of);
  }

  private boolean hasProblem(String connector, String setting) {
    return problems.stream()
        .anyMatch(
            p -> !p.isWarning() && p.connector().equals(connector) && p.setting().equals(setting));
  }

  boolean isValid() {
    return problems.stream().allMatch(Problem::isWarning);
  }

  void print(boolean json) {
    if (json) {
      printJson();
    } else {
      printText();
    }
    unchecked.forEach(terminal::note);
    if (!portable) {
      terminal.note(
          file
              + " has a byte order mark or is not UTF-8. Save it as plain UTF-8 for curl or a standalone worker.");
    }
  }

  /** For a command whose output is about something else. */
  void noteWarnings() {
    problems.forEach(
        warning -> terminal.note("warning: " + warning.setting() + ": " + warning.line()));
  }

  private static List<Problem> validate(Worker worker, Map<String, String> config)
      throws InterruptedException {
    String name = config.getOrDefault("name", "");
    String type = config.getOrDefault(ConnectorFile.CLASS, "").strip();
    Worker.Response response = worker.validate(type, config);
    if (response.message().contains("Failed to find any class")) {
      return List.of(missingPlugin(worker, name, type));
    }
    if (response.status() == 400 || response.message().contains("Must configure one of")) {
      return List.of(Problem.of(name, "(connector)", response.message(), ""));
    }
    if (!response.isOk() || !response.body().has("configs")) {
      throw worker.failed(response);
    }
    Set<Problem> problems = new LinkedHashSet<>();
    for (JsonNode setting : response.body().path("configs")) {
      String key = setting.path("value").path("name").asText();
      if (key.startsWith(UNKNOWN)) {
        problems.add(
            Problem.warning(
                name, key.substring(UNKNOWN.length()), setting.at("/value/value").asText(), ""));
      }
      for (JsonNode error : setting.path("value").path("errors")) {
        // Our messages begin with their setting, for whoever sees them alone.
        String message = error.asText().replaceFirst("^" + Pattern.quote(key + ": "), "");
        if (key.equals(SourceWarnings.CHECK_JMX)) {
          problems.add(Problem.warning(name, "errors.tolerance", message, ""));
          continue;
        }
        // Connect validates null in place of a value that it could not parse.
        if (!message.startsWith("Invalid value null") || setting.at("/value/errors").size() == 1) {
          problems.add(Problem.of(name, key, message, remedy(config.get(key), message, setting)));
        }
      }
    }
    ClusterMismatch.in(response.body().path("configs"), ConnectorState.ofFile(config))
        .ifPresent(problems::add);
    return List.copyOf(problems);
  }

  private static Problem missingPlugin(Worker worker, String name, String type)
      throws InterruptedException {
    Set<String> installed = new TreeSet<>();
    worker
        .get("/connector-plugins")
        .forEach(plugin -> installed.add(plugin.path("class").asText()));
    String nearest = installed.stream().filter(type::equalsIgnoreCase).findFirst().orElse(null);
    return Problem.of(
        name,
        ConnectorFile.CLASS,
        "The worker has no plugin " + type,
        nearest != null
            ? "Write " + nearest + "."
            : "Unpack its archive below the worker's plugin.path and restart the worker. It has: "
                + installed.stream()
                    .map(c -> c.replaceFirst(".*\\.", ""))
                    .collect(Collectors.joining(", "))
                + ".");
  }

  /** For Connect's own messages, which say only what is wrong. */
  private static String remedy(@Nullable String value, String message, JsonNode setting) {
    Matcher provider = PROVIDER.matcher(Objects.requireNonNullElse(value, ""));
    if (provider.find()) {
      return "The value refers to the config provider %s. Check that the worker's config.providers has it, and that it has this entry."
          .formatted(provider.group(1));
    }
    String purpose =
        setting.path("definition").path("documentation").asText("").split("(?<=\\.) ", 2)[0];
    if (message.startsWith(REQUIRED)) {
      return ("Add this setting. " + purpose).strip();
    }
    if (message.contains("could not be found")) {
      return "Correct the class name, or install its plugin on the worker.";
    }
    if (message.contains("client config override policy")) {
      return "Remove this setting, or allow it with the worker's connector.client.config.override.policy.";
    }
    return message.startsWith("Invalid value") && !purpose.isEmpty()
        ? "Correct the value. " + purpose
        : "";
  }

  private void printText() {
    if (problems.isEmpty()) {
      terminal.say(Style.GREEN, "", file + ": no problems");
      return;
    }
    long warnings = problems.stream().filter(Problem::isWarning).count();
    List<String> counts = new ArrayList<>();
    if (!isValid()) {
      counts.add(Terminal.count(problems.size() - warnings, "problem"));
    }
    if (warnings > 0) {
      counts.add(Terminal.count(warnings, "warning"));
    }
    terminal.say(isValid() ? Style.YELLOW : Style.RED, "", file + ": " + String.join(", ", counts));
    boolean several = entries.size() > 1;
    String last = "";
    for (Problem problem : problems) {
      String heading =
          (several ? problem.connector() + ": " : "")
              + problem.setting()
              + (problem.isWarning() ? " (warning)" : "");
      if (!heading.equals(last)) {
        terminal.blank();
        terminal.say(Style.BOLD, "", heading);
      }
      last = heading;
      terminal.say(Style.PLAIN, "  ", problem.message().replaceAll("\\s*\\R\\s*", " "));
      if (!problem.remedy().isEmpty()) {
        terminal.say(Style.PLAIN, "  ", problem.remedy());
      }
    }
  }

  private void printJson() {
    Secrets secrets = terminal.secrets();
    ObjectNode result =
        JsonNodeFactory.instance.objectNode().put("file", file.toString()).put("valid", isValid());
    ArrayNode errors = result.putArray("problems");
    ArrayNode warnings = result.putArray("warnings");
    ArrayNode skipped = result.putArray("unchecked");
    unchecked.forEach(reason -> skipped.add(secrets.mask(reason)));
    for (Problem problem : problems) {
      (problem.isWarning() ? warnings : errors)
          .addObject()
          .put("connector", problem.connector())
          .put("setting", problem.setting())
          .put("message", secrets.mask(problem.message()))
          .put("remedy", problem.remedy().isEmpty() ? null : problem.remedy());
    }
    ArrayNode tips = result.putArray("producer_advice");
    for (ConnectorFile.Entry entry : entries) {
      tipFor(entry)
          .ifPresent(tip -> tips.add(tip.json(secrets).put("connector", entry.connector().name())));
    }
    terminal.json(result, false);
  }
}
