package com.babelqueue.connect.broker.model;

import com.babelqueue.connect.broker.model.TransformChain.Step;
import com.babelqueue.connect.broker.model.TransformChain.Value;
import java.util.List;
import java.util.stream.Stream;

/**
 * What a transform needs, keeps or changes in a record. {@link #of} lists the known transforms'
 * traits.
 */
public enum Trait {
  KEEPS_VALUE,
  NEEDS_FIELDS,
  /**
   * The transform writes JSON envelopes or events, which only a converter for bytes or text leaves
   * intact.
   */
  WRITES_JSON,
  KEEPS_KEY,
  NEEDS_KEY_FIELDS,
  SETS_KEY,
  GIVES_KEY_FIELDS,
  MAY_TAKE_KEY_FIELDS,
  ADDS_NO_HEADER,
  MAY_DROP_HEADERS,
  ADDS_TYPED_HEADER,
  ADDS_OUR_HEADERS;

  record Row(Value result, List<Trait> traits) {
    private Row with(Trait trait, boolean applies) {
      Stream<Trait> more = Stream.concat(traits.stream(), Stream.of(trait));
      return applies ? new Row(result, more.toList()) : this;
    }
  }

  /**
   * Returns the output type and traits of a configured transform, for an input value of the given
   * type.
   */
  static Row of(Step step, Value value) {
    boolean json = value == Value.BYTES || value == Value.TEXT;
    Value edited = json ? Value.UNKNOWN : value;
    Value wrapped = json ? value : Value.UNKNOWN;
    return switch (step.name()) {
      case "Filter", "RegexRouter", "TimestampRouter" ->
          row(value, KEEPS_VALUE, KEEPS_KEY, ADDS_NO_HEADER);
      case "DropHeaders" -> row(value, KEEPS_VALUE, KEEPS_KEY, ADDS_NO_HEADER, MAY_DROP_HEADERS);
      case "InsertHeader" -> row(value, KEEPS_VALUE, KEEPS_KEY, ADDS_TYPED_HEADER);
      case "ValueToKey" ->
          row(value, KEEPS_VALUE, NEEDS_FIELDS, SETS_KEY, GIVES_KEY_FIELDS, ADDS_NO_HEADER);
      case "HoistField$Key" -> row(value, KEEPS_VALUE, SETS_KEY, GIVES_KEY_FIELDS, ADDS_NO_HEADER);
      case "ExtractField$Key" ->
          row(value, KEEPS_VALUE, NEEDS_KEY_FIELDS, MAY_TAKE_KEY_FIELDS, ADDS_NO_HEADER);
      case "InsertField$Key", "MaskField$Key", "ReplaceField$Key", "Flatten$Key" ->
          row(value, KEEPS_VALUE, NEEDS_KEY_FIELDS, ADDS_NO_HEADER);
      case "SetSchemaMetadata$Key" -> row(value, KEEPS_VALUE, NEEDS_KEY_FIELDS, ADDS_NO_HEADER);
      case "HeaderFrom$Key" -> row(value, KEEPS_VALUE, NEEDS_KEY_FIELDS);
      case "ExtractField$Value" -> row(Value.UNKNOWN, NEEDS_FIELDS, KEEPS_KEY, ADDS_NO_HEADER);
      case "InsertField$Value", "MaskField$Value", "ReplaceField$Value", "Flatten$Value" ->
          row(edited, NEEDS_FIELDS, KEEPS_KEY, ADDS_NO_HEADER);
      case "HeaderFrom$Value" -> row(edited, NEEDS_FIELDS, KEEPS_KEY, ADDS_TYPED_HEADER);
      case "Cast$Value" -> row(edited, KEEPS_KEY, ADDS_NO_HEADER);
      case "HoistField$Value" -> row(Value.STRUCT, ADDS_NO_HEADER);
      case "SchemaVersionGate", "ValidateEnvelope", "ValidatePayload", "NormalizeEnvelope" ->
          row(value, KEEPS_VALUE, KEEPS_KEY);
      case "RouteByUrn" -> row(value, KEEPS_VALUE, KEEPS_KEY);
      case "ProjectHeaders", "AnnotateDeadLetter" ->
          row(value, KEEPS_VALUE, KEEPS_KEY, ADDS_OUR_HEADERS);
      case "ReconcileAttempts" ->
          row(value, KEEPS_VALUE, KEEPS_KEY).with(ADDS_OUR_HEADERS, !step.is("write", "", "body"));
      case "ParseJson" ->
          row(step.hasSchema() ? Value.STRUCT : Value.MAP, KEEPS_KEY, ADDS_NO_HEADER);
      case "ToStruct" -> row(Value.STRUCT).with(SETS_KEY, step.has("key.fields"));
      case "ExtractPayload" ->
          row(named(step.get("format", "text")), KEEPS_KEY)
              .with(ADDS_OUR_HEADERS, step.is("headers", "true", "true"));
      case "WrapPayload" -> {
        Value other = step.is("output", "", "bytes") ? Value.BYTES : wrapped;
        yield row(step.is("output", "", "string") ? Value.TEXT : other, WRITES_JSON, KEEPS_KEY);
      }
      case "MeshEvent" ->
          row(wrapped, WRITES_JSON)
              .with(ADDS_OUR_HEADERS, !step.is("mode", "validate", "validate"));
      // For any other transform, the name's suffix says which part of a record it changes.
      default ->
          (step.name().endsWith("$Key") ? row(value, KEEPS_VALUE) : row(Value.UNKNOWN))
              .with(ADDS_NO_HEADER, !step.isForeign())
              .with(MAY_TAKE_KEY_FIELDS, step.isForeign() && !step.isDebeziumsRouter())
              .with(MAY_DROP_HEADERS, step.isForeign());
    };
  }

  private static Row row(Value result, Trait... traits) {
    return new Row(result, List.of(traits));
  }

  private static Value named(String format) {
    return Stream.of(Value.values())
        .filter(value -> value.name().equalsIgnoreCase(format))
        .findFirst()
        .orElse(Value.UNKNOWN);
  }
}
