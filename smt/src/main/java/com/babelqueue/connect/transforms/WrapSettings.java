package com.babelqueue.connect.transforms;

import com.babelqueue.connect.config.NameTemplate;
import com.babelqueue.connect.config.Setting;
import com.babelqueue.connect.envelope.AsciiWhitespace;
import com.babelqueue.connect.envelope.EnvelopeWriter;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/** The validated settings of {@link WrapPayload}. Immutable. */
final class WrapSettings {
  static final String COORDINATES = "coordinates";
  static final String TRACEPARENT = "traceparent";
  static final String VALUE = "value";

  private static final Set<String> VARIABLES = Set.of("topic");
  private static final Set<String> ID_WORDS = Set.of(COORDINATES);
  private static final Set<String> TRACE_WORDS = Set.of(TRACEPARENT);
  private static final Set<String> DATA_WORDS = Set.of(VALUE);
  private static final String SOURCES =
      " Each entry is header:name, field:path (in the value, such as order.lines[0].id), key or key:path; the first with a value wins.";

  private enum Envelopes {
    PASS,
    WRAP
  }

  enum Output {
    AUTO,
    BYTES,
    STRING;

    /**
     * Whether the new value is text.
     *
     * @param value the record's original value
     */
    boolean isText(Object value) {
      return this == STRING || (this == AUTO && value instanceof String);
    }
  }

  private static final Setting<String> URN =
      Setting.text("urn", null, new NameTemplate.Validator(VARIABLES))
          .high(
              "The envelope's URN if urn.from finds no URN; ${topic} stands for the record's topic. Set this, urn.from or both.");

  private static final Setting<List<String>> URN_FROM =
      Setting.list("urn.from", List.of(), RecordSource.validator(Set.of()))
          .high("Where in the record the URN is taken from." + SOURCES);

  private static final Setting<List<String>> ID_FROM =
      Setting.list("id.from", List.of(COORDINATES), RecordSource.validator(ID_WORDS))
          .high(
              "Where meta.id is taken from."
                  + SOURCES
                  + " If the entry is coordinates, or no entry has a value, the id is a "
                  + "stable UUID derived from the record's topic, partition and offset. In a "
                  + "source connector, the UUID derives from the topic, source partition, "
                  + "source offset, key and data. Without a source offset, the UUID is "
                  + "random.");

  private static final Setting<String> ID_SPACE =
      Setting.text("id.space", "")
          .low(
              "A namespace for the ids that id.from=coordinates derives. Set it when topics of the same name in several"
                  + " clusters feed one consumer.");

  private static final Setting<List<String>> TRACE_FROM =
      Setting.list("trace.from", List.of(TRACEPARENT), RecordSource.validator(TRACE_WORDS))
          .medium(
              "Where trace_id is taken from."
                  + SOURCES
                  + " The entry traceparent reads the trace id from the W3C traceparent header, as a UUID. The fallback is a UUID derived from meta.id.");

  private static final Setting<String> DATA_FROM =
      Setting.text("data.from", VALUE, RecordSource.validator(DATA_WORDS))
          .medium(
              "The part of the record that becomes the envelope's data: value, "
                  + "header:name, field:path, key or key:path. A Map or Struct is encoded as "
                  + "JSON. Text or bytes that hold a JSON object are copied unchanged.");

  private static final Setting<String> WRAP_FIELD =
      Setting.text("wrap.field", null, new ConfigDef.NonEmptyString())
          .medium(
              "The field of the envelope's data that holds a payload other than a JSON object. If unset, such a payload is an error. Bytes become Base64 unless they are a JSON list.");

  private static final Setting<String> QUEUE =
      Setting.text("queue", "${topic}", new NameTemplate.Validator(VARIABLES))
          .medium("The value of meta.queue; ${topic} stands for the record's topic.");

  private static final Setting<String> LANG =
      Setting.oneOf("lang", EnvelopeWriter.LANG, EnvelopeWriter.LANGS)
          .low("The envelope's meta.lang: the producer's programming language.");

  private static final Setting<Envelopes> ENVELOPES =
      Setting.oneOf("envelopes", Envelopes.PASS)
          .low(
              "What happens to a record whose value is already a valid envelope: pass "
                  + "leaves it unchanged, wrap nests it in a new envelope. With pass, if "
                  + "data.from selects an envelope, that envelope becomes the record's value.");

  private static final Setting<Output> OUTPUT =
      Setting.oneOf("output", Output.AUTO)
          .medium(
              "The type of the new record value. auto writes a string if the original "
                  + "value was a string, and otherwise bytes. Use bytes with ByteArrayConverter. "
                  + "Use string with StringConverter, which turns bytes into text such as "
                  + "[B@1b6d3586.");

  static final ConfigDef CONFIG_DEF =
      Setting.define(
          new ConfigDef(),
          URN,
          URN_FROM,
          ID_FROM,
          ID_SPACE,
          TRACE_FROM,
          DATA_FROM,
          WRAP_FIELD,
          QUEUE,
          LANG,
          ENVELOPES,
          OUTPUT);

  final List<RecordSource> urnFrom;
  final List<RecordSource> idFrom;
  final List<RecordSource> traceFrom;
  final RecordSource dataFrom;
  final String idSpace;
  final String wrapField;
  final String lang;
  final boolean passesEnvelopes;
  final Output output;

  private final @Nullable NameTemplate urn;
  private final NameTemplate queue;

  /**
   * Reads and validates the settings.
   *
   * @throws ConfigException naming the setting at fault
   */
  WrapSettings(AbstractConfig config) {
    String fixedUrn = URN.of(config);
    urnFrom = RecordSource.parse(URN_FROM.key(), URN_FROM.of(config), Set.of());
    if (fixedUrn == null ? urnFrom.isEmpty() : AsciiWhitespace.isBlank(fixedUrn)) {
      throw new ConfigException(
          URN.key(), fixedUrn, "must not be blank, and may be omitted only if urn.from is set");
    }
    urn = fixedUrn == null ? null : NameTemplate.parse(URN.key(), fixedUrn, VARIABLES);
    idFrom = RecordSource.parse(ID_FROM.key(), ID_FROM.of(config), ID_WORDS);
    idSpace = ID_SPACE.of(config);
    traceFrom = RecordSource.parse(TRACE_FROM.key(), TRACE_FROM.of(config), TRACE_WORDS);
    dataFrom = RecordSource.parse(DATA_FROM.key(), DATA_FROM.of(config), DATA_WORDS);
    wrapField = WRAP_FIELD.of(config);
    queue = NameTemplate.parse(QUEUE.key(), QUEUE.of(config), VARIABLES);
    lang = LANG.of(config);
    passesEnvelopes = ENVELOPES.of(config) == Envelopes.PASS;
    output = OUTPUT.of(config);
  }

  /** Renders the setting {@code urn} for a topic; null if it is not set. */
  @Nullable String urn(String topic) {
    return urn == null ? null : urn.render(topic);
  }

  String queue(String topic) {
    return queue.render(topic);
  }
}
