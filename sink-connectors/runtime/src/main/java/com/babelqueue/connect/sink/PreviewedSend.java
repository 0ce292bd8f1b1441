package com.babelqueue.connect.sink;

import com.babelqueue.connect.broker.message.LabeledValue;
import com.babelqueue.connect.broker.message.MessageProperties;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.broker.message.NativeText;
import com.babelqueue.connect.broker.questions.Preview;
import com.babelqueue.connect.sink.mapping.RecordError;
import java.time.Duration;
import java.util.AbstractMap;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Captures, for the {@code preview} command, the message that a sender would send for one record,
 * or why it would reject the record. Not thread-safe.
 */
public final class PreviewedSend implements Send {
  private final OutboundMessage message;
  private final RecordOrigin origin;
  private final Map<String, Object> outcome = Preview.outcome("sent", null, null);
  private @Nullable RecordError error;

  PreviewedSend(OutboundMessage message, RecordOrigin origin) {
    this.message = message;
    this.origin = origin;
    outcome.put("destination", message.destination());
  }

  /**
   * Sets a field of the preview, such as a broker-specific field or the destination. A null value
   * is ignored.
   */
  public PreviewedSend with(String field, @Nullable Object value) {
    Preview.put(outcome, field, value);
    return this;
  }

  /**
   * Records the message as a consumer would get it.
   *
   * @param properties the properties stored in the broker's native fields, including the group or
   *     session
   */
  public void as(MessageProperties properties, List<NativeHeader> headers, byte[] body) {
    Duration delay = message.delay();
    with("delay_ms", delay == null || delay.toMillis() <= 0 ? null : delay.toMillis());
    with("group", plain(properties.get(MessageProperty.GROUP)));
    Map<String, Object> fields = new TreeMap<>();
    properties
        .without(MessageProperty.GROUP::equals)
        .forEach((property, value) -> Preview.put(fields, property.key(), plain(value)));
    with("properties", fields);
    with(
        "headers",
        headers.stream()
            .sorted(Comparator.comparing(NativeHeader::name))
            .map(header -> new AbstractMap.SimpleEntry<>(header.name(), plain(header.value())))
            .toList());
    with("body", body);
  }

  private static @Nullable Object plain(@Nullable Object value) {
    Object bare = value instanceof LabeledValue labeled ? labeled.value() : value;
    return bare == null
            || bare instanceof byte[]
            || bare instanceof Number
            || bare instanceof Boolean
        ? bare
        : NativeText.of(bare);
  }

  Map<String, Object> outcome() {
    return outcome;
  }

  /** Returns why the sender refused the message, or null. */
  @Nullable RecordError error() {
    return error;
  }

  @Override
  public OutboundMessage message() {
    return message;
  }

  @Override
  public RecordOrigin origin() {
    return origin;
  }

  @Override
  public void sent() {}

  @Override
  public void retry(String reason) {}

  @Override
  public void refused(String reason, String detail) {
    rejected(reason, detail);
  }

  @Override
  public void unroutable(String reason, String detail) {
    rejected(reason, detail);
  }

  @Override
  public void rejected(String reason, String detail) {
    error = new RecordError(reason, detail);
  }
}
