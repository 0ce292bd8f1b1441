package com.babelqueue.connect.sink.mapping;

import com.babelqueue.connect.broker.message.BodyKind;
import com.babelqueue.connect.broker.message.CarrierHeaders;
import com.babelqueue.connect.broker.message.MessageFormat;
import com.babelqueue.connect.broker.message.MessageHead;
import com.babelqueue.connect.broker.message.MessageProperties;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.message.NativeFields;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.config.NameTemplate;
import com.babelqueue.connect.envelope.Envelope;
import com.babelqueue.connect.sink.OutboundMessage;
import com.babelqueue.connect.sink.SinkConfig;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.connect.sink.SinkRecord;
import org.jspecify.annotations.Nullable;

/** Builds a message's properties and headers, in the form that its broker supports. Immutable. */
final class HeadMapper {

  /** The header for a tombstone's key, since only Pulsar has a key field. */
  private static final String KEY_HEADER = "mq_key";

  private final boolean typedFormat;
  private final boolean sendsTombstones;
  private final HeaderOverrides set;
  private final HeaderMapper headers;
  private final HeaderTypes types;
  private final PropertyOverrides overrides;
  private final NativeFields fields;
  private final PositionTemplates positions;

  HeadMapper(SinkConfig config) {
    this.typedFormat = config.messageFormat() != MessageFormat.BABELQUEUE;
    this.sendsTombstones = config.nullValues() == SinkConfig.NullValues.SEND;
    this.set = new HeaderOverrides(config);
    this.headers = new HeaderMapper(config);
    this.types = new HeaderTypes(config);
    this.overrides = new PropertyOverrides(config);
    this.fields = config.nativeFields();
    this.positions = new PositionTemplates(config);
  }

  /**
   * Adds properties and headers to a message.
   *
   * @param noGroup receives a group or partition key template that has no value for this record
   * @return why the record cannot become a message, or null
   */
  @Nullable RecordError addTo(
      OutboundMessage.Builder message,
      SinkRecord record,
      byte[] body,
      @Nullable Envelope envelope,
      boolean raw,
      RecordVariables variables,
      Consumer<NameTemplate> noGroup) {
    boolean typed = typedFormat || raw;
    Function<NameTemplate, @Nullable String> render =
        template -> positions.render(template, record, variables);
    MessageHead own;
    MessageProperties properties;
    try {
      own =
          typed
              ? headers.typed(record, raw)
              : new MessageHead(MessageProperties.NONE, headers.of(record, envelope));
      properties =
          overrides.apply(
              raw ? ofOrdinary(own.properties(), record, body) : own.properties(),
              body,
              render,
              template -> positions.render(template, record, variables.forGroups()),
              noGroup);
    } catch (IllegalArgumentException e) {
      return new RecordError(RecordError.PROPERTY, String.valueOf(e.getMessage()));
    }
    if (sendsTombstones && record.value() == null) {
      properties =
          properties.toBuilder()
              .set(MessageProperty.BODY_KIND, BodyKind.NULL)
              .set(MessageProperty.BODY_TYPES, null)
              .build();
      Object key = RecordKey.textOrBytes(record);
      if (key != null) {
        HeaderOverrides.put(own.headers(), KEY_HEADER, key);
      }
    }
    set.apply(own.headers(), record, render, typed);
    RecordError mistyped = types.apply(own.headers());
    if (mistyped != null) {
      return mistyped;
    }
    if (raw) {
      message.raw((overrides.fixesId() ? own.properties() : properties).get(MessageProperty.ID));
      if (overrides.givesPositionAsId(variables)) {
        message.idTimestamp(record.timestamp());
      }
    }
    MessageHead head =
        typed ? fit(properties, own.headers()) : withUnchangedHeaders(properties, own.headers());
    message.properties(head.properties()).headers(head.headers()).ids(render);
    return null;
  }

  /**
   * Returns an ordinary message's properties, without a flag that would make it transient on this
   * broker. The flag may be a client's default that the first queue ignored, as a quorum queue
   * does.
   */
  private MessageProperties ofOrdinary(MessageProperties own, SinkRecord record, byte[] body) {
    MessageProperties described = RawBody.describe(own, record.value(), body);
    return Boolean.FALSE.equals(own.persistent()) && fields.holds(MessageProperty.PERSISTENT, false)
        ? described.without(MessageProperty.PERSISTENT::equals)
        : described;
  }

  private MessageHead fit(MessageProperties properties, List<NativeHeader> own) {
    MessageHead head = fields.write(new MessageHead(properties, own));
    head.headers()
        .removeIf(
            header -> CarrierHeaders.isCarrier(header.name()) && !headers.travels(header.name()));
    return head;
  }

  /**
   * Builds the properties and headers for {@code message.format=babelqueue}, which copies the
   * record's headers without converting them for the broker.
   */
  private MessageHead withUnchangedHeaders(MessageProperties properties, List<NativeHeader> own) {
    if (overrides.isEmpty()) {
      return new MessageHead(properties, own);
    }
    MessageHead head = fit(properties, List.of());
    Map<String, NativeHeader> all = new TreeMap<>();
    Stream.concat(own.stream(), head.headers().stream())
        .forEach(header -> all.put(header.name(), header));
    return new MessageHead(head.properties(), List.copyOf(all.values()));
  }
}
