package com.babelqueue.connect.broker.rules;

import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.rules.dialect.DialectRules;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Keeps a connector from sending a worker's file to a server of its own choice. Only a system
 * property can allow a file, since whoever posts a connector cannot set one. Stateless.
 */
public final class WorkerFiles {
  /** The system property that lists the allowed files and folders, separated by commas. */
  public static final String PROPERTY = "com.babelqueue.connect.allowed.files";

  private static final String TOKEN_URL = "kafka.client.sasl.oauthbearer.token.endpoint.url";

  /** Kafka's own list for {@link #TOKEN_URL}, which older clients ignore. */
  private static final String KAFKA_PROPERTY = "org.apache.kafka.sasl.oauthbearer.allowed.urls";

  private WorkerFiles() {}

  /** Refuses each setting whose file is sent to a server, and is not allowed on this worker. */
  public static List<Finding> refusals(ConnectorSettings settings) {
    List<DialectRules.SentFile> sent =
        new ArrayList<>(DialectRules.ask(rules -> rules.sentFiles(settings)));
    String url = settings.text(TOKEN_URL);
    if (!url.isEmpty() && listed(KAFKA_PROPERTY).noneMatch(url::equals)) {
      DialectRules.SentFile.atUrl(TOKEN_URL, url).ifPresent(sent::add);
    }
    return sent.stream()
        .filter(file -> !isAllowed(file))
        .map(file ->
            Finding.refusal(
                file.setting(),
                file.setting()
                    + " would send a file of the worker to a server, and the worker does not allow that file",
                "Start each worker with -D"
                    + PROPERTY
                    + "=PATH, as in KAFKA_OPTS. PATH lists files or folders, separated by commas."))
        .toList();
  }

  private static boolean isAllowed(DialectRules.SentFile file) {
    return resolved(file)
        // What is still a link has no target yet, and could get any.
        .filter(path -> !Files.isSymbolicLink(path))
        .filter(path ->
            listed(PROPERTY)
                .flatMap(entry -> withoutLinks(new File(entry)).stream())
                .anyMatch(path::startsWith))
        .isPresent();
  }

  private static Optional<Path> resolved(DialectRules.SentFile file) {
    try {
      return withoutLinks(
          file.isUrl() ? new File(URI.create(file.location())) : new File(file.location()));
    } catch (IllegalArgumentException noPlainFileUrl) {
      return Optional.empty();
    }
  }

  /** The file need not exist, since the process that writes it may start later. */
  private static Optional<Path> withoutLinks(File file) {
    try {
      return Optional.of(file.getCanonicalFile().toPath());
    } catch (IOException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  private static Stream<String> listed(String property) {
    return Stream.of(System.getProperty(property, "").split(",", -1))
        .map(String::strip)
        .filter(entry -> !entry.isEmpty());
  }
}
