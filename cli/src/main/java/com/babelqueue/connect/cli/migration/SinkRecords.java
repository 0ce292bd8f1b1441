package com.babelqueue.connect.cli.migration;

import com.babelqueue.connect.broker.model.Keys;

/** Configures a converted sink to read records as the old sink did. Stateless. */
final class SinkRecords {
  private SinkRecords() {}

  /** Sets the converters and isolation level to replace a sink that sent only bytes. */
  static void keepBytes(Conversion conversion) {
    Transforms transforms = conversion.transforms;
    if (conversion.get(Keys.TOPICS_REGEX).isEmpty()) {
      conversion.topic("topics");
    }
    if (Converter.ofValue(conversion) == Converter.JSON && transforms.firstOnValue().isEmpty()) {
      // Replaces JsonConverter, which would overflow integers beyond 64 bits and round long
      // decimals.
      conversion.removeAll(Converter.VALUE);
      conversion.set(Converter.VALUE, Converter.BYTES_CLASS);
      conversion.note("value.converter is now ByteArrayConverter, which sends the JSON unchanged.");
    }
    if (!transforms.firstOnKey().isEmpty()) {
      Converter.of(conversion, Converter.KEY);
    }
    if (!conversion.get(Converter.HEADER).matches("|.*(String|ByteArray)(Converter)?")) {
      conversion.removeAll(Converter.HEADER);
      conversion.note(
          "header.converter is replaced: headers are sent as they are in Kafka, and not parsed as numbers or JSON."
              + typesHint(conversion));
    }
    if (!conversion.old.isFlag(Keys.ISOLATION)
        && conversion.ours.putIfAbsent(Keys.ISOLATION, "read_committed") == null) {
      conversion.note(
          "Records of aborted transactions are not sent. To send them, add --set "
              + Keys.ISOLATION
              + "=read_uncommitted");
    }
    Converter.setRemaining(conversion);
  }

  /** Like {@link #keepBytes}, for an old sink that sent each value's {@code toString()}. */
  static void keepText(Conversion conversion) {
    Converter converter = Converter.ofValue(conversion);
    boolean untouched = conversion.transforms.firstOnValue().isEmpty();
    if (!converter.isPlain() || !untouched) {
      conversion.differs(
          Difference.value,
          "A map or Struct is sent as JSON, and not in Java's form, such as {id=7} or Struct{id=7}. "
              + (converter == Converter.JSON && untouched
                  ? "A JSON string keeps its quotes."
                  : "A string stays the same."));
    }
    keepBytes(conversion);
  }

  /**
   * Returns the template for the record's key, for an old sink that sent the key's {@code
   * toString()}.
   */
  static String keyAsText(Conversion conversion) {
    if (Converter.of(conversion, Converter.KEY) != Converter.TEXT
        || !conversion.transforms.firstOnKey().isEmpty()) {
      conversion.differs(
          Difference.key,
          "A key of bytes is sent as text and a key with fields as JSON, and not in Java's form, such as Struct{id=7}. A string or an integer stays the same.");
    }
    return "${key}";
  }

  /**
   * Returns the hint on how to send typed headers. The SQS sink lacks {@code headers.types}, so its
   * hint differs.
   */
  static String typesHint(Conversion conversion) {
    return conversion.isSqs()
        ? " For a Number attribute, give the record the header mq_types; see docs/messages.md."
        : " For a number, add --set headers.types=NAME:long";
  }
}
