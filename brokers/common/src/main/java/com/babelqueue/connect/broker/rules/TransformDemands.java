package com.babelqueue.connect.broker.rules;

import com.babelqueue.connect.broker.message.MessageFormat;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Converters;
import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.broker.model.Trait;
import com.babelqueue.connect.broker.model.TransformChain;
import com.babelqueue.connect.broker.model.TransformChain.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the demands that follow from a source's transforms. Stateless. */
final class TransformDemands {
  private static final String UNKNOWN_MEMBERS = "unknown.members";
  private static final String TIMESTAMP = "kafka.timestamp";

  private TransformDemands() {}

  static List<Demand> of(ConnectorSettings source) {
    List<Demand> missing = new ArrayList<>();
    withSchema(source)
        .filter(step -> !step.has(UNKNOWN_MEMBERS))
        .forEach(step -> missing.add(unknownMembers(step)));
    if (!source.has(Keys.POISON_POLICY)) {
      source
          .transforms()
          .firstMasking()
          .map(TransformDemands::poisonPolicy)
          .ifPresent(missing::add);
    }
    source.transforms().steps().stream()
        .filter(TransformDemands::mayDropWhatDoesNotMatch)
        .map(Step::predicate)
        .filter(predicate -> !predicate.has("missing"))
        .distinct()
        .forEach(predicate -> missing.add(missingValue(predicate)));
    timestamp(source).ifPresent(missing::add);
    return missing;
  }

  /** Refuses the choices that are never right. */
  static List<Finding> wrongChoices(ConnectorSettings source) {
    List<Finding> found = new ArrayList<>(ofDiscarding(source));
    ofBinaryHeaders(source).ifPresent(found::add);
    return found;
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
    return Demand.atStart(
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
                "Set header.converter=" + Converters.BYTES + "."));
  }

  private static Demand poisonPolicy(Step step) {
    String choices =
        "a dead letter holds the original message, including "
            + step.whatItHides()
            + ". reject, which is recommended for masked data, leaves such a message to the broker's dead-letter queue; set that queue up first."
            + " dead-letter-topic writes it to Kafka unmasked. fail stops the task, and each restart uses up one of the message's deliveries";
    return step.masks()
        ? Demand.atStart(Keys.POISON_POLICY, choices)
        : Demand.inValidation(
            Keys.POISON_POLICY,
            choices + ". A source that has run without the setting used dead-letter-topic");
  }

  /**
   * Whether a transform that can drop records gets those that ContentMatches does not match. {@link
   * FilterRules} refuses a Filter that negates this predicate.
   */
  private static boolean mayDropWhatDoesNotMatch(Step step) {
    boolean inverted = step.predicate().is("invert", "", "true");
    boolean negated = step.is("negate", "", "true");
    if (step.filtersByContent()) {
      return inverted && !negated;
    }
    return step.predicate().name().equals("ContentMatches")
        && inverted != negated
        && step.hasUnknownEffect();
  }

  private static Demand missingValue(Step predicate) {
    return Demand.inValidation(
        predicate.prefix() + "missing",
        "a filter that keeps only the matching messages must decide about one without the compared value,"
            + " as after a producer has renamed or nested it. fail refuses the record, so the message is kept."
            + " match lets it pass. no-match drops it. A source that has run without the setting used no-match");
  }

  /**
   * Demands the choice where an envelope's own time, or its replacement, decides about a record.
   */
  private static Optional<Demand> timestamp(ConnectorSettings source) {
    if (source.has(TIMESTAMP)
        || !source.is(MessageFormat.SETTING.key(), "", "auto", "babelqueue")) {
      return Optional.empty();
    }
    return source.transforms().steps().stream()
        .takeWhile(
            step -> !(step.alwaysRuns("ProjectHeaders") && step.is("timestamp", "", "created_at")))
        .filter(Step::readsTimestamp)
        .findFirst()
        .map(step ->
            Demand.inValidation(
                TIMESTAMP,
                step.name()
                    + " uses the record's timestamp. created_at gives it an envelope's meta.created_at,"
                    + " but the topic's retention may then delete an old record at once. message does the same,"
                    + " and gives other messages their own time too. received gives the current time."
                    + " auto gives the current time to an envelope that is over an hour old, so a backlog counts as today's."
                    + " A source that has run without the setting used auto"));
  }
}
