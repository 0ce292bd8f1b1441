package com.babelqueue.connect.broker.model;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.model.TransformChain.Step;
import com.babelqueue.connect.broker.model.TransformChain.Value;
import com.babelqueue.connect.broker.rules.ConverterRules;
import com.babelqueue.connect.broker.rules.SettingRules;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.transforms.Transformation;
import org.apache.kafka.connect.transforms.predicates.Predicate;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Holds what the model knows of our transforms against the transforms themselves. */
class KnownTransformsTest {
  /** The transforms and predicates that work on any message, and not only on envelopes. */
  private static final Set<String> FOR_ANY_MESSAGE =
      Set.of("ParseJson", "ToStruct", "ContentMatches");

  static List<String> transforms() {
    return installed(Transformation.class);
  }

  static List<String> predicates() {
    return installed(Predicate.class);
  }

  private static List<String> installed(Class<?> service) {
    return ServiceLoader.load(service).stream()
        .map(provider -> provider.type().getName())
        .filter(name -> name.startsWith(TransformChain.OUR_PACKAGE))
        .map(name -> name.substring(TransformChain.OUR_PACKAGE.length()))
        .toList();
  }

  @ParameterizedTest
  @MethodSource("transforms")
  void everyTransformIsKnownAndHasTraitsOfItsOwn(String name) {
    Step step = step(name, Map.of());

    assertThat(step.isForeign()).as("%s is missing from TransformChain.KNOWN", name).isFalse();
    assertThat(Trait.of(step, Value.BYTES))
        .as("the case for %s in Trait.of", name)
        // The model knows this transform of Kafka's by name only.
        .isNotEqualTo(Trait.of(step("TimestampConverter$Value", Map.of()), Value.BYTES));
  }

  @ParameterizedTest
  @MethodSource({"transforms", "predicates"})
  void knowsWhichOnesExpectEnvelopes(String name) {
    assertThat(step(name, Map.of()).isForEnvelopes()).isEqualTo(!FOR_ANY_MESSAGE.contains(name));
  }

  @ParameterizedTest
  @MethodSource("transforms")
  void anUnsetSettingMeansTheTransformsOwnDefault(String name) throws ReflectiveOperationException {
    // Some defaults matter only to a transform that writes dead letters.
    for (Map<String, String> base :
        List.of(Map.<String, String>of(), Map.of("behavior", "route"))) {
      for (ConfigDef.ConfigKey key : definition(name).configKeys().values()) {
        if (key.hasDefault() && key.defaultValue != null && !base.containsKey(key.name)) {
          Map<String, String> spelled = new HashMap<>(base);
          spelled.put(key.name, ConfigDef.convertToString(key.defaultValue, key.type));

          assertThat(meaning(name, spelled))
              .as("%s with %s", name, spelled)
              .isEqualTo(meaning(name, base));
        }
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "ExtractPayload, format, bytes",
    "ExtractPayload, headers, false",
    "MeshEvent, mode, to-babelqueue",
    "ParseJson, schema.file, order.json",
    "ParseJson, schema.json, {}",
    "ParseJson, schema.types, full",
    "ProjectHeaders, header.type, bytes",
    "ReconcileAttempts, write, body",
    "ToStruct, key.fields, Id:string=header.mq_id",
    "ValidateEnvelope, behavior, route",
    "WrapPayload, output, bytes",
    "WrapPayload, output, string"
  })
  void aSettingThatTheModelReadsIsOneThatTheTransformAccepts(String name, String key, String value)
      throws ReflectiveOperationException {
    assertThat(definition(name).validateAll(Map.of(key, value)))
        .hasEntrySatisfying(key, checked -> assertThat(checked.errorMessages()).isEmpty());
    assertThat(meaning(name, Map.of(key, value))).isNotEqualTo(meaning(name, Map.of()));
  }

  /** Returns what the model and the rules conclude about a source with this one transform. */
  private static List<Object> meaning(String name, Map<String, String> own) {
    Step step = step(name, own);
    ConnectorSettings source = step.settings();
    return List.of(
        Stream.of(Value.values()).map(value -> Trait.of(step, value)).toList(),
        new SourceTopics(source).deadLetterTemplates(List.of("orders")),
        step.makesDeadLetters(),
        source.transforms().unionsNotForGlue(),
        source.transforms().mayMakeDecimals(),
        ConverterRules.source(source),
        SettingRules.of(source, false));
  }

  private static Step step(String name, Map<String, String> own) {
    Map<String, String> settings = new HashMap<>();
    settings.put(Keys.CLASS, "SqsSource");
    settings.put(Keys.KAFKA_TOPIC, "orders");
    settings.put(Keys.HEADER_CONVERTER, Converters.TEXT);
    settings.put(Keys.TRANSFORMS, "only");
    settings.put("transforms.only.type", name);
    own.forEach((key, value) -> settings.put("transforms.only." + key, value));
    return new ConnectorSettings(settings).transforms().steps().get(0);
  }

  private static ConfigDef definition(String name) throws ReflectiveOperationException {
    Class<?> type = Class.forName(TransformChain.OUR_PACKAGE + name);
    try (Transformation<?> transform = (Transformation<?>) type.getConstructor().newInstance()) {
      return transform.config();
    }
  }
}
