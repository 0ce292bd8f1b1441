package com.babelqueue.connect.broker.rules;

import com.babelqueue.connect.broker.model.Trait;
import com.babelqueue.connect.broker.model.TransformChain;
import com.babelqueue.connect.broker.model.TransformChain.Step;
import com.babelqueue.connect.broker.model.TransformChain.Value;
import java.util.List;
import java.util.Set;

/**
 * Warns if a Kafka transform or Debezium's router gets a key or value of the wrong type. The
 * transform would fail, or turn bytes into Base64. Stateless.
 */
final class OperandRules {
  private static final Set<String> FAIL_ON_NULL = Set.of("MaskField", "HeaderFrom");

  private OperandRules() {}

  /**
   * Follows the types of key and value through the chain, and warns of each transform that cannot
   * handle its input.
   */
  static void run(
      TransformChain chain,
      Value firstKey,
      Value firstValue,
      boolean sink,
      List<Finding> warnings) {
    Value key = firstKey;
    Value value = firstValue;
    for (Step step : chain.steps()) {
      String fault = step.name().endsWith("$Value") ? ofValue(step, value, sink) : ofKey(step, key);
      if (!fault.isEmpty()) {
        String[] parts = fault.split("; ", 2);
        warnings.add(
            Finding.warning(step.prefix() + "type", step.name() + " " + parts[0], parts[1]));
      }
      key = step.name().equals("ValueToKey") && value == Value.MAP ? value : keyAfter(step, key);
      value = step.apply(value);
    }
  }

  /**
   * Explains, as "cause; remedy", why a transform cannot handle this value type; empty if it can.
   */
  private static String ofValue(Step step, Value value, boolean sink) {
    if (isPlain(value) && namesFields(step)) {
      return "names a field, and the body has no fields; put ParseJson before it";
    }
    if (value == Value.BYTES && needsText(step)) {
      return "gets bytes, which fail or become Base64; "
          + (sink
              ? "set value.converter to StringConverter"
              : "put ParseJson before it, or use ToStruct");
    }
    return (isPlain(value) || value == Value.MAP) && kind(step).equals("SetSchemaMetadata")
        ? "needs a Struct; put ParseJson with schema.file or schema.json before it"
        : "";
  }

  private static String ofKey(Step step, Value key) {
    if (step.name().equals("io.debezium.transforms.outbox.EventRouter")) {
      return "works only in Debezium's own source connector: it ignores other records, and leaves a sink's records without a partition; move it to that connector";
    }
    boolean debezium = step.isDebeziumsRouter();
    if (debezium && key == Value.MAP) {
      return "needs a Struct as the key; set schema.file or schema.json of ParseJson";
    }
    if (!debezium && !step.name().endsWith("$Key")) {
      return "";
    }
    if (key == Value.NONE && FAIL_ON_NULL.contains(kind(step))) {
      return "fails on a record without a key; put ParseJson and ValueToKey before it";
    }
    if (isPlain(key) && (debezium || step.has(Trait.NEEDS_KEY_FIELDS) || namesFields(step))) {
      return "fails on a key without fields; put HoistField$Key or ValueToKey before it";
    }
    return key == Value.BYTES && needsText(step)
        ? "gets bytes, which fail or become Base64; set key.converter to StringConverter, or in a source to JsonConverter"
        : "";
  }

  private static Value keyAfter(Step step, Value key) {
    boolean casts = step.name().matches("(Cast|TimestampConverter)\\$Key");
    return step.isForeign() || step.has(Trait.SETS_KEY) || casts ? Value.UNKNOWN : key;
  }

  private static boolean isPlain(Value operand) {
    return operand == Value.BYTES || operand == Value.TEXT;
  }

  private static boolean namesFields(Step step) {
    return (kind(step).equals("Cast") && step.get("spec", "").contains(":"))
        || (kind(step).equals("TimestampConverter") && step.has("field"));
  }

  private static boolean needsText(Step step) {
    return kind(step).matches("Cast|HoistField|TimestampConverter");
  }

  private static String kind(Step step) {
    return step.name().replaceFirst("\\$(Key|Value)$", "");
  }
}
