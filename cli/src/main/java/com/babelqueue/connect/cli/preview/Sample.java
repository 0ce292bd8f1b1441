package com.babelqueue.connect.cli.preview;

import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.message.NativeText;
import com.babelqueue.connect.broker.questions.Preview;
import com.babelqueue.connect.envelope.HeaderText;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One input of {@code preview}: a message for a source, or a record for a sink.
 *
 * @param body null for none
 * @param queue a source's queue or a sink's topic; null for the first one configured
 * @param headers values are text, bytes, numbers, booleans or null
 */
@SuppressWarnings("ArrayRecordComponent") // Samples are never compared.
record Sample(
    byte @Nullable [] body,
    @Nullable String queue,
    byte @Nullable [] key,
    Map<String, @Nullable Object> headers,
    Map<String, String> properties,
    Position position) {

  /**
   * A sample's origin, and a sink record's partition, offset and timestamp.
   *
   * @param from the origin to display; null for a hand-written sample
   * @param offset null to use the sample's index
   */
  record Position(@Nullable String from, int partition, @Nullable Long offset, long timestamp) {
    static final Position NONE = new Position(null, 0, null, Preview.TIME.toEpochMilli());
  }

  Sample withBody(byte[] bytes) {
    return new Sample(bytes, queue, key, headers, properties, position);
  }

  /**
   * Validates this sample and returns it.
   *
   * @throws IllegalArgumentException for an unknown or malformed property
   */
  Sample checked() {
    properties.forEach((name, text) -> {
      MessageProperty property = MessageProperty.withKey(name);
      if (property == null) {
        throw new IllegalArgumentException(
            name + " is not a property; use one of " + MessageProperty.keys());
      }
      if (property.parse(text) == null) {
        throw new IllegalArgumentException(
            "the property " + name + " must be " + property.expected());
      }
    });
    return this;
  }

  /** Returns the input of a source plugin's preview. */
  Map<String, Object> asMap() {
    Map<String, Object> map = new HashMap<>(Map.of("headers", headers, "properties", properties));
    Preview.put(map, "body", body);
    Preview.put(map, "queue", queue);
    Preview.put(map, "key", key == null ? null : NativeText.of(key));
    Preview.put(map, "key_bytes", HeaderText.of(key) == null ? key : null);
    return map;
  }
}
