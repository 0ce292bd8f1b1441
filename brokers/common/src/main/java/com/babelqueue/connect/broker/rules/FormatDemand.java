package com.babelqueue.connect.broker.rules;

import com.babelqueue.connect.broker.message.MessageFormat;
import com.babelqueue.connect.broker.rules.TransformChain.Step;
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
    return envelopeFeatures(settings)
        .findFirst()
        .map(feature ->
            Demand.atStart(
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
}
