package com.babelqueue.connect.cli.migration;

import com.babelqueue.connect.broker.model.Keys;
import java.util.Map;

/**
 * Makes the new source pass the same keys and values to transforms and converters as the old source
 * did. An instance serves one conversion.
 */
final class SourceRecords {
  private static final String OTHER_SCHEMA =
      "The schema may differ in name, documentation and which fields are optional. That changes the bytes, and a schema registry may refuse it.";
  private static final String FROM_HEADER = "string=header.";
  private static final Map<String, String> SHORT_KEYS =
      Map.of("header:mq_id", "id", "header:sqs.group.id", "group");

  private final Conversion conversion;
  private final Transforms transforms;

  private SourceRecords(Conversion conversion) {
    this.conversion = conversion;
    this.transforms = conversion.transforms;
  }

  static void keep(Conversion conversion, Shape key, Shape value) {
    SourceRecords records = new SourceRecords(conversion);
    records.build(records.key(key), records.value(value));
    Converter.setRemaining(conversion);
    if (conversion.get("headers.metadata").equals("true")) {
      records.noteAddedHeaders();
    }
  }

  private void noteAddedHeaders() {
    String fields =
        transforms.get("formerRecord", "fields") + transforms.get("formerRecord", "key.fields");
    conversion.note(
        "Records have the broker's metadata as headers, and properties such as the content type in mq_ headers. "
            + (fields.contains("=header.")
                ? "The transform formerRecord reads some of these headers, so leave them out with a DropHeaders transform after formerRecord, not with headers.exclude."
                : "To leave some headers out, add --set 'headers.exclude=mq_*' or other names."));
  }

  /** Returns the simplest key shape that serializes like the old key. */
  private Shape key(Shape former) {
    Shape key = former;
    String first = transforms.firstOnKey();
    if (key.isStruct() && transforms.is(first, "ExtractField$Key")) {
      String field = key.field(transforms.get(first, "field"));
      if (field.startsWith(FROM_HEADER)) {
        key = Shape.optionalKey(field.substring(FROM_HEADER.length()), key.published());
        transforms.remove(first);
      } else if (field.isEmpty()) {
        conversion.ask(
            "The transform %1$s names no known field of the key. Add --set transforms.%1$s.field=NAME with one of: %2$s."
                .formatted(first, key.content().replaceAll(":[^,]*", "")));
      }
    }
    if (conversion.old.isFlag(Keys.KAFKA_KEY)) {
      key = Shape.plain(conversion.old.take(Keys.KAFKA_KEY, "none"));
    } else if (transforms.is(first, "ValueToKey")) {
      key = Shape.NO_KEY;
    }
    boolean untouched = transforms.firstOnKey().isEmpty();
    if (key.equals(Shape.NO_KEY) && untouched) {
      return key;
    }
    Converter converter = Converter.of(conversion, Converter.KEY);
    if (key.isStruct() && converter == Converter.BYTES && untouched) {
      boolean groups = conversion.readsGroups();
      conversion.differs(
          Difference.key,
          "The key is the %s, since ByteArrayConverter cannot write the old Struct."
              .formatted(groups ? "message's group" : "bare message id"));
      return Shape.plain(groups ? Keys.GROUP_AS_KEY : "id");
    }
    if (!key.gap().isEmpty()) {
      conversion.differs(Difference.key, key.gap());
    }
    if (converter == Converter.WITH_SCHEMA && (key.isStruct() || !key.published())) {
      conversion.differs(Difference.key, OTHER_SCHEMA);
    }
    boolean schemaCounts =
        converter == Converter.WITH_SCHEMA || (!untouched && converter != Converter.BYTES);
    return key.isStruct() || schemaCounts ? key : Shape.plain(key.content());
  }

  /** Returns the simplest value shape that serializes like the old value. */
  private Shape value(Shape former) {
    Converter converter = Converter.ofValue(conversion);
    String first = transforms.firstOnValue();
    String field = former.field(transforms.get(first, "field"));
    boolean bodyOnly = transforms.is(first, "ExtractField$Value") && field.endsWith("=body");
    if (converter == Converter.WITH_SCHEMA
        && former.isStruct()
        && !(bodyOnly && former.published())) {
      conversion.differs(Difference.value, OTHER_SCHEMA);
    }
    if (bodyOnly) {
      transforms.remove(first);
      return Shape.plain(field.replace("=body", ""));
    }
    if (former.isStruct() && converter.isPlain()) {
      if (first.isEmpty()) {
        conversion.differs(
            Difference.value,
            "The value is the bare body. The old value was a Struct, which StringConverter writes as Struct{...}.");
        return converter == Converter.TEXT ? Shape.TEXT : Shape.BYTES;
      }
      if (transforms.aliases().stream()
          .map(alias -> transforms.get(alias, "type"))
          .allMatch(type ->
              type.startsWith(Transforms.KAFKA_PACKAGE) && !type.endsWith("ExtractField$Value"))) {
        conversion.ask(
            "value.converter would garble the Struct that the transforms leave. To write JSON, add --set value.converter="
                + Converter.JSON_CLASS);
      }
    }
    if (!former.gap().isEmpty()) {
      conversion.differs(Difference.value, former.gap());
    }
    return former;
  }

  private void build(Shape key, Shape value) {
    if (!key.equals(Shape.NO_KEY)) {
      conversion.set(
          Keys.KAFKA_KEY,
          key.isStruct() ? "id" : SHORT_KEYS.getOrDefault(key.content(), key.content()));
    }
    Converter converter = Converter.ofValue(conversion);
    boolean bare = converter.isPlain() && transforms.firstOnValue().isEmpty();
    if (bare && converter == Converter.TEXT && value.equals(Shape.BYTES)) {
      conversion.note(
          "The value is the body as text, where StringConverter wrote only a Java object address such as [B@1b6d3586.");
    }
    String keyFields =
        switch (key.kind()) {
          case PLAIN -> "";
          case OPTIONAL -> "key:" + key.content().replaceFirst("header:", FROM_HEADER);
          case STRUCT -> key.content();
        };
    if (bare && keyFields.isEmpty()) {
      return;
    }
    if (key.kind() == Shape.Kind.OPTIONAL) {
      transforms.add(0, "formerKey", Transforms.KAFKA_PACKAGE + "ExtractField$Key", "field", "key");
    }
    if (!value.isStruct()) {
      transforms.add(
          0, "formerValue", Transforms.KAFKA_PACKAGE + "ExtractField$Value", "field", "body");
    }
    Shape body = !bare ? value : converter == Converter.TEXT ? Shape.TEXT : Shape.BYTES;
    // With behavior=route, ToStruct dead-letters a body that is not UTF-8, as the source itself
    // would.
    transforms.add(
        0,
        "formerRecord",
        "com.babelqueue.connect.transforms.ToStruct",
        "fields",
        value.isStruct() ? value.content() : "body:" + body.content() + "=body",
        "schema.name",
        value.schemaName(),
        "key.fields",
        keyFields,
        "key.schema.name",
        key.schemaName(),
        "behavior",
        body.equals(Shape.TEXT) ? "route" : "",
        "route.topic",
        body.equals(Shape.TEXT) ? deadLetterTopic() : "");
  }

  /**
   * Returns the source's dead-letter topic; empty if unset, or if it contains ${queue}, which a
   * transform cannot resolve.
   */
  private String deadLetterTopic() {
    String flag = conversion.old.flagValue(Keys.DEAD_LETTER_TOPIC);
    String topic = flag.isEmpty() ? conversion.get(Keys.DEAD_LETTER_TOPIC) : flag;
    return topic.contains("${queue}") ? "" : topic;
  }
}
