package com.babelqueue.connect.broker.rules;

import com.babelqueue.connect.broker.message.MessageFormat;
import com.babelqueue.connect.broker.rules.TransformChain.Step;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigException;

/**
 * Demands the settings for which no value is right for every connector, and each wrong one loses,
 * reorders or leaks messages. One finding lists all that are missing. Stateless.
 */
public final class DemandRules {
  private static final String FORMAT = MessageFormat.SETTING.key();
  private static final String UNKNOWN_MEMBERS = "unknown.members";
  private static final String READ_COMPACTED = "pulsar.consumer.readCompacted";

  /** A missing setting, with why it matters here and what each choice means. */
  private record Demand(String setting, String choices) {}

  private DemandRules() {}

  /**
   * Refuses to start without the demanded settings, or with a choice that is never right. Tasks
   * call this too, since a worker starts stored tasks even if their connector has failed.
   *
   * @throws ConfigException listing all missing settings
   */
  public static void enforce(Map<String, String> props) {
    ConnectorSettings settings = new ConnectorSettings(props);
    List<Finding> refusals = refusals(settings, forStart(settings));
    if (!refusals.isEmpty()) {
      throw new ConfigException(
          refusals.stream().map(Finding::line).collect(Collectors.joining(" ")));
    }
  }

  /** Returns all refusals, including the demand that only validation makes. */
  public static List<Finding> of(ConnectorSettings settings) {
    return refusals(settings, forValidation(settings));
  }

  /** Returns the keys of the settings that the user has yet to choose. */
  public static List<String> missing(ConnectorSettings settings) {
    return forValidation(settings).stream().map(Demand::setting).toList();
  }

  private static List<Demand> forValidation(ConnectorSettings settings) {
    List<Demand> missing = forStart(settings);
    BrokerFacts broker = settings.broker();
    String shared = broker.get(BrokerFact.DEFAULT_SUBSCRIPTION);
    // A source that already reads the shared subscription loses nothing by going on.
    if (settings.isSource() && !shared.isEmpty() && !settings.has(broker.subscriptionKey())) {
      missing.add(
          new Demand(
              broker.subscriptionKey(),
              "sources with one subscription each get only some of a topic's messages. Give a new source"
                  + " a name of its own, such as the connector's. If this source has run without the setting, %s continues its subscription"
                      .formatted(shared)));
    }
    return missing;
  }

  /** Returns the refusal for a source without a key whose wildcards match a FIFO queue. */
  public static Optional<Finding> ofMatches(ConnectorSettings source, Collection<String> queues) {
    return queues.stream().anyMatch(source.broker()::isFifo) && lacksKey(source)
        ? asOne(List.of(key(source)))
        : Optional.empty();
  }

  private static List<Finding> refusals(ConnectorSettings settings, List<Demand> missing) {
    List<Finding> found = new ArrayList<>(asOne(missing).stream().toList());
    if (settings.isSource()) {
      found.addAll(ofDiscarding(settings));
      ofBinaryHeaders(settings).ifPresent(found::add);
    }
    if (settings.is(READ_COMPACTED, "true")) {
      found.add(
          Finding.refusal(
              READ_COMPACTED,
              "Messages that compaction removed are never acknowledged, so the backlog does not fall, and after a restart a key can end on an old value",
              "Remove " + READ_COMPACTED + "."));
    }
    return found;
  }

  private static Optional<Finding> asOne(List<Demand> missing) {
    if (missing.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        Finding.refusal(
            missing.get(0).setting(),
            missing.stream().map(Demand::setting).collect(Collectors.joining(" and "))
                + " must be set, since no default is right for every connector",
            missing.stream()
                .map(demand -> "Choose " + demand.setting() + ": " + demand.choices() + ".")
                .collect(Collectors.joining(" "))));
  }

  private static List<Demand> forStart(ConnectorSettings settings) {
    List<Demand> missing = new ArrayList<>();
    if (!settings.has(FORMAT)) {
      format(settings).ifPresent(missing::add);
    }
    if (!settings.isSource()) {
      return missing;
    }
    if (settings.broker().readsGroups(settings) && lacksKey(settings)) {
      missing.add(key(settings));
    }
    if (mayMeetIdenticalMessages(settings) && !settings.has(Keys.IDENTICAL_MESSAGES)) {
      missing.add(
          new Demand(
              Keys.IDENTICAL_MESSAGES,
              "after a crash, exactly-once cannot tell a redelivery from a second, identical message on this broker."
                  + " may-duplicate loses nothing, and can repeat the messages in flight. may-lose repeats"
                  + " none, and is safe only if every message has a unique id"));
    }
    withSchema(settings)
        .filter(step -> !step.has(UNKNOWN_MEMBERS))
        .forEach(step -> missing.add(unknownMembers(step)));
    if (!settings.has(Keys.POISON_POLICY)) {
      settings.transforms().firstMasking().map(DemandRules::poisonPolicy).ifPresent(missing::add);
    }
    return missing;
  }

  private static Optional<Demand> format(ConnectorSettings settings) {
    if (settings.isReinjector()) {
      return settings.is("mode", "redrive")
          ? Optional.of(
              new Demand(
                  FORMAT,
                  "it decides which dead letters are redriven. auto redrives all, and resets envelopes' attempts."
                      + " raw redrives all unchanged. babelqueue redrives only envelopes, and continues"
                      + " the run of a connector that has run without the setting"))
          : Optional.empty();
    }
    return envelopeFeatures(settings)
        .findFirst()
        .map(feature ->
            new Demand(
                FORMAT,
                feature
                    + " may presume BabelQueue envelopes. babelqueue handles all other messages according to poison.policy."
                    + " auto delivers them, although they may bypass the envelope settings and transforms."
                    + " raw treats every message as ordinary"));
  }

  /** Names the transforms, predicates and settings that presume envelopes. */
  private static Stream<String> envelopeFeatures(ConnectorSettings settings) {
    EnvelopeParts parts = new EnvelopeParts(settings.transforms());
    Stream<String> steps =
        settings.transforms().steps().stream()
            .flatMap(step -> Stream.of(step, step.predicate()))
            // A source's transforms would pass or drop another message that lacks those parts.
            .filter(
                step -> step.isForEnvelopes() || (settings.isSource() && parts.areNamedBy(step)))
            .map(Step::name);
    Stream<String> flags =
        Stream.of(
                MessageFormat.EMPTY_LIST.key(),
                MessageFormat.NONCONFORMING.key(),
                Keys.POISON_SDK_FORMAT)
            .filter(key -> settings.is(key, "true"));
    Stream<String> values =
        Stream.of(Keys.POISON_POLICY, Keys.KAFKA_KEY, Keys.KEY_FALLBACK)
            .filter(key -> settings.is(key, "forward") || settings.text(key).startsWith("data."))
            .map(key -> key + "=" + settings.text(key));
    return Stream.concat(steps, Stream.concat(flags, values));
  }

  private static boolean lacksKey(ConnectorSettings source) {
    return !source.has(Keys.KAFKA_KEY) && !source.transforms().setsKey();
  }

  private static Demand key(ConnectorSettings source) {
    String forOrder =
        new SourceTopics(source).createsCompactedTarget()
            ? "The topic is compacted, and keeps only the last record of each key, so choose a key such as id or body.PATH."
            : "group keeps each group's order. A compacted topic would keep only each group's last"
                + " message, so there choose a key such as id or body.PATH.";
    return new Demand(
        Keys.KAFKA_KEY,
        "the source reads messages in ordered groups. "
            + forOrder
            + (source.has(Keys.KEY_CONVERTER)
                ? ""
                : " A key also needs key.converter, such as " + ConverterRules.BYTES + ".")
            + " none sets no key, so in a topic with several partitions the groups lose their order");
  }

  private static boolean mayMeetIdenticalMessages(ConnectorSettings source) {
    return source.isExactlyOnceSource()
        && !source.broker().numbersMessages(source)
        && !source.is(FORMAT, "babelqueue")
        && !source.isUnknown(FORMAT)
        && !source.isUnknown(source.broker().get(BrokerFact.STREAM_KEY));
  }

  /** Returns the transforms that keep only the members that a schema names. */
  private static Stream<Step> withSchema(ConnectorSettings source) {
    return source.transforms().steps().stream()
        .filter(step -> step.name().matches("ParseJson|ExtractPayload"))
        .filter(step -> step.apply(TransformChain.Value.BYTES) == TransformChain.Value.STRUCT);
  }

  private static Demand unknownMembers(Step step) {
    String fail;
    if (step.is("behavior", "", "drop")) {
      fail = "fail keeps them, but only without behavior=drop";
    } else if (step.makesDeadLetters()) {
      fail =
          "fail sends the whole message to the dead-letter topic, including members that the schema omits on purpose";
    } else {
      fail = "fail refuses the record, so the message is kept";
    }
    return new Demand(
        step.prefix() + UNKNOWN_MEMBERS,
        "a message may have members that the schema does not name. drop leaves them out, and acknowledges the message. "
            + fail
            + ". If only BabelQueue envelopes may pass, also set message.format=babelqueue");
  }

  /** Refuses {@code unknown.members=fail} where a source would discard the refused message. */
  private static List<Finding> ofDiscarding(ConnectorSettings source) {
    return withSchema(source)
        .filter(step -> step.is(UNKNOWN_MEMBERS, "", "fail") && step.is("behavior", "", "drop"))
        .map(step ->
            Finding.refusal(
                step.prefix() + UNKNOWN_MEMBERS,
                "With behavior=drop, unknown.members=fail would discard each message that has a new member",
                "Set %1$sbehavior=route or fail, or %1$sunknown.members=drop."
                    .formatted(step.prefix())))
        .toList();
  }

  /**
   * Demands a source's header converter beside {@code header.type=bytes}. A sink always has one.
   */
  private static Optional<Finding> ofBinaryHeaders(ConnectorSettings source) {
    if (source.has(Keys.HEADER_CONVERTER)) {
      return Optional.empty();
    }
    return source.transforms().steps().stream()
        .filter(step -> step.has(Trait.ADDS_OUR_HEADERS) && step.is("header.type", "", "bytes"))
        .findFirst()
        .map(step ->
            Finding.refusal(
                Keys.HEADER_CONVERTER,
                "header.converter must be set beside %sheader.type=bytes, since Connect's default converter writes such headers in Base64"
                    .formatted(step.prefix()),
                "Set header.converter=" + ConverterRules.BYTES + "."));
  }

  private static Demand poisonPolicy(Step masking) {
    return new Demand(
        Keys.POISON_POLICY,
        "a dead letter holds the original message, including what %s masks or removes."
                .formatted(masking.name())
            + " reject, which is recommended, leaves such a message to the broker's dead-letter queue; set that queue up first."
            + " dead-letter-topic writes it to Kafka unmasked. fail stops the task, and each restart uses up one of the message's deliveries");
  }
}
