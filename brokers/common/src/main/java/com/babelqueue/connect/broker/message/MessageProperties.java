package com.babelqueue.connect.broker.message;

import java.time.Instant;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The properties of one message. Priority is an {@code Integer}, the time to live a {@code Long},
 * the timestamp an {@code Instant}, persistence a {@code Boolean} and the body's kind a {@link
 * BodyKind}. Ids, group and partition key are text or any other single header value, such as bytes
 * or a UUID. All other properties are text. Immutable.
 */
public final class MessageProperties {

  public static final MessageProperties NONE = builder().build();

  private final Map<MessageProperty, Object> values;

  private MessageProperties(Map<MessageProperty, Object> values) {
    this.values = values;
  }

  public static Builder builder() {
    return new Builder(new EnumMap<>(MessageProperty.class));
  }

  public Builder toBuilder() {
    return new Builder(new EnumMap<>(values));
  }

  /** Returns a property's value. This and the other getters return null if the message has none. */
  public @Nullable Object get(MessageProperty property) {
    return values.get(property);
  }

  /** Returns a property's value as text, whatever its type. */
  public @Nullable String text(MessageProperty property) {
    Object value = get(property);
    return value == null ? null : NativeText.of(value);
  }

  public @Nullable Instant timestamp() {
    return (Instant) get(MessageProperty.TIMESTAMP);
  }

  public @Nullable Integer priority() {
    return (Integer) get(MessageProperty.PRIORITY);
  }

  public @Nullable Long ttlMillis() {
    return (Long) get(MessageProperty.TTL_MS);
  }

  public @Nullable Boolean persistent() {
    return (Boolean) get(MessageProperty.PERSISTENT);
  }

  public @Nullable BodyKind bodyKind() {
    return (BodyKind) get(MessageProperty.BODY_KIND);
  }

  /**
   * The inverse of {@link Builder#bodyValue}: restores a body's original map, list or single value.
   *
   * @return null if no types were recorded, or the body no longer matches them
   */
  public @Nullable Object bodyValue(byte[] body) {
    String types = text(MessageProperty.BODY_TYPES);
    try {
      return types == null ? null : ValueTypes.restore(body, ValueTypes.parse(types));
    } catch (IllegalArgumentException e) {
      return null;
    }
  }

  public void forEach(BiConsumer<MessageProperty, Object> action) {
    values.forEach(action);
  }

  public MessageProperties without(Predicate<MessageProperty> unwanted) {
    Builder rest = builder();
    forEach((property, value) -> rest.set(property, unwanted.test(property) ? null : value));
    return rest.build();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof MessageProperties that
        && values.keySet().equals(that.values.keySet())
        && Arrays.deepEquals(values.values().toArray(), that.values.values().toArray());
  }

  @Override
  public int hashCode() {
    return Arrays.deepHashCode(values.values().toArray());
  }

  /**
   * Collects the properties of one message. Not thread-safe, and not to be used after {@link
   * #build}.
   */
  public static final class Builder {

    private final Map<MessageProperty, Object> values;

    private Builder(Map<MessageProperty, Object> values) {
      this.values = values;
    }

    /**
     * Sets a property; null removes it.
     *
     * @throws IllegalArgumentException for a value of the wrong class or out of range
     */
    public Builder set(MessageProperty property, @Nullable Object value) {
      if (value != null && !property.takes(value)) {
        throw new IllegalArgumentException(property.key() + " must be " + property.expected());
      }
      if (value == null) {
        values.remove(property);
      } else {
        values.put(property, value);
      }
      return this;
    }

    /**
     * Records the kind and the types of a body that was a map, a list or a single value.
     *
     * @param value the body as a plain Java value. Unless the value is bytes, the message body is
     *     its {@link NativeText} in UTF-8
     */
    public Builder bodyValue(BodyKind kind, Object value) {
      return set(MessageProperty.BODY_KIND, kind)
          .set(MessageProperty.BODY_TYPES, NativeText.json(ValueTypes.of(value)));
    }

    public MessageProperties build() {
      return new MessageProperties(values);
    }
  }
}
