package com.babelqueue.connect.cli.check;

import static com.babelqueue.connect.broker.model.BrokerFact.BINDINGS_KEY;
import static com.babelqueue.connect.broker.model.BrokerFact.DELETE_KEY;
import static com.babelqueue.connect.broker.model.BrokerFact.PATTERN_KEY;
import static com.babelqueue.connect.broker.model.BrokerFact.REMOVE_COMMAND;
import static com.babelqueue.connect.broker.model.BrokerFact.ROUTING_KEY;
import static com.babelqueue.connect.broker.model.BrokerFact.SELECTOR_KEY;
import static com.babelqueue.connect.broker.model.BrokerFact.UNBIND_COMMAND;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.broker.model.BrokerFact;
import com.babelqueue.connect.broker.model.BrokerFacts;
import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.broker.survey.QueueFacts;
import com.babelqueue.connect.broker.survey.QueueFacts.State;
import com.babelqueue.connect.broker.survey.SurveyResult;
import com.babelqueue.connect.broker.validation.ForeignSettings;
import com.babelqueue.connect.cli.connector.ConnectorState;
import com.babelqueue.connect.cli.console.Terminal;
import com.babelqueue.connect.cli.worker.Worker;
import com.babelqueue.connect.config.WildcardPattern;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the queues that a connector update stops using, and the subscriptions and bindings that it
 * leaves in the broker. For one thread.
 */
final class ChangeRules {
  /**
   * The settings that only the broker can resolve to queues: Pulsar's topic pattern and RabbitMQ's
   * routing key.
   */
  private static final Set<String> BROKER_RESOLVED_KEYS =
      Set.of(BrokerFacts.PULSAR.get(PATTERN_KEY), BrokerFacts.RABBITMQ.get(ROUTING_KEY));

  /** The settings that decide which queues, subscriptions and topics are used. */
  private static final Pattern SELECTING_KEYS =
      Pattern.compile(
          "\\w+\\.(queues?|queue\\.(type|bindings)|topics?|topics\\.pattern|entity|exchange|routing\\.(key|type)"
              + "|subscription(\\.name)?|selector|stream\\.group|virtual\\.host|database)|queues\\.(ex|in)clude.*|topics(\\.regex)?");

  static final String BINDINGS = BrokerFacts.RABBITMQ.get(BINDINGS_KEY);

  private final ConnectorState before;
  private final ConnectorState after;
  private final BrokerFacts broker;
  private final List<SettingChange> changes;

  /**
   * One effect of an update.
   *
   * @param command the command that removes what the update leaves in the broker; empty for none
   */
  record Consequence(String text, List<String> command) {}

  ChangeRules(ConnectorState before, ConnectorState after, List<SettingChange> changes) {
    this.before = before;
    this.after = after;
    this.broker = before.broker();
    this.changes = changes;
  }

  boolean changesQueues() {
    return changes.stream()
        .map(SettingChange::key)
        .anyMatch(
            key -> SELECTING_KEYS.matcher(key).matches() || broker.addressKeys().contains(key));
  }

  /**
   * Returns the effects of the update.
   *
   * @param worker looks up the deployed source's queues; null to take them from the source's
   *     settings
   */
  List<Consequence> consequences(@Nullable Worker worker, Topology topology)
      throws InterruptedException {
    if (!mayAffectBroker()) {
      return lostQueues().toList();
    }
    SurveyResult queues =
        worker == null
            ? FileFindings.survey(List.of(), before)
            : FileFindings.survey(worker, before);
    return Stream.concat(lostQueues(), inBroker(queues, topology)).toList();
  }

  /**
   * Warns of queues that the connector no longer uses, in case the connector's name was reused by
   * mistake.
   */
  private Stream<Consequence> lostQueues() {
    String remedy =
        " no longer be "
            + (before.isSource() ? "read" : "written")
            + ". If you meant to add a connector, restore this connector and give the new one another name.";
    List<String> lost = new ArrayList<>();
    for (SettingChange change : changes) {
      String key = change.key();
      if (key.equals(before.queueKey())
          || key.matches("(?!redrive|work)\\w+\\.(queues?|entity|exchange)")) {
        before.destinations(key).stream()
            .filter(queue ->
                successors(key).noneMatch(kept -> new WildcardPattern(kept).matches(queue)))
            .forEach(queue -> lost.add(queue + " will"));
      } else if (BROKER_RESOLVED_KEYS.contains(key)
          && before.isOurs()
          && !before.setting(key).isEmpty()) {
        lost.add("The queues of the old " + key + " may");
      }
    }
    return lost.stream().map(subject -> new Consequence(subject + remedy, List.of()));
  }

  /**
   * Returns the queues listed in a setting after the update. A third-party connector's key is first
   * translated to our connector's key.
   */
  private Stream<String> successors(String key) {
    if (before.isOurs()) {
      return after.destinations(key).stream();
    }
    // If we have no equivalent setting, the old queues count as still used.
    return ForeignSettings.ours(key, before.isSource())
        .map(after::destinations)
        .orElse(before.list(key))
        .stream();
  }

  /**
   * Whether {@link #inBroker} may find any effect of the update. False if a config provider
   * supplies the values to compare.
   */
  private boolean mayAffectBroker() {
    return before.isOurSource()
        && after.isOurs()
        && changesQueues()
        && !after.view().isUnknown(broker.queuesKey())
        && Stream.of(before, after)
            .noneMatch(connector -> connector.view().isUnknown(broker.subscriptionKey()));
  }

  private Stream<Consequence> inBroker(SurveyResult queues, Topology topology) {
    return queues
        .used()
        .filter(queue ->
            queue.state != State.MISSING
                && queue.state != State.CREATED
                && !queue.name.matches("(?s).*(\\*|\\$\\{).*"))
        // An entry that the broker did not describe may be Pulsar's topic pattern itself.
        .filter(queue -> queue.state != null || before.setting(PATTERN_KEY).isEmpty())
        .filter(queue -> queue.ours().filter(own -> own.state == State.CREATED).isEmpty())
        .flatMap(queue ->
            topology.isStillRead(before, queue.name)
                ? ofKept(queue)
                : isUsedByOthers(queue)
                    ? bindings(queue, List.of())
                    : Stream.ofNullable(ofAbandoned(queue)));
  }

  /**
   * Whether the queue has other consumers. The queue must then stay, and only the source's bindings
   * are reported as leftovers.
   */
  private boolean isUsedByOthers(QueueFacts queue) {
    return before.view().has(BINDINGS)
        && queue.competitors() > before.view().number(Keys.CONSUMERS_PER_QUEUE, 1).orElse(1);
  }

  private String namespace(String unknown) {
    return QueueAddress.namespaceOf(before).orElse(unknown);
  }

  private Stream<Consequence> ofKept(QueueFacts queue) {
    String subscription = before.subscription();
    if (!subscription.isEmpty()
        && !before.setting(SELECTOR_KEY).equals(after.setting(SELECTOR_KEY))) {
      String count =
          queue
              .ours()
              .map(own -> own.waiting)
              .map(waiting -> Terminal.count(waiting, "waiting message"))
              .orElse("waiting messages");
      return Stream.of(
          new Consequence(
              "For the new selector Artemis recreates the subscription %s of %s, and drops its %s. To keep the messages, stop the producers and drain the subscription first."
                  .formatted(subscription, queue.name, count),
              List.of()));
    }
    return bindings(queue, after.list(BINDINGS));
  }

  private Stream<Consequence> bindings(QueueFacts queue, List<String> kept) {
    return before.list(BINDINGS).stream()
        .filter(binding -> !kept.contains(binding))
        .map(binding -> {
          String[] parts = (binding + (binding.contains("=") ? "" : "=")).split("\\s*=\\s*", 2);
          return leftBehind(
              "The binding " + binding + " of " + queue.name,
              "still routes messages to that queue",
              UNBIND_COMMAND,
              Worker.segment(namespace("VHOST")),
              Worker.segment(parts[0]),
              Worker.segment(queue.name),
              // The management API names a binding by its encoded routing key, or by ~ if that
              // key is empty.
              parts[1].isEmpty()
                  ? "~"
                  : Worker.segment(URLEncoder.encode(parts[1], UTF_8).replace("*", "%2A")));
        });
  }

  private @Nullable Consequence ofAbandoned(QueueFacts queue) {
    String name = queue.name;
    String address = QueueAddress.of(before, name).name();
    String subscription = before.subscription();
    String what = "The subscription " + subscription + " of " + name;
    String grows = "keeps every later message; removing it discards those messages";
    String[] entity = name.split("(?i)/subscriptions/", -1);
    if (broker.equals(BrokerFacts.SERVICE_BUS) && entity.length == 2 && !entity[1].contains("/")) {
      return leftBehind("The subscription " + name, grows, REMOVE_COMMAND, entity[0], entity[1]);
    } else if (before.view().has(BINDINGS)) {
      return leftBehind("The bound queue " + name, grows, REMOVE_COMMAND, namespace("VHOST"), name);
    } else if (subscription.isEmpty()) {
      return null;
    }
    return switch (broker.prefix()) {
      case "pulsar" ->
          leftBehind(
              what,
              grows,
              REMOVE_COMMAND,
              subscription,
              (address.contains("/") ? "" : "public/default/") + address);
      case "artemis" ->
          leftBehind(
              what,
              grows,
              REMOVE_COMMAND,
              queue.ours().map(own -> own.queue).orElse(subscription + "." + address + ":global"));
      case "redis" ->
          leftBehind(
              "The group " + subscription + " of " + name,
              "keeps " + broker.get(DELETE_KEY) + " from deleting entries",
              REMOVE_COMMAND,
              namespace("DATABASE"),
              name,
              subscription);
      default -> null;
    };
  }

  private Consequence leftBehind(
      String what, String harm, BrokerFact command, Object... arguments) {
    return new Consequence(
        what + " stays, and " + harm + ". If nothing else needs it, remove it after the update:",
        broker.command(command, arguments));
  }
}
