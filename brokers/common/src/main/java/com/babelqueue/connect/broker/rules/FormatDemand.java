package com.babelqueue.connect.broker.rules;

import com.babelqueue.connect.broker.message.MessageFormat;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.broker.model.TransformChain.Step;
import java.util.Optional;
import java.util.stream.Stream;

/** Demands {@code message.format} beside anything that expects envelopes. Stateless. */
final class FormatDemand {
  private static final String FORMAT = MessageFormat.SETTING.key();

  private FormatDemand() {}

  static Optional<Demand> of(ConnectorSettings settings) {
    if (settings.has(FORMAT)) {
      return Optional.empty();
    }
    if (settings.isReinjector()) {
      return settings.is("mode", "redrive")
          ? Optional.of(
              Demand.atStart(
                  FORMAT,
                  "it decides which dead letters are redriven. auto redrives all, and resets envelopes' attempts."
                      + " raw redrives all unchanged. babelqueue redrives only envelopes, and continues"
                      + " the run of a connector that has run without the setting"))
          : Optional.empty();
    }
    Optional<String> feature = envelopeFeatures(settings).findFirst();
    if (feature.isPresent()) {
      return Optional.of(Demand.atStart(FORMAT, choices(feature.get())));
    } else if (!settings.isSource()) {
      return Optional.empty();
    }
    // A source's transforms would pass or drop another message that lacks those parts. An ordinary
    // message may have members of the same names, so this is only a guess.
    return stepsAndPredicates(settings)
        .filter(new EnvelopeParts(settings.transforms())::areNamedBy)
        .findFirst()
        .map(step ->
            Demand.inValidation(
                FORMAT,
                choices(step.name()) + ". A source that has run without the setting used auto"));
  }

  private static String choices(String feature) {
    return feature
        + " may presume BabelQueue envelopes. babelqueue handles all other messages according to poison.policy."
        + " auto delivers them, although they may bypass the envelope settings and transforms."
        + " raw treats every message as ordinary";
  }

  private static Stream<Step> stepsAndPredicates(ConnectorSettings settings) {
    return settings.transforms().steps().stream()
        .flatMap(step -> Stream.of(step, step.predicate()));
  }

  /** Names the transforms, predicates and settings that are known to be for envelopes. */
  private static Stream<String> envelopeFeatures(ConnectorSettings settings) {
    Stream<String> steps =
        stepsAndPredicates(settings).filter(Step::isForEnvelopes).map(Step::name);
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
}
