package com.babelqueue.connect.cli.check;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.CheckKey;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.broker.rules.Keys;
import com.babelqueue.connect.broker.rules.SourceWarnings;
import com.babelqueue.connect.broker.settings.PluginWarnings;
import com.babelqueue.connect.cli.connector.ClusterMismatch;
import com.babelqueue.connect.cli.connector.ConnectorFile;
import com.babelqueue.connect.cli.connector.ConnectorState;
import com.babelqueue.connect.cli.connector.ProducerTip;
import com.babelqueue.connect.cli.connector.TopicProblems;
import com.babelqueue.connect.cli.console.CommandFailure;
import com.babelqueue.connect.cli.console.Terminal;
import com.babelqueue.connect.cli.console.TextFile;
import com.babelqueue.connect.cli.kafka.KafkaSession;
import com.babelqueue.connect.cli.kafka.OffsetSnapshot;
import com.babelqueue.connect.cli.status.BridgeStatus;
import com.babelqueue.connect.cli.status.Inspection;
import com.babelqueue.connect.cli.worker.Worker;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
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
  private final CheckReport report;
  private final List<ConnectorFile.Entry> entries;

  /** Reads the file. */
  FileCheck(Terminal terminal, Path file) {
    this.terminal = terminal;
    this.report = new CheckReport(terminal, file);
    TextFile saved = TextFile.read(file);
    if (!saved.portable()) {
      report.addRemark(
          file
              + " has a byte order mark or is not UTF-8. Save it as plain UTF-8 for curl or a standalone worker.");
    }
    entries = ConnectorFile.read(saved);
    entries.forEach(entry -> terminal.secrets().addSettings(entry.settings()));
  }

  List<ConnectorFile.Entry> entries() {
    return entries;
  }

  CheckReport run(Inspection servers) throws InterruptedException {
    List<ConnectorState> deployed = deployed(servers.worker());
    Topology topology =
        new Topology(deployed, entries.stream().map(ConnectorFile.Entry::connector).toList());
    List<ConnectorState> readable = new ArrayList<>();
    for (ConnectorFile.Entry entry : entries) {
      ConnectorState connector = entry.connector();
      List<Finding> mistakes = FileMistakes.in(entry);
      report.add(connector.name(), mistakes);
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
        report.add(connector.name(), validate(servers.worker(), connector, config));
        report.add(connector.name(), topology.warnings(connector));
        readable.add(connector);
      }
      if (connector.isOurs() && connector.isSource()) {
        SourceWarnings.forReaders(connector.view()).ifPresent(report::addRemark);
      }
    }
    Optional<String> obstacle = checkKafka(servers, readable, deployed);
    obstacle.ifPresent(why -> report.addUnchecked("Its topics were not checked. " + why));
    for (ConnectorState connector : readable) {
      ProducerTip.ofFile(
              connector,
              obstacle.isEmpty() ? servers.kafka() : null,
              found -> report.add(connector.name(), List.of(found)))
          .ifPresent(tip -> report.addTip(connector.name(), tip));
    }
    return report;
  }

  /** Returns why that was not possible, if so. */
  private Optional<String> checkKafka(
      Inspection servers, List<ConnectorState> connectors, List<ConnectorState> deployed)
      throws InterruptedException {
    KafkaSession kafka = servers.kafka();
    if (kafka == null) {
      return Optional.of("Add --bootstrap-server.");
    }
    try {
      Optional<String> mismatch = kafka.mismatch(servers.cluster());
      if (mismatch.isEmpty()) {
        checkTopics(kafka, connectors, deployed);
      }
      return mismatch;
    } catch (BrokerException e) {
      return Optional.of(kafka.explain(e));
    }
  }

  private List<ConnectorState> deployed(Worker worker) throws InterruptedException {
    try {
      return BridgeStatus.of(worker, null).connectors();
    } catch (CommandFailure e) {
      report.addUnchecked(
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
      report.add(connector.name(), rules.all(connector, deployed));
    }
    named.stream()
        .filter(topics::isHidden)
        .forEach(
            topic ->
                report.addUnchecked(
                    "Topic %s was not checked. Grant Describe on it to the user of --command-config."
                        .formatted(topic)));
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
}
