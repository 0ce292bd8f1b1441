package com.babelqueue.connect.cli.connector;

import com.babelqueue.connect.broker.kafka.KafkaSettings;
import com.babelqueue.connect.broker.questions.CheckKey;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.broker.rules.TopicRules;
import com.babelqueue.connect.broker.settings.PluginFindings;
import com.babelqueue.connect.broker.validation.ClusterCheck;
import com.babelqueue.connect.broker.validation.ConnectionCheck;
import com.babelqueue.connect.config.NameList;
import com.babelqueue.connect.config.PluginVersion;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigValue;
import org.jspecify.annotations.Nullable;

/** Turns the result of a worker's or an offline validation into findings. Stateless. */
public final class ValidationFindings {
  /** The note that a command prints once if a plugin gives no answer to a {@link CheckKey}. */
  public static final String OTHER_RELEASE =
      "A plugin is not of this command line's release, %s, so it validated by its own release's rules, and its warnings, queues and tasks were not checked. Use plugins and a command line of one release."
          .formatted(PluginVersion.get());

  private static final String REQUIRED = "Missing required configuration";

  /** Matches Connect's refusal of a client override, with the policy and the client's key. */
  private static final Pattern FORBIDDEN_OVERRIDE =
      Pattern.compile("The '([^']+)' policy does not allow '([^']+)'");

  private ValidationFindings() {}

  /**
   * Returns the validation errors as problems, and the responses to each {@link CheckKey} as
   * warnings and notes.
   *
   * @param docs gives the description of a setting
   */
  public static List<Finding> in(
      List<ConfigValue> result, ConnectorState connector, Function<String, @Nullable String> docs) {
    List<Finding> found = new ArrayList<>();
    for (ConfigValue value : result) {
      String key = value.name();
      List<String> errors = CheckKey.isOne(key) ? List.of() : value.errorMessages();
      String doc = Objects.requireNonNullElse(docs.apply(key), "");
      for (String error : errors) {
        // Strips the leading setting name, which the finding prints anyway.
        String message = error.replaceFirst("^" + Pattern.quote(key + ": "), "");
        // Skips the second error that arises when Connect validates null in place of an unparsable
        // value.
        if (!message.startsWith("Invalid value null") || errors.size() == 1) {
          found.add(
              Finding.problem(
                  key,
                  message,
                  similarQueue(value, connector)
                      .or(() -> failedConnection(result, key, connector))
                      .orElse(remedy(connector.view().provider(key), message, doc))));
        }
      }
    }
    // Drops the error for a missing setting if a misspelled setting explains it.
    List<String> causes = found.stream().map(Finding::cause).toList();
    found.removeIf(missing ->
        missing.cause().startsWith(REQUIRED)
            && causes.stream()
                .anyMatch(cause ->
                    cause.startsWith("Unknown") && cause.contains(" " + missing.setting())));
    otherCluster(result, connector).ifPresent(found::add);
    found.addAll(PluginFindings.in(result));
    return found;
  }

  /**
   * Turns the result of a worker's {@link ClusterCheck} into a finding. A mismatch is a problem
   * only if the tasks must fail: the sink deduplicates by offset, and sets {@code
   * consumer.override.bootstrap.servers}. Otherwise it is a warning, since the REST API hides the
   * worker's {@code consumer.bootstrap.servers}, and other connectors may use two clusters on
   * purpose.
   *
   * @param result a validation's entry for each setting
   */
  public static Optional<Finding> otherCluster(List<ConfigValue> result, ConnectorState connector) {
    if (CheckKey.CLUSTER.answerIn(result, Boolean.class).isEmpty()) {
      return Optional.empty();
    }
    boolean skips = connector.broker().skipsByOffset(connector.view());
    boolean certain = connector.mayUseAnotherCluster();
    String client = connector.isSource() ? "producer" : "consumer";
    String harm =
        connector.isSource()
            ? "the wrong topics are checked"
            : skips
                ? "the tasks fail rather than skip new records as already sent"
                : "retries and dead letters go to that other cluster";
    String expected =
        certain ? client + ".override.bootstrap.servers" : "the worker's bootstrap.servers";
    String unless =
        certain
            ? ""
            : ", unless the worker's " + client + ".bootstrap.servers names that other cluster too";
    return Optional.of(
        Finding.problem(
                KafkaSettings.BOOTSTRAP_SERVERS,
                "%s names another Kafka cluster than %s, so %s"
                    .formatted(KafkaSettings.BOOTSTRAP_SERVERS, expected, harm),
                "Set it to " + expected + unless + ".")
            .warningIf(!(skips && certain)));
  }

  /**
   * Suggests an existing queue for a misspelt name. A source validation that rejects a queue
   * returns the broker's queues as recommended values.
   */
  private static Optional<String> similarQueue(ConfigValue refused, ConnectorState connector) {
    Set<String> others =
        refused.recommendedValues().stream()
            .map(queue -> NameList.unescape(queue.toString()))
            .collect(Collectors.toCollection(HashSet::new));
    List<String> named =
        refused.name().equals(connector.broker().queuesKey())
            ? connector.list(refused.name())
            : List.of();
    List<String> missing = named.stream().filter(queue -> !others.contains(queue)).toList();
    named.forEach(others::remove);
    Stream<String> unescaped =
        others.stream()
            .filter(queue ->
                queue.contains(",")
                    && Collections.indexOfSubList(named, NameList.split(queue)) >= 0)
            .map(queue ->
                "Commas separate queues. Write %s, with the backslash twice in JSON or .properties."
                    .formatted(NameList.escape(queue)));
    return Stream.concat(
            unescaped,
            missing.stream().flatMap(queue -> TopicRules.misspelt(queue, others).stream()))
        .findFirst();
  }

  /**
   * Returns the remedy for a failed connection test whose setting comes from a config provider. The
   * provider has worked then, but the worker may hide the setting's error.
   */
  private static Optional<String> failedConnection(
      List<ConfigValue> result, String key, ConnectorState connector) {
    return CheckKey.CONNECTION
        .answerIn(result, ConnectionCheck.Answer.class)
        .filter(failure -> failure.setting().equals(key) && connector.view().isUnknown(key))
        .map(failure ->
            failure.refused()
                ? "The connection test failed on the value that the config provider gave. The worker's log has the cause."
                : "The connection failed. Check that the server runs, and that the worker can reach it. The worker's log has the cause.");
  }

  /** Returns a remedy for Connect's own messages, which say only what is wrong; may be empty. */
  private static String remedy(Optional<String> provider, String message, String doc) {
    if (provider.isPresent()) {
      return "The value refers to the config provider %s. Check that the worker's config.providers lists that provider, and that the provider has this entry."
          .formatted(provider.get());
    }
    String purpose = doc.split("(?<=\\.) ", 2)[0];
    if (message.startsWith(REQUIRED)) {
      return ("Add this setting. " + purpose).strip();
    }
    if (message.matches("(?s)Invalid value .*: Class .* could not be found.*")) {
      return "Correct the class name, or install its plugin on the worker.";
    }
    Matcher forbidden = FORBIDDEN_OVERRIDE.matcher(message);
    if (forbidden.find()) {
      return forbidden.group(1).equals("Allowlist")
          ? "Remove this setting, or add %s to the worker's connector.client.config.override.allowlist."
              .formatted(forbidden.group(2))
          : "Remove this setting, or allow it with the worker's connector.client.config.override.policy.";
    }
    return message.startsWith("Invalid value") && !purpose.isEmpty()
        ? "Correct the value. " + purpose
        : "";
  }
}
