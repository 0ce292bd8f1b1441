package com.babelqueue.connect.cli.kafka;

import com.babelqueue.connect.broker.kafka.KafkaSettings;
import com.babelqueue.connect.cli.console.Context;
import com.babelqueue.connect.cli.console.TextFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options for connecting to Kafka, named as in Kafka's own tools. */
public final class KafkaOptions {
  private static final String SERVERS = "bootstrap.servers";
  private static final String VARIABLE = "BABELQUEUE_BOOTSTRAP_SERVER";
  private static final Pattern LIBRDKAFKA =
      Pattern.compile(
          "sasl\\.(username|password|mechanisms)|ssl\\.(ca|certificate|key)\\.(location|pem)");

  @Option(
      names = "--bootstrap-server",
      order = 60,
      paramLabel = "HOST:PORT",
      description =
          "Kafka's address. Default: from --command-config, else $"
              + VARIABLE
              + ", else localhost:9092. With --worker alone, Kafka is not contacted.")
  @Nullable String servers;

  @Option(
      names = "--command-config",
      order = 61,
      paramLabel = "FILE",
      description =
          "Properties of Kafka's clients, such as TLS and SASL. Default: $BABELQUEUE_COMMAND_CONFIG.")
  @Nullable Path file;

  /** Creates an instance for a command that declares its own Kafka options. */
  public static KafkaOptions of(String servers, @Nullable Path file) {
    KafkaOptions options = new KafkaOptions();
    options.servers = servers;
    options.file = file;
    return options;
  }

  /** Whether the user gave Kafka's address or a file of client settings. */
  public boolean isGiven(Context context) {
    return servers != null || file != null || context.variable(VARIABLE) != null;
  }

  public KafkaSession open(Context context, Duration timeout) {
    Map<String, String> client = file == null ? new HashMap<>() : TextFile.read(file).properties();
    context.terminal().secrets().addSettings(client);
    String address =
        Stream.of(servers, client.get(SERVERS), context.variable(VARIABLE), "localhost:9092")
            .filter(Objects::nonNull)
            .findFirst()
            .orElseThrow();
    // Drops transactional.id, in case the file was written for an application's producer.
    client.remove("transactional.id");
    // Shortens the backoff between metadata requests, since the status command reads many topics.
    // After failures the backoff still grows to a second.
    client.putIfAbsent("retry.backoff.ms", "10");
    return new KafkaSession(
        KafkaSettings.of(address, client),
        address,
        client.keySet().stream().filter(LIBRDKAFKA.asMatchPredicate()).toList(),
        timeout,
        context);
  }
}
