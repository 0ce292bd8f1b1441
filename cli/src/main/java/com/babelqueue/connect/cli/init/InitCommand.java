package com.babelqueue.connect.cli.init;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.broker.rules.BrokerFact;
import com.babelqueue.connect.broker.rules.BrokerFacts;
import com.babelqueue.connect.broker.rules.ConnectorSettings;
import com.babelqueue.connect.broker.rules.DemandRules;
import com.babelqueue.connect.broker.rules.Keys;
import com.babelqueue.connect.broker.rules.SourceSettingRules;
import com.babelqueue.connect.broker.rules.StarterSettings;
import com.babelqueue.connect.cli.connector.ConnectorFile;
import com.babelqueue.connect.cli.connector.ConnectorState;
import com.babelqueue.connect.cli.console.CommandFailure;
import com.babelqueue.connect.cli.console.Context;
import com.babelqueue.connect.cli.console.Secrets;
import com.babelqueue.connect.cli.console.Terminal;
import com.babelqueue.connect.cli.console.TextFile;
import com.babelqueue.connect.cli.migration.Difference;
import com.babelqueue.connect.cli.migration.Migration;
import com.babelqueue.connect.cli.migration.Redirection;
import com.babelqueue.connect.config.NameList;
import com.babelqueue.connect.config.TopicTemplate;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/**
 * The command {@code init}: generates a connector file from a bundled example, or converts a
 * third-party connector's file.
 */
@Command(
    name = "init",
    description = "Write the complete configuration of a source or a sink.",
    footer = {
      "",
      "Examples:",
      "  babelqueue-connect init source sqs --queue orders --region us-east-1",
      "  babelqueue-connect init source rabbitmq --bootstrap-server kafka:9092",
      "  babelqueue-connect init sink rabbitmq --topic orders --queue shipping",
      "  babelqueue-connect init source redis --queue jobs --format strimzi",
      "  babelqueue-connect init --from old.json --worker-config worker.properties",
      "  babelqueue-connect init --from old.json --name try --queue try --topic try"
    })
public final class InitCommand implements Callable<Integer> {
  /** The topic in the bundled examples, and the queue of the example sources. */
  private static final String EXAMPLE = "orders";

  /** The example sinks' queue. */
  private static final String EXAMPLE_DESTINATION = "shipping";

  private static final Pattern REGION = Pattern.compile("[.:/]([a-z]{2,4}(?:-[a-z]+)+-\\d)[.:]");

  /**
   * The connector's direction. The constants are lower case because --help and shell completion
   * print them.
   */
  enum Direction {
    source,
    sink
  }

  /**
   * Completes and parses the BROKER argument for picocli. The values are setting prefixes, such as
   * sqs.
   */
  static final class Brokers implements Iterable<String>, ITypeConverter<BrokerFacts> {
    @Override
    public Iterator<String> iterator() {
      return BrokerFacts.ALL.stream().map(BrokerFacts::prefix).iterator();
    }

    @Override
    public BrokerFacts convert(String word) {
      for (BrokerFacts broker : BrokerFacts.ALL) {
        if (broker.prefix().equalsIgnoreCase(word)) {
          return broker;
        }
      }
      throw new TypeConversionException(
          "expected one of [%s] (case-insensitive) but was '%s'"
              .formatted(String.join(", ", this), word));
    }
  }

  enum Answer {
    yes,
    no
  }

  /** Renders a configuration as a file's text. */
  private interface Layout {
    String of(Map<String, String> config) throws IOException;
  }

  private final Context context;
  private final Terminal terminal;

  @Spec CommandSpec spec = CommandSpec.create();

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "source|sink",
      description = "A source reads a queue into Kafka; a sink writes a topic to a queue.")
  Direction direction = Direction.source;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "BROKER",
      completionCandidates = Brokers.class,
      converter = Brokers.class,
      description = "${COMPLETION-CANDIDATES}.")
  BrokerFacts broker = BrokerFacts.SQS;

  @Option(
      names = "--from",
      paramLabel = "FILE",
      description = "Convert another project's connector instead.")
  @Nullable Path from;

  @Option(
      names = "--worker-config",
      paramLabel = "FILE",
      description =
          "The worker's properties, for its client settings. With --from: the old worker's properties, which also give its converters.")
  @Nullable Path workerConfig;

  @Option(
      names = "--accept",
      split = ",",
      paramLabel = "WHAT",
      description =
          "With --from: convert even if these parts differ from the old connector: ${COMPLETION-CANDIDATES}.")
  Set<Difference> accepted = new LinkedHashSet<>();

  @Option(
      names = "--queue",
      paramLabel = "NAME",
      description = "The queue. Default: the topic's name, or the queue in the --from file.")
  @Nullable String queue;

  @Option(
      names = "--topic",
      paramLabel = "NAME",
      description = "The Kafka topic. Default: the queue's name, or the topic in the --from file.")
  @Nullable String topic;

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description =
          "The connector's name. Default: generated, such as orders-from-sqs, or the name in the --from file.")
  @Nullable String name;

  @Option(
      names = "--address",
      paramLabel = "ADDRESS",
      description =
          "The broker's URI, host:port (Redis), connection string (Service Bus) or endpoint (SQS).")
  @Nullable String address;

  @Option(names = "--region", paramLabel = "REGION", description = "The AWS region of SQS.")
  @Nullable String region;

  @Option(names = "--exactly-once", description = "Turn exactly-once on for a source.")
  boolean exactlyOnce;

  @Option(
      names = "--unique-ids",
      paramLabel = "yes|no",
      description = "For exactly-once: does every message have an id of its own? Default: no.")
  @Nullable Answer uniqueIds;

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description = "Any other setting; an empty value removes it. Repeatable.")
  Map<String, String> settings = new LinkedHashMap<>();

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      description =
          "${COMPLETION-CANDIDATES}. Default: by the file extension of --output, else json, or strimzi if --from is a Strimzi resource.")
  @Nullable ConfigFormat format;

  @Option(names = "--json", description = "The same as --format json.")
  boolean json;

  @Option(
      names = "--cluster",
      paramLabel = "NAME",
      description = "The KafkaConnect resource of Strimzi. Default: ${DEFAULT-VALUE}.")
  String cluster = "babelqueue";

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FILE",
      description = "Write a new file instead of printing.")
  @Nullable Path output;

  @Mixin ProducerOptions producer = new ProducerOptions();

  public InitCommand(Context context) {
    this.context = context;
    this.terminal = context.terminal();
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    int words = spec.commandLine().getParseResult().matchedPositionals().size();
    if (from != null) {
      if (words > 0 || exactlyOnce || address != null || region != null) {
        throw usage("With --from, change settings by --queue, --topic and --set only");
      }
      if ((queue != null
              && (queue.isBlank() || queue.contains("*") || NameList.split(queue).size() > 1))
          || (topic != null && !TopicTemplate.isLegal(topic))) {
        throw usage(
            "With --from, --queue and --topic take one name each; for lists, wildcards and templates use --set");
      }
      return convert(from);
    }
    if (!accepted.isEmpty()) {
      throw usage("--accept needs --from");
    }
    if (words < 2) {
      throw usage("Missing required parameters: 'source|sink' and 'BROKER', or --from");
    }
    return create();
  }

  private ParameterException usage(String message) {
    return new ParameterException(spec.commandLine(), message);
  }

  private int create() throws IOException, InterruptedException {
    refuseSettingsOfOtherBrokers(broker.prefix());
    String queueName =
        Objects.requireNonNullElse(queue, Objects.requireNonNullElse(topic, EXAMPLE));
    String topicName =
        topic == null ? TopicTemplate.legalized(shortName(queueName).replace("*", "all")) : topic;
    if (queueName.isBlank()
        || !(TopicTemplate.isLegal(first(topicName)) || topicName.contains("${"))) {
      throw usage(
          "The queue name must not be empty, and the topic name may contain only letters, digits, '.', '_' and '-'");
    }
    if (region != null && !broker.equals(BrokerFacts.SQS)) {
      throw usage("--region is for sqs only; use --address");
    }
    if (exactlyOnce && direction == Direction.sink) {
      throw usage("--exactly-once is for sources; for a sink use --set delivery.guarantee=...");
    }
    Map<String, String> config =
        config(queue == null && topic == null ? exampleQueue() : queueName, topicName);
    String subject = topicName.contains("${") ? shortName(queueName) : topicName;
    if (name == null && queue != null && topic != null && !queue.equals(topic)) {
      terminal.note(
          "The connector is named after its topic. Give a second connector for that topic its own --name.");
    }
    String connector =
        name != null
            ? name
            : first(subject)
                    .toLowerCase(Locale.ROOT)
                    .replaceAll("[^a-z0-9]+", "-")
                    .replaceAll("^-|-$", "")
                + (direction == Direction.source ? "-from-" : "-to-")
                + broker;
    StarterSettings starter =
        new StarterSettings(
            new ConnectorSettings(config),
            settings.getOrDefault("name", connector),
            settings.keySet());
    config.putAll(starter.lines());
    config.values().removeIf(String::isEmpty);
    warnOfLoop(config, queueName, topicName);
    SourceSettingRules.forReaders(new ConnectorSettings(config)).ifPresent(terminal::note);
    Map<String, String> worker = worker();
    ProducerOptions.noteForbidden(terminal, "these settings of the file", config.keySet(), worker);
    Map<String, String> fitted = producer.fit(context, config, settings.keySet(), worker);
    write(fitted, false, shown -> chosenFormat().write(connector, shown, cluster, ""));
    DemandRules.of(new ConnectorSettings(fitted)).forEach(missing -> terminal.note(missing.line()));
    terminal.note(starter.notes());
    noteDefaults(config, topicName);
    // The notes are not wrapped, so that their flags can be copied.
    terminal.note(
        Assumptions.of(
            new ConnectorSettings(config),
            topic != null || settings.containsKey(Keys.KAFKA_TOPIC)));
    config.forEach((key, value) -> {
      if (Secrets.isPlaceholder(value) && !settings.containsKey(key) && !value.equals(address)) {
        terminal.note(
            "%s is %s, which needs that config provider on the worker. To write the value itself, use --set %s=..."
                .formatted(key, value, key));
      }
    });
    return 0;
  }

  /**
   * Rejects {@code --set} for another broker: the connector would ignore the setting and use its
   * old queue. An empty value only removes a setting, so it is allowed.
   */
  private void refuseSettingsOfOtherBrokers(String own) {
    settings.forEach((key, value) -> {
      String ours = key.replaceFirst("^azure\\.", "").replaceFirst("^aws\\.", "sqs.");
      if (!value.isEmpty()
          && !ours.startsWith(own + ".")
          && BrokerFacts.ALL.stream().anyMatch(other -> ours.startsWith(other + "."))) {
        throw usage(
            "--set %s is for another broker, and has no effect on %s. Remove it; --queue names the queue on every broker"
                .formatted(key, own));
      }
    });
  }

  private String exampleQueue() {
    return direction == Direction.source ? EXAMPLE : EXAMPLE_DESTINATION;
  }

  /** Prints the default queue, topic and broker address that the file uses. */
  private void noteDefaults(Map<String, String> config, String topicName) throws IOException {
    boolean source = direction == Direction.source;
    List<String> taken = new ArrayList<>();
    String queueKey = broker.queueKey(source);
    if (queue == null && config.containsKey(queueKey) && !settings.containsKey(queueKey)) {
      taken.add("--queue " + config.get(queueKey));
    }
    String topicKey = source ? Keys.KAFKA_TOPIC : Keys.TOPICS;
    if (topic == null && !settings.containsKey(topicKey)) {
      taken.add("--topic " + topicName);
    }
    Map<String, String> example = example();
    for (String key : broker.addressKeys()) {
      String value = example.get(key);
      boolean chosen =
          broker.equals(BrokerFacts.SQS)
              ? region != null || String.valueOf(queue).contains(":")
              : address != null;
      // A config provider's placeholder gets a separate note.
      if (value != null
          && value.equals(config.get(key))
          && !chosen
          && !settings.containsKey(key)
          && !Secrets.isPlaceholder(value)) {
        taken.add((broker.equals(BrokerFacts.SQS) ? "--region " : "--address ") + value);
      }
    }
    if (!taken.isEmpty()) {
      terminal.note(List.of("The file uses these defaults: " + String.join(" ", taken)));
    }
  }

  /**
   * Warns of a loop if a sink's queue is named after its topic by default: a source created with
   * the same options would read that queue back into that topic.
   */
  private void warnOfLoop(Map<String, String> config, String queueName, String topicName) {
    boolean writesIt =
        config.keySet().stream()
            .anyMatch(key -> key.startsWith(broker + ".") && queueName.equals(config.get(key)));
    if (direction == Direction.sink && (queue == null || topic == null) && writesIt) {
      terminal.note(
          "The sink sends topic %s to queue %s. If a source reads that queue into that topic, messages loop: give both --topic and --queue."
              .formatted(topicName, queueName));
    }
  }

  private static String first(String names) {
    return NameList.split(names).get(0);
  }

  /**
   * Returns the connector's class, broker, queue and topic, and the user's settings. The example's
   * other keys are empty, and only keep their position for the {@link StarterSettings}.
   */
  private Map<String, String> config(String queueName, String topicName) throws IOException {
    Map<String, String> config = example();
    List<String> starterKeys =
        List.of(
            broker.subscriptionKey(),
            broker.get(BrokerFact.PUSH_KEY),
            broker.get(BrokerFact.FRAME_KEY));
    config.replaceAll((key, value) ->
        key.equals(Keys.CLASS) || (key.startsWith(broker + ".") && !starterKeys.contains(key))
            ? value
            : "");
    if (chosenFormat() == ConfigFormat.strimzi) {
      // Strimzi mounts volumes only under /mnt.
      config.replaceAll((key, value) -> value.replace(":/etc/", ":/mnt/"));
    }
    // In each example, the broker's first setting is its address, and only one queue name occurs.
    List<String> own =
        config.keySet().stream().filter(key -> key.startsWith(broker + ".")).toList();
    // A sink's setting is one name, in which a comma needs no escape.
    String queues = direction == Direction.sink ? NameList.unescape(queueName) : queueName;
    own.forEach(key -> config.replace(key, exampleQueue(), queues));
    if (address != null) {
      String key = addressKey(address, own.get(0));
      if (!broker.equals(BrokerFacts.SQS) && !key.equals(own.get(0))) {
        config.remove(own.get(0));
      }
      config.put(key, address);
    }
    if (region != null) {
      config.put("sqs.region", region);
    } else if (broker.equals(BrokerFacts.SQS)
        && (queueName + " " + address).matches("arn:.*|.*://[^/]*(amazonaws\\.|api\\.aws).*")) {
      Matcher named = REGION.matcher((queueName.contains(":") ? queueName : "") + " " + address);
      config.put("sqs.region", named.find() ? named.group(1) : "");
    }
    config.put(direction == Direction.source ? Keys.KAFKA_TOPIC : Keys.TOPICS, topicName);
    if (exactlyOnce) {
      config.put(Keys.EXACTLY_ONCE, "required");
    }
    config.putAll(settings);
    decideOnIdenticalMessages(config);
    return config;
  }

  private void decideOnIdenticalMessages(Map<String, String> config) {
    ConnectorSettings source = new ConnectorSettings(config);
    if (!source.isExactlyOnceSource()
        || source.broker().numbersMessages(source)
        || config.containsKey(Keys.IDENTICAL_MESSAGES)) {
      return;
    }
    config.put(Keys.IDENTICAL_MESSAGES, uniqueIds == Answer.yes ? "may-lose" : "may-duplicate");
    if (uniqueIds == null) {
      terminal.note(
          "Does every message have an id of its own? Then add --unique-ids yes. Without that option, a crash can duplicate messages, but loses none.");
    }
  }

  private Map<String, String> example() throws IOException {
    String resource = "/config-examples/" + broker + "-" + direction + ".json";
    try (InputStream in =
        Objects.requireNonNull(InitCommand.class.getResourceAsStream(resource), resource)) {
      return ConnectorState.settings(new ObjectMapper().readTree(in).path("config"));
    }
  }

  /**
   * @param confidential whether to make the file readable only by its owner, even if no setting
   *     holds a secret
   */
  private void write(Map<String, String> config, boolean confidential, Layout layout)
      throws IOException {
    terminal.secrets().addSettings(config);
    Map<String, String> masked = new LinkedHashMap<>();
    config.forEach((key, value) -> {
      // Masks each setting separately, since a password may also occur as an ordinary word in
      // another setting.
      Secrets own = new Secrets();
      own.addSettings(Map.of(key, value));
      masked.put(key, own.mask(value));
    });
    if (output != null) {
      NewFile.write(output, layout.of(config), confidential || !masked.equals(config), terminal);
      terminal.note(List.of("Wrote " + output + ". Next: babelqueue-connect check " + output));
    } else if (!terminal.isInteractive()) {
      terminal.bytes(layout.of(config).getBytes(UTF_8));
    } else {
      layout.of(masked).lines().forEach(terminal::verbatim);
      if (!masked.equals(config)) {
        terminal.note("Secrets are hidden on a terminal. Write the file with --output.");
      }
    }
  }

  private ConfigFormat chosenFormat() {
    return json ? ConfigFormat.json : format != null ? format : ConfigFormat.of(output);
  }

  /** Returns the first queue without its server, account or namespace. */
  private String shortName(String queues) {
    return broker.qualifiesNames() ? first(queues).replaceFirst(".*/|^arn:.*:", "") : first(queues);
  }

  /** Returns the setting that accepts this form of address, such as a URI or host:port. */
  private String addressKey(String given, String usual) {
    return switch (broker.prefix()) {
      case "sqs" -> "sqs.endpoint";
      case "rabbitmq" -> given.matches("[\\w.-]+:\\d+(,.*)?") ? "rabbitmq.addresses" : usual;
      case "redis" -> given.contains("://") ? "redis.uri" : usual;
      case "servicebus" -> given.matches("[\\w-]+(\\.[\\w-]+)+") ? "servicebus.namespace" : usual;
      default -> usual;
    };
  }

  private int convert(Path path) throws IOException, InterruptedException {
    TextFile file = TextFile.read(path);
    ConnectorFile.Entry theirs = ConnectorFile.only(file);
    boolean isResource = theirs.form() == ConnectorFile.Form.RESOURCE;
    boolean edits = isResource && staysResource(new StrimziResource(file));
    Migration migration =
        Migration.of(
            theirs.settings(),
            new Migration.Answers(
                name,
                new Redirection(
                    Objects.requireNonNullElse(queue, "").strip(),
                    Objects.requireNonNullElse(topic, "")),
                settings,
                worker(),
                accepted));
    refuseSettingsOfOtherBrokers(migration.broker());
    if (!migration.obstacles().isEmpty()) {
      migration.obstacles().forEach(terminal::error);
      return 1;
    }
    boolean confidential =
        !NewFile.isPublic(path)
            || (workerConfig != null && !NewFile.isPublic(workerConfig))
            || (edits && new StrimziResource(file).hasSecret());
    Set<String> chosen = new LinkedHashSet<>(settings.keySet());
    chosen.addAll(theirs.settings().keySet());
    write(
        producer.fit(context, migration.config(), chosen, worker()),
        confidential,
        shown ->
            edits
                ? edited(new StrimziResource(file), migration, shown)
                : chosenFormat().write(migration.name(), shown, cluster, theirs.initialState()));
    // The notes are not wrapped, so that their flags can be copied.
    terminal.note(migration.notes());
    if (isResource && !edits) {
      terminal.note(
          "The output is not a KafkaConnector resource. To keep it a resource, use --format strimzi");
    } else if (chosenFormat() == ConfigFormat.properties && !theirs.initialState().isEmpty()) {
      terminal.note("Properties have no initial_state, so the connector starts at once.");
    }
    return 0;
  }

  private String edited(StrimziResource resource, Migration migration, Map<String, String> config) {
    boolean moves = spec.commandLine().getParseResult().hasMatchedOption("--cluster");
    String text = resource.with(migration.name(), config, moves ? cluster : null);
    if (migration.trial()) {
      // Omits the file's other resources; otherwise kubectl delete -f would also delete production
      // topics and secrets.
      return resource.connectorIn(text);
    }
    if (output != null || !terminal.isInteractive()) {
      return text;
    }
    terminal.note("A terminal shows only the KafkaConnector. Write the whole file with --output.");
    return resource.connectorIn(text);
  }

  private boolean staysResource(StrimziResource resource) {
    return chosenFormat() == ConfigFormat.strimzi
        || (!json
            && format == null
            && chosenFormat() == ConfigFormat.json
            && (resource.isJson() || !String.valueOf(output).endsWith(".json")));
  }

  private Map<String, String> worker() {
    if (workerConfig == null) {
      return Map.of();
    }
    Map<String, String> worker = TextFile.read(workerConfig).properties();
    // Rejects YAML, which would parse as properties but leave its quotes and comments in the
    // values.
    if (worker.containsKey("apiVersion")
        || !Stream.of("key.converter", "value.converter")
            .allMatch(key -> worker.getOrDefault(key, "").matches("[^\"'\\s]+\\s*"))) {
      throw new CommandFailure(
          workerConfig
              + " is not a properties file with key.converter and value.converter. "
              + (from == null
                  ? "Leave out --worker-config."
                  : "Name the converters with --set instead."));
    }
    return worker;
  }
}
