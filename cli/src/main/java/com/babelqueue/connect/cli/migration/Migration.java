package com.babelqueue.connect.cli.migration;

import com.babelqueue.connect.broker.kafka.ReturnAddress;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.broker.rules.ConverterDemands;
import com.babelqueue.connect.broker.rules.DemandRules;
import com.babelqueue.connect.cli.console.CommandFailure;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The result of converting another project's connector.
 *
 * @param broker the prefix of the broker's settings, such as {@code sqs}
 * @param trial whether the new connector runs beside the old one, on its own queue
 * @param config complete only if there are no obstacles
 * @param obstacles open questions and unaccepted differences, each naming the option that resolves
 *     it
 * @param notes further changes in behaviour
 */
public record Migration(
    String name,
    String broker,
    boolean trial,
    Map<String, String> config,
    List<String> obstacles,
    List<String> notes) {
  static final String GROUP = ReturnAddress.GROUP;

  private static final List<Vendor> VENDORS =
      List.of(
          new Confluent(),
          new ConfluentCloud(),
          new Camel(),
          new Nordstrom(),
          new Jcustenborder(),
          new Ibm());

  private static final String CONNECT_SETTINGS =
      "tasks\\.max(\\.enforce)?|(key|value|header)\\.converter(\\..+)?|(transforms|predicates|config\\.providers)(\\..+)?"
          + "|(errors|topic\\.creation|(producer|consumer|admin)\\.override)\\..+|config\\.action\\.reload"
          + "|offsets\\.storage\\.topic|exactly\\.once\\.support|transaction\\.boundary(\\.interval\\.ms)?";

  /**
   * The ignored settings: licences, comments, and worker or client settings that Connect ignores in
   * a connector's configuration.
   */
  private static final String NO_EFFECT =
      """
      connector.plugin.version confluent.(license|topic).* _?comment.* task.max max.tasks
      bootstrap.servers group.id acks plugin.path rest.(port|host.name|advertised.+) schema.registry.url internal.(key|value).converter.*
      (offset|config|status).storage.+ offset.flush.+ heartbeat.interval.ms session.timeout.ms auto.offset.reset
      """;

  /** Matches the settings that determine our sink's destination. */
  private static final String DESTINATION =
      "sqs\\.(queue|endpoint|region)|servicebus\\.(entity|namespace|connection\\.string)"
          + "|rabbitmq\\.(queue|exchange|routing\\.key|addresses|uri|virtual\\.host)"
          + "|transforms\\.formerRoute\\d+\\.(regex|replacement)";

  /**
   * The command-line input to a conversion.
   *
   * @param settings the values given with {@code --set}
   * @param worker the old worker's settings; empty if they are unknown
   */
  public record Answers(
      @Nullable String name,
      Redirection redirection,
      Map<String, String> settings,
      Map<String, String> worker,
      Set<Difference> accepted) {}

  /** Converts a file's settings, which may lack {@code name}. */
  public static Migration of(Map<String, String> file, Answers answers) {
    Redirection redirection = answers.redirection();
    Conversion conversion = convert(file, answers.settings(), answers.worker(), redirection);
    String former = conversion.old.inFile("name");
    String name = answers.name() == null ? conversion.old.peek("name") : answers.name().strip();
    boolean redirected = !redirection.equals(Redirection.NONE);
    boolean trial = Trial.isTrial(name, conversion);
    if (redirected && answers.name() == null && name.equals(former)) {
      conversion.ask(
          "With --queue or --topic the connector needs a name. For a trial, add --name trial."
              + (former.isEmpty() ? "" : " To replace the old connector, add --name " + former));
    } else if (trial) {
      Trial.isolate(
          name, conversion, convert(file, answers.settings(), answers.worker(), Redirection.NONE));
    } else {
      takeOver(conversion, name, file, answers);
    }
    return result(name, trial, conversion, answers.accepted());
  }

  /**
   * Checks a new connector that reuses the old connector's name, queue or topic. Makes a renamed
   * sink resume at the old sink's offsets.
   */
  private static void takeOver(
      Conversion conversion, String name, Map<String, String> file, Answers answers) {
    String former = conversion.old.inFile("name");
    Redirection redirection = answers.redirection();
    boolean managedSink = !conversion.source && vendorOf(conversion.type).isManaged();
    if (managedSink) {
      ConfluentCloud.askForGroup(conversion);
    }
    if (name.isEmpty()) {
      conversion.ask(
          "The file does not name the connector. Under a new name it would run beside the old one"
              + (conversion.source ? "" : " and send every record again")
              + ". Add --name NAME with the name that it has on the worker.");
    } else if (!name.equals(former) && redirection.hasTopic()) {
      conversion.ask(
          "This connector would use the old connector's queue. For a trial, add --queue trial. To keep that queue, use --set in place of --topic.");
    } else if (!name.equals(former)
        && redirection.hasQueue()
        && (conversion.source || managedSink || former.isEmpty())) {
      conversion.ask(
          "This connector would use the old connector's topic. For a trial, add --topic trial. To keep that topic, use --set in place of --queue.");
    } else if (!former.isEmpty() && !former.equals(name)) {
      conversion.note(
          "Under its new name this connector does not replace "
              + former
              + ". Stop the old connector first, unless this is a trial with another queue.");
      if (!conversion.source
          && !conversion.old.isFlag(GROUP)
          && !(managedSink && conversion.get(GROUP).isEmpty())) {
        keepOffsets(conversion, former, isRedirected(conversion, file, answers));
      }
    }
  }

  private static Conversion convert(
      Map<String, String> file,
      Map<String, String> flags,
      Map<String, String> worker,
      Redirection redirection) {
    OldSettings old = new OldSettings(file, flags);
    Conversion conversion = new Conversion(old, redirection);
    Vendor vendor = vendorOf(conversion.type);
    String direction = conversion.source ? "Source" : "Sink";
    conversion.set(
        Keys.CLASS,
        "com.babelqueue.connect."
            + direction.toLowerCase(Locale.ROOT)
            + "."
            + conversion.dialect().prefix()
            + "."
            + conversion.dialect().name()
            + direction
            + "Connector");
    conversion.set("message.format", "raw");
    conversion.ours.putAll(
        old.takeAll(CONNECT_SETTINGS + (conversion.source ? "" : "|topics(\\.regex)?")));
    if (!conversion.source && redirection.hasTopic()) {
      conversion.ours.remove(Keys.TOPICS_REGEX);
      conversion.set("topics", redirection.topic());
    }
    if (!vendor.isManaged()) {
      Converter.inherit(conversion, worker);
    }
    conversion.transforms.removeUntyped();
    old.ignore(NO_EFFECT);
    old.take("name");

    vendor.convert(conversion);

    old.unknown()
        .forEach(key ->
            conversion.unsupported(key, "its effect on messages is unknown, or has no equivalent"));
    old.applyFlagsTo(conversion.ours);
    redirection.applyTo(conversion);
    askForMaskedSecrets(conversion);
    meetDemands(conversion);
    noteOrder(conversion);
    return conversion;
  }

  /** Adds the settings that validation demands, or asks for those that only the user can choose. */
  private static void meetDemands(Conversion conversion) {
    // Without a key, and with a converter's own default, records stay as the old connector wrote
    // them.
    if (DemandRules.missing(new ConnectorSettings(conversion.ours)).contains(Keys.KAFKA_KEY)) {
      conversion.set(Keys.KAFKA_KEY, Keys.NO_KEY);
    }
    DemandRules.offers(new ConnectorSettings(conversion.ours))
        .forEach((key, offer) ->
            conversion.set(key, ConverterDemands.DEFAULTS.getOrDefault(key, offer)));
    ConnectorSettings settings = new ConnectorSettings(conversion.ours);
    List<String> missing = DemandRules.missing(settings);
    if (!missing.isEmpty()) {
      conversion.ask(
          DemandRules.of(settings).get(0).line()
              + missing.stream()
                  .map(key -> "--set " + key + "=VALUE")
                  .collect(Collectors.joining(" ", " Add ", ".")));
    }
  }

  /**
   * Adds a note on ordering if the Kafka key is not the message group. The key is not changed,
   * since consumers may rely on it.
   */
  private static void noteOrder(Conversion conversion) {
    if (conversion.readsGroups()
        && !conversion.old.isFlag(Keys.KAFKA_KEY)
        && !conversion.get(Keys.KAFKA_KEY).matches("(property:)?group")) {
      conversion.note(
          "The key is not the message's group, so a group keeps its order only in a topic of one partition, as before. For more partitions, add --set kafka.key=group");
    }
  }

  /** Asks for secrets that an export from a console or managed service has masked. */
  private static void askForMaskedSecrets(Conversion conversion) {
    for (String key : conversion.old.keys("(?!transforms\\.|confluent\\.|kafka\\.api\\.).*")) {
      String value = conversion.old.peek(key);
      if (value.matches("\\*{4,}|\\[hidden]")
          && conversion.ours.entrySet().stream()
              .anyMatch(ours ->
                  !ours.getKey().startsWith("transforms.") && ours.getValue().contains(value))) {
        conversion.ask("%1$s is masked in the file. Add --set %1$s=VALUE.".formatted(key));
      }
    }
  }

  private static Vendor vendorOf(String type) {
    return VENDORS.stream()
        .filter(vendor -> type.matches(vendor.classes()))
        .findFirst()
        .orElseThrow(() ->
            new CommandFailure(
                "Cannot convert "
                    + type
                    + ". --from takes the SQS, RabbitMQ and Service Bus connectors of Confluent, Camel, Nordstrom, IBM and"
                    + " jcustenborder; see docs/migration.md. If this is a short name, add --set connector.class=FULL.NAME."));
  }

  /** Whether a command-line option changes the sink's destination. */
  private static boolean isRedirected(
      Conversion conversion, Map<String, String> file, Answers answers) {
    Map<String, String> flags = new HashMap<>(answers.settings());
    flags.keySet().retainAll(Set.of(Keys.CLASS, "topics", Keys.TOPICS_REGEX));
    Conversion original = convert(file, flags, answers.worker(), Redirection.NONE);
    return Stream.concat(original.ours.keySet().stream(), conversion.ours.keySet().stream())
        .anyMatch(
            key -> key.matches(DESTINATION) && !original.get(key).equals(conversion.get(key)));
  }

  private static void keepOffsets(Conversion conversion, String former, boolean redirected) {
    String group = conversion.get(GROUP).isEmpty() ? "connect-" + former : conversion.get(GROUP);
    if (redirected) {
      conversion.ask(
          ("This sink has another name and destination. In the old consumer group it would take records away from %1$s."
                  + " For a trial, add --set %2$s=trial. To replace %1$s, add --set %2$s=%3$s")
              .formatted(former, GROUP, group));
    } else {
      conversion.set(GROUP, group);
      conversion.note(GROUP + " makes the sink continue at the old connector's offsets.");
    }
  }

  private static Migration result(
      String name, boolean trial, Conversion conversion, Set<Difference> accepted) {
    List<String> obstacles = new ArrayList<>(conversion.questions);
    List<String> notes = new ArrayList<>();
    // Differences depend on the answers, so they are shown only when no question is open.
    if (obstacles.isEmpty()) {
      conversion.differences.forEach((difference, how) -> {
        if (accepted.contains(difference)) {
          notes.add("The %s differs, as accepted. %s".formatted(difference, how));
        } else {
          obstacles.add(
              "The %1$s would differ. %2$s To convert anyway, add --accept %1$s."
                  .formatted(difference, how));
        }
      });
    }
    notes.addAll(conversion.notes);
    return new Migration(
        name, conversion.dialect().prefix(), trial, conversion.ours, obstacles, notes);
  }
}
