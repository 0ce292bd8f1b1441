package com.babelqueue.connect.transforms;

import com.babelqueue.connect.config.Setting;
import com.babelqueue.connect.envelope.AsciiWhitespace;
import com.babelqueue.connect.envelope.EnvelopeWriter;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;

/** The validated settings of {@link MeshEvent}. Immutable. */
final class MeshSettings {
  private static final Pattern MEMBER = Pattern.compile("[A-Za-z0-9_-]+");

  /** The transform's operation (K-MESH-3). */
  enum Mode {
    VALIDATE,
    FROM_FIXTURE,
    TO_BABELQUEUE,
    FROM_BABELQUEUE
  }

  /** The location of an event's subject in a record (K-MESH-1). */
  enum SubjectIn {
    TOPIC,
    HEADER
  }

  /** The source of an event's record key (K-MESH-2). */
  enum Key {
    NONE,
    KEEP,
    EVENT_ID,
    MODULE
  }

  private static final Setting<Mode> MODE =
      Setting.oneOf("mode", Mode.VALIDATE)
          .high(
              "The operation. validate passes mesh events unchanged and refuses other "
                  + "records. from-fixture builds an event from the record value's fields "
                  + "module, key, body and headers. to-babelqueue converts an event to a "
                  + "BabelQueue envelope. from-babelqueue does the reverse.");

  private static final Setting<SubjectIn> SUBJECT =
      Setting.oneOf("subject", SubjectIn.TOPIC)
          .high(
              "Where a mesh event's subject is read and written: topic uses the record's topic; header uses the header named in subject.header and leaves the topic unchanged.");

  private static final Setting<String> SUBJECT_HEADER =
      Setting.text("subject.header", "x-subject", new ConfigDef.NonEmptyString())
          .low("With subject=header, the header that carries the mesh event's subject.");

  private static final Setting<Key> KEY =
      Setting.oneOf("key", Key.NONE)
          .medium(
              "The record key of a created event: none, keep (the existing key), event-id, "
                  + "or module (keeps each module's events in order). header.type decides "
                  + "whether a new key is a string or bytes.");

  private static final Setting<String> NODE =
      Setting.text("node")
          .medium(
              "The x-node header that from-babelqueue writes if the envelope has no meta.mesh_node. If unset, such an envelope is refused.");

  private static final Setting<String> LANG =
      Setting.oneOf("lang", EnvelopeWriter.LANG, EnvelopeWriter.LANGS)
          .low("The meta.lang of an envelope converted from an event.");

  private static final Setting<String> WRAP_FIELD =
      Setting.text("wrap.field")
          .low(
              "The field of the envelope's data that wraps a payload which is not a JSON object. from-babelqueue unwraps this field. If unset, to-babelqueue refuses such a payload.");

  static final ConfigDef DEFINITION =
      RefusedRecords.define(
          HeaderType.define(
              Setting.define(
                  new ConfigDef(), MODE, SUBJECT, SUBJECT_HEADER, KEY, NODE, LANG, WRAP_FIELD)));

  final Mode mode;
  final SubjectIn subjectIn;
  final String subjectHeader;
  final Key key;
  final HeaderType headerType;
  final MeshEnvelope envelopes;
  final RefusedRecords refused;

  /**
   * Reads and validates the settings.
   *
   * @throws ConfigException naming the setting at fault
   */
  MeshSettings(AbstractConfig config) {
    mode = MODE.of(config);
    subjectIn = SUBJECT.of(config);
    subjectHeader = SUBJECT_HEADER.of(config);
    key = KEY.of(config);
    headerType = HeaderType.from(config);
    refused = new RefusedRecords(config);
    String node = NODE.of(config);
    String wrapField = WRAP_FIELD.of(config);
    requireContent(SUBJECT_HEADER.key(), subjectHeader);
    if (node != null) {
      requireContent(NODE.key(), node);
    }
    if (wrapField != null && !MEMBER.matcher(wrapField).matches()) {
      throw new ConfigException(
          WRAP_FIELD.key(), wrapField, "must consist of letters, digits, _ and -");
    }
    envelopes = new MeshEnvelope(wrapField, node, LANG.of(config));
  }

  private static void requireContent(String key, String value) {
    if (AsciiWhitespace.isBlank(value)) {
      throw new ConfigException(key, value, "must not be blank");
    }
  }
}
