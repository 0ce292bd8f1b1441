package com.babelqueue.connect.cli.check;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.CheckKey;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.broker.rules.Keys;
import com.babelqueue.connect.broker.rules.ProducerSettings;
import com.babelqueue.connect.broker.settings.PluginWarnings;
import com.babelqueue.connect.cli.connector.ClusterMismatch;
import com.babelqueue.connect.cli.connector.ConnectorFile;
import com.babelqueue.connect.cli.connector.ConnectorState;
import com.babelqueue.connect.cli.connector.FindingJson;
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
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigValue;

/** Checks a saved file: its text, the worker's validation, and its topics. For one thread. */
final class FileCheck {
  private static final String REQUIRED = "Missing required configuration";

  private final Terminal terminal;
  private final Path file;
  private final boolean portable;
  private final List<ConnectorFile.Entry> entries;

  /** By the connector's name. The command and the worker find some of them twice. */
  private final Map<String, Set<Finding>> findings = new LinkedHashMap<>();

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
      List<Finding> mistakes = FileMistakes.in(entry);
      add(connector, mistakes);
      // What a worker says of a value with quotes or a comment would only mislead.
      if (entry.form() != ConnectorFile.Form.PROPERTIES
          || mistakes.stream().noneMatch(one -> one.severity() == Finding.Severity.PROBLEM)) {
        terminal.progress("Validating " + connector.name() + " ...");
        Map<String, String> config = new HashMap<>(connector.config());
        if (connector.isOurs()) {
          Stream.of(CheckKey.TOPICS, CheckKey.JMX, CheckKey.UNKNOWN, CheckKey.WARNINGS)
              .forEach(question -> config.put(question.key(), "true"));
          config.put(CheckKey.CLUSTER.key(), servers.cluster());
        }
        add(connector, validate(servers.worker(), connector, config));
        add(connector, topology.warnings(connector));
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
      add(connector, rules.all(connector));
      if (connector.isOurs() && connector.isSource()) {
        ProducerSettings rule = ProducerTip.ruleFor(connector, kafka);
        producers.put(connector.name(), rule);
        rule.aboveLimit().ifPresent(fault -> add(connector, List.of(fault)));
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

  /** Leaves out what an earlier problem says: a worker words a rule's finding as one message. */
  private void add(ConnectorState connector, List<Finding> found) {
    Set<Finding> known = findings.computeIfAbsent(connector.name(), name -> new LinkedHashSet<>());
    List<Finding> problems = known.stream().filter(Finding::isProblem).toList();
    found.stream()
        .filter(
            one ->
                problems.stream()
                    .noneMatch(
                        old ->
                            old.setting().equals(one.setting())
                                && (one.isProblem() || old.cause().contains(one.cause()))))
        .forEach(known::add);
  }

  private Stream<Finding> all() {
    return findings.values().stream().flatMap(Set::stream);
  }

  boolean isValid() {
    return all().noneMatch(Finding::isProblem);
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
    all()
        .forEach(warning -> terminal.note("warning: " + warning.setting() + ": " + warning.line()));
  }

  private static List<Finding> validate(
      Worker worker, ConnectorState connector, Map<String, String> config)
      throws InterruptedException {
    String type = connector.setting(Keys.CLASS);
    Worker.Response response = worker.validate(type, config);
    if (response.message().contains("Failed to find any class")) {
      return List.of(missingPlugin(worker, type));
    }
    if (response.status() == 400 || response.message().contains("Must configure one of")) {
      return List.of(Finding.problem("(connector)", response.message(), ""));
    }
    if (!response.isOk() || !response.body().has("configs")) {
      throw worker.failed(response);
    }
    List<ConfigValue> result = response.values();
    List<Finding> found = new ArrayList<>();
    for (int i = 0; i < result.size(); i++) {
      String key = result.get(i).name();
      List<String> errors = CheckKey.isOne(key) ? List.of() : result.get(i).errorMessages();
      String doc = response.body().at("/configs/" + i + "/definition/documentation").asText("");
      for (String error : errors) {
        // Our messages begin with their setting, for whoever sees them alone.
        String message = error.replaceFirst("^" + Pattern.quote(key + ": "), "");
        // Connect validates null in place of a value that it could not parse.
        if (!message.startsWith("Invalid value null") || errors.size() == 1) {
          found.add(
              Finding.problem(key, message, remedy(connector.view().provider(key), message, doc)));
        }
      }
    }
    CheckKey.UNKNOWN
        .answersIn(result)
        .forEach((key, text) -> found.add(Finding.warning(key, text, "")));
    CheckKey.JMX
        .firstLineIn(result)
        .ifPresent(text -> found.add(Finding.warning(Keys.TOLERANCE, text, "")));
    ClusterMismatch.in(result, connector).ifPresent(found::add);
    found.addAll(PluginWarnings.in(result));
    return found;
  }

  private static Finding missingPlugin(Worker worker, String type) throws InterruptedException {
    Set<String> installed = new TreeSet<>();
    worker
        .get("/connector-plugins")
        .forEach(plugin -> installed.add(plugin.path("class").asText()));
    String nearest = installed.stream().filter(type::equalsIgnoreCase).findFirst().orElse(null);
    return Finding.problem(
        Keys.CLASS,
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
  private static String remedy(Optional<String> provider, String message, String doc) {
    if (provider.isPresent()) {
      return "The value refers to the config provider %s. Check that the worker's config.providers has it, and that it has this entry."
          .formatted(provider.get());
    }
    String purpose = doc.split("(?<=\\.) ", 2)[0];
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
    if (all().findAny().isEmpty()) {
      terminal.say(Style.GREEN, "", file + ": no problems");
      return;
    }
    long warnings = all().filter(one -> !one.isProblem()).count();
    List<String> counts = new ArrayList<>();
    if (!isValid()) {
      counts.add(Terminal.count(all().count() - warnings, "problem"));
    }
    if (warnings > 0) {
      counts.add(Terminal.count(warnings, "warning"));
    }
    terminal.say(isValid() ? Style.YELLOW : Style.RED, "", file + ": " + String.join(", ", counts));
    findings.forEach((name, found) -> print(entries.size() > 1 ? name + ": " : "", found));
  }

  private void print(String prefix, Set<Finding> found) {
    String last = "";
    for (Finding one : found) {
      String heading = prefix + one.setting() + (one.isProblem() ? "" : " (warning)");
      if (!heading.equals(last)) {
        terminal.blank();
        terminal.say(Style.BOLD, "", heading);
      }
      last = heading;
      for (String line :
          one.hasSentenceAsRemedy() ? List.of(one.cause(), one.remedy()) : List.of(one.line())) {
        terminal.say(Style.PLAIN, "  ", line.replaceAll("\\s*\\R\\s*", " "));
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
    for (var connector : findings.entrySet()) {
      for (Finding one : connector.getValue()) {
        (one.isProblem() ? errors : warnings)
            .add(FindingJson.of(one, secrets).put("connector", connector.getKey()));
      }
    }
    ArrayNode tips = result.putArray("producer_advice");
    for (ConnectorFile.Entry entry : entries) {
      tipFor(entry)
          .ifPresent(tip -> tips.add(tip.json(secrets).put("connector", entry.connector().name())));
    }
    terminal.json(result, false);
  }
}
