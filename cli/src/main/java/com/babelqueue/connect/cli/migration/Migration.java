package com.babelqueue.connect.cli.migration;

import com.babelqueue.connect.cli.console.CommandFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Another project's connector as one of ours.
 *
 * @param config complete only if there are no obstacles
 * @param obstacles what the user has to answer or accept first, each with its flag
 * @param notes what else changes
 */
public record Migration(
    String name, Map<String, String> config, List<String> obstacles, List<String> notes) {
  static final String GROUP = "consumer.override.group.id";

  private static final List<Vendor> VENDORS =
      List.of(
          new Confluent(),
          new ConfluentCloud(),
          new Camel(),
          new Nordstrom(),
          new Jcustenborder(),
          new Ibm());

  private static final String CONNECTS_OWN =
      "tasks\\.max(\\.enforce)?|(key|value|header)\\.converter(\\..+)?|(transforms|predicates|config\\.providers)(\\..+)?"
          + "|(errors|topic\\.creation|(producer|consumer|admin)\\.override)\\..+|config\\.action\\.reload"
          + "|offsets\\.storage\\.topic|exactly\\.once\\.support|transaction\\.boundary(\\.interval\\.ms)?";

  /** An export from a console or a managed service may have asterisks in their place. */
  private static final String SECRETS =
      "(?i)(aws|sqs|azure|rabbitmq|camel)\\..*(password|key|string).*";

  /**
   * What the command line adds to the file.
   *
   * @param settings those of {@code --set}
   * @param worker the old worker's settings; empty if they are unknown
   */
  public record Answers(
      @Nullable String name,
      Map<String, String> settings,
      Map<String, String> worker,
      Set<Difference> accepted) {}

  /** Converts a file's settings, among which is {@code name} only if the file has one. */
  public static Migration of(Map<String, String> file, Answers answers) {
    OldSettings old = new OldSettings(file, answers.settings());
    Conversion conversion = new Conversion(old);
    Vendor vendor = vendorOf(conversion.type);
    String direction = conversion.source ? "Source" : "Sink";
    conversion.set(
        "connector.class",
        "com.babelqueue.connect."
            + (direction + "." + conversion.broker()).toLowerCase(Locale.ROOT)
            + "."
            + conversion.broker()
            + direction
            + "Connector");
    conversion.set("message.format", "raw");
    conversion.ours.putAll(
        old.takeAll(CONNECTS_OWN + (conversion.source ? "" : "|topics(\\.regex)?")));
    if (!vendor.isManaged()) {
      Converter.inherit(conversion, answers.worker());
    }
    new Transforms(conversion).removeUntyped();
    old.ignore("connector\\.plugin\\.version confluent\\.(license|topic).* _?comment.*");

    vendor.convert(conversion);

    String name = name(conversion, file.getOrDefault("name", "").strip(), answers.name());
    old.unknown()
        .forEach(
            key ->
                conversion.unsupported(
                    key, "its effect on messages is unknown, or has no equivalent"));
    for (String key : old.keys(SECRETS)) {
      if (old.peek(key).matches("\\*{4,}|\\[hidden]")) {
        conversion.ask("%1$s is masked in the file. Add --set %1$s=VALUE.".formatted(key));
      }
    }
    old.applyFlagsTo(conversion.ours);
    return result(name, conversion, answers.accepted());
  }

  private static Vendor vendorOf(String type) {
    return VENDORS.stream()
        .filter(vendor -> type.matches(vendor.classes()))
        .findFirst()
        .orElseThrow(
            () ->
                new CommandFailure(
                    "Cannot convert "
                        + type
                        + ". --from takes the SQS, RabbitMQ and Service Bus connectors of Confluent, Camel, Nordstrom, IBM and"
                        + " jcustenborder; see docs/migration.md. If this is a short name, add --set connector.class=FULL.NAME."));
  }

  private static String name(Conversion conversion, String former, @Nullable String given) {
    String set = conversion.old.take("name");
    String name = given == null ? set : given.strip();
    if (name.isEmpty()) {
      conversion.ask(
          "The file does not name the connector. Under a new name it would run beside the old one"
              + (conversion.source ? "" : " and send every record again")
              + ". Add --name NAME with the name that it has on the worker.");
    } else if (!former.isEmpty() && !former.equals(name)) {
      conversion.note(
          "Under its new name this connector does not replace "
              + former
              + ". Stop that one first.");
      if (!conversion.source && conversion.get(GROUP).isEmpty() && !conversion.old.isFlag(GROUP)) {
        conversion.set(GROUP, "connect-" + former);
        conversion.note(GROUP + " makes it continue at the old connector's offsets.");
      }
    }
    return name;
  }

  private static Migration result(String name, Conversion conversion, Set<Difference> accepted) {
    List<String> obstacles = new ArrayList<>(conversion.questions);
    List<String> notes = new ArrayList<>();
    // The differences depend on the answers, and nobody should accept half of one.
    if (obstacles.isEmpty()) {
      conversion.differences.forEach(
          (difference, how) -> {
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
    return new Migration(name, conversion.ours, obstacles, notes);
  }
}
