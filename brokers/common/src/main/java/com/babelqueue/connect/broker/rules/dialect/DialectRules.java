package com.babelqueue.connect.broker.rules.dialect;

import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.rules.Demand;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.broker.survey.QueueFacts;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The findings and advice that concern only one broker. A broker without any needs no such class.
 * Each implementation is asked about every connector, and checks the broker or its keys itself. So
 * a rule on a key also reaches a connector that extends ours under another name. Stateless.
 */
public interface DialectRules {
  /**
   * A file of the worker whose content a client sends to its server.
   *
   * @param location a path or a URL, exactly as the client gets it
   */
  record SentFile(String setting, String location, boolean isUrl) {
    /** Returns the file behind a URL; empty if the URL holds its content, or is a server's. */
    public static Optional<SentFile> atUrl(String setting, String url) {
      return url.matches("(?is)(data|https?):.*")
          ? Optional.empty()
          : Optional.of(new SentFile(setting, url, true));
    }
  }

  /** Returns what all brokers' rules respond to one question. */
  static <T> List<T> ask(Function<DialectRules, List<T>> question) {
    return Stream.<DialectRules>of(
            new SqsRules(),
            new RabbitMqRules(),
            new ServiceBusRules(),
            new PulsarRules(),
            new RedisRules(),
            new ArtemisRules())
        .flatMap(rules -> question.apply(rules).stream())
        .toList();
  }

  /** Returns the settings that the user has yet to choose. */
  default List<Demand> demands(ConnectorSettings settings) {
    return List.of();
  }

  /** Refuses the choices that are never right. A connector does not start with one. */
  default List<Finding> wrongChoices(ConnectorSettings settings) {
    return List.of();
  }

  /** Returns the files whose content the connector would send to a server. */
  default List<SentFile> sentFiles(ConnectorSettings settings) {
    return List.of();
  }

  /** Returns the findings that a starting connector logs. */
  default List<Finding> ofConnector(ConnectorSettings settings) {
    return List.of();
  }

  /** Returns the findings that a source's task logs. */
  default List<Finding> ofSource(ConnectorSettings source) {
    return List.of();
  }

  /** Returns the findings that only the command line derives from the settings. */
  default List<Finding> ofFile(ConnectorSettings settings) {
    return List.of();
  }

  /** Returns the rules for the description of each of a sink's destinations. */
  default List<Function<QueueFacts, Optional<Finding>>> ofDestinations(ConnectorSettings sink) {
    return List.of();
  }

  /** Explains why a sink sends no properties, as text to append to "has no effect". */
  default List<String> whyNoProperties(ConnectorSettings sink) {
    return List.of();
  }

  /**
   * Explains why a source never adds one of its metadata headers. The cause continues "reads the
   * header, which".
   */
  default List<Finding> whyNoMetadata(ConnectorSettings source, String header) {
    return List.of();
  }

  /** Returns the settings, as key=value, without which a sink drops headers. */
  default List<String> linesForHeaders(ConnectorSettings sink) {
    return List.of();
  }

  /** Returns sentences on what the file of a new sink assumes. */
  default List<String> assumptions(ConnectorSettings sink) {
    return List.of();
  }

  /** Returns what an update leaves in the broker, for a queue that a source still reads. */
  default List<Consequence> ofKept(
      ConnectorSettings before, ConnectorSettings after, QueueFacts queue) {
    return List.of();
  }

  /** Returns what an update leaves in the broker, for a queue that no source reads any longer. */
  default List<Consequence> ofAbandoned(ConnectorSettings before, QueueFacts queue) {
    return List.of();
  }
}
