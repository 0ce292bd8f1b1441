package com.babelqueue.connect.sink.mapping;

import com.babelqueue.connect.broker.message.BodyPath;
import com.babelqueue.connect.broker.message.HexText;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.envelope.AsciiWhitespace;
import com.babelqueue.connect.envelope.Envelope;
import com.babelqueue.connect.envelope.HeaderText;
import com.babelqueue.connect.sink.RecordOrigin;
import com.babelqueue.connect.sink.settings.TemplateVariables;
import java.util.function.UnaryOperator;
import org.apache.kafka.connect.sink.SinkRecord;
import org.jspecify.annotations.Nullable;

/**
 * The values of the template variables for one record. Immutable.
 *
 * @param encodesBytes whether a key or header that is not UTF-8 has a value, its {@link HexText}
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
record RecordVariables(
    SinkRecord record,
    RecordOrigin origin,
    byte[] body,
    @Nullable Envelope envelope,
    boolean raw,
    boolean encodesBytes)
    implements UnaryOperator<String> {

  /**
   * Returns the variables for a group, session or ordering key. Such a value only has to differ
   * between keys, so any bytes will do; in a name or an id, they would mean something to others.
   */
  RecordVariables forGroups() {
    return new RecordVariables(record, origin, body, envelope, raw, true);
  }

  /** Returns a variable's value, or null if it is missing or blank. */
  @Override
  public @Nullable String apply(String variable) {
    String value =
        switch (variable) {
          case TemplateVariables.TOPIC -> record.topic();
          case TemplateVariables.QUEUE ->
              envelope != null ? envelope.queue() : raw ? record.topic() : null;
          case TemplateVariables.URN ->
              envelope != null || raw ? property(MessageProperty.TYPE) : null;
          case TemplateVariables.KEY -> text(RecordKey.textOrBytes(record));
          case TemplateVariables.PARTITION -> Integer.toString(origin.partition().partition());
          case TemplateVariables.OFFSET -> Long.toString(origin.offset());
          case TemplateVariables.TIMESTAMP -> text(record.timestamp());
          default -> member(variable);
        };
    return AsciiWhitespace.isBlank(value) ? null : value;
  }

  private @Nullable String member(String variable) {
    if (variable.startsWith(TemplateVariables.IN_KEY)) {
      return RecordKey.textAt(record, variable.substring(TemplateVariables.IN_KEY.length()));
    }
    if (variable.startsWith(BodyPath.VARIABLE)) {
      return BodyPath.of(variable).textIn(body);
    }
    if (variable.startsWith(MessageProperty.VARIABLE)) {
      MessageProperty property = MessageProperty.withVariable(variable);
      return property == null ? null : property(property);
    }
    return header(variable.substring(TemplateVariables.HEADER.length()));
  }

  private @Nullable String property(MessageProperty property) {
    String projected = envelope == null ? null : property.projectedFrom(envelope);
    return projected == null ? header(property.header()) : projected;
  }

  private @Nullable String header(String name) {
    return text(HeaderText.last(record.headers(), name));
  }

  private @Nullable String text(@Nullable Object value) {
    Object plain = HeaderMapper.textOrBytes(value);
    if (plain instanceof byte[] bytes) {
      return encodesBytes ? HexText.of(bytes) : null;
    }
    return (String) plain;
  }
}
