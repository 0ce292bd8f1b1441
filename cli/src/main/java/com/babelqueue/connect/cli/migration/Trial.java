package com.babelqueue.connect.cli.migration;

import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.config.TopicTemplate;
import java.util.List;

/**
 * Isolates a trial connector from the old connector's queues, dead letters and consumer group. A
 * trial runs in parallel, for comparison. Stateless.
 */
final class Trial {
  private Trial() {}

  /**
   * Whether the new connector is a trial, meaning that it has a new name, queue and topic. A sink
   * with its own consumer group may keep the old topic.
   */
  static boolean isTrial(String name, Conversion conversion) {
    return !name.isEmpty()
        && !name.equals(conversion.old.inFile("name"))
        && conversion.redirection.hasQueue()
        && (conversion.redirection.hasTopic() || (!conversion.source && !hasOldGroup(conversion)));
  }

  /**
   * Keeps the trial away from the old connector's queues and topics.
   *
   * @param real the same conversion without {@code --queue} and {@code --topic}
   */
  static void isolate(String name, Conversion trial, Conversion real) {
    String queue = trial.queues();
    if (queuesOf(real).stream()
        .map(old -> shortName(real, old))
        .anyMatch(shortName(trial, queue)::equalsIgnoreCase)) {
      trial.ask(
          "--queue names a queue of the old connector. For a trial, give --queue NAME with a new queue. Otherwise use --set in place of --queue and --topic.");
    }
    if (real.queues().endsWith(".fifo") && !queue.endsWith(".fifo")) {
      trial.note(
          "The old queue is a FIFO queue. To compare message groups too, use --queue trial.fifo");
    }
    if (trial.isSqs() && !queue.contains(":") && real.queues().contains("${")) {
      trial.note(
          "A config provider hides the old queue's region and account. If they are not the connector's defaults, give --queue the trial queue's URL.");
    }
    trial.ours.replaceAll((key, value) ->
        !value.isEmpty()
                && key.matches(
                    "errors\\.deadletterqueue\\.topic\\.name|dead\\.letter\\.topic|transforms\\..+\\.route\\.topic")
            ? TopicTemplate.legalized(name) + ".dlq"
            : value);
    trial.note("This trial runs beside the old connector. Delete the trial connector afterwards.");
    if (!trial.source) {
      isolateSink(name, trial, real);
    } else if (destinationsOf(real, "kafka.topic").contains(trial.redirection.topic())) {
      trial.ask(
          "--topic names a topic of the old connector, whose consumers would get the "
              + "trial's records. For a trial, give --topic NAME with a new topic. Otherwise use "
              + "--set in place of --queue and --topic.");
    }
  }

  private static void isolateSink(String name, Conversion trial, Conversion real) {
    // --set may name the production consumer group, since users copy flags between commands.
    if (hasOldGroup(trial)
        || (trial.redirection.hasTopic() && !trial.get(Migration.GROUP).equals(name))) {
      trial.ours.remove(Migration.GROUP);
      trial.note(
          "The sink has its own consumer group connect-%s, and sends the topic from its beginning. To choose another group, use --set topics=NAME in place of --topic."
              .formatted(name));
    }
    if (!real.get(Keys.TOPICS_REGEX).isEmpty()) {
      trial.note(
          "warning: The old sink sends every topic that matches %s to the real queue. Give the trial's new topics names that do not match."
              .formatted(real.get(Keys.TOPICS_REGEX)));
    }
  }

  private static List<String> queuesOf(Conversion real) {
    return real.source
        ? OldSettings.split(real.queues())
        : destinationsOf(real, real.queueSetting());
  }

  /** Returns the destinations named by a setting and by the generated formerRoute transforms. */
  private static List<String> destinationsOf(Conversion real, String setting) {
    return real.ours.keySet().stream()
        .filter(
            key -> key.equals(setting) || key.matches("transforms\\.formerRoute\\d+\\.replacement"))
        .flatMap(key -> OldSettings.split(real.get(key)).stream())
        .toList();
  }

  /** Returns a queue's bare name, since a name, a URL and an ARN can denote one SQS queue. */
  private static String shortName(Conversion conversion, String queue) {
    return conversion.isSqs() ? queue.replaceFirst(".*[/:](?=.)", "").replace("/", "") : queue;
  }

  private static boolean hasOldGroup(Conversion sink) {
    String group = sink.get(Migration.GROUP);
    return group.equals(sink.old.inFile(Migration.GROUP))
        || group.equals("connect-" + sink.old.inFile("name"))
        || group.startsWith(ConfluentCloud.GROUP_PREFIX);
  }
}
