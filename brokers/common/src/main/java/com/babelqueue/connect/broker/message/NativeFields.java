package com.babelqueue.connect.broker.message;

import com.babelqueue.connect.broker.message.KafkaHeaders.Bytes;
import com.babelqueue.connect.envelope.HeaderText;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Declares which message properties and header types a broker supports natively. Sinks put all
 * other properties and types into {@link CarrierHeaders}, and sources restore them from there. A
 * broker's code therefore handles only what it declares here. Immutable.
 */
public final class NativeFields {

  private final Map<MessageProperty, Function<Object, @Nullable Object>> fields;
  private final Predicate<@Nullable Object> holds;
  private final Function<Object, @Nullable Object> nearest;

  private NativeFields(Builder builder) {
    this.fields = new EnumMap<>(builder.fields);
    this.holds = builder.holds;
    this.nearest = builder.nearest;
  }

  public static Builder builder() {
    return new Builder();
  }

  /**
   * Converts a message's properties and headers to what the broker can hold.
   *
   * @return the properties converted for their native fields, and the headers converted to
   *     supported types and sorted by name
   */
  public MessageHead write(MessageHead head) {
    MessageProperties.Builder inFields = MessageProperties.builder();
    Map<String, @Nullable Object> headers = new LinkedHashMap<>();
    head.properties()
        .forEach((property, value) -> {
          Object fitted = fit(property, value);
          inFields.set(property, fitted);
          if (!Objects.deepEquals(fitted, value)) {
            headers.put(property.header(), property.isIdentifier() ? value : NativeText.of(value));
          }
        });
    MessageProperties properties = inFields.build();
    boolean notesTypes =
        !headers.values().stream().allMatch(holds)
            || !head.headers().stream().map(NativeHeader::value).allMatch(holds);
    for (NativeHeader header : head.headers()) {
      String name = header.name();
      boolean ambiguous =
          name.equals(CarrierHeaders.TYPES)
              ? notesTypes || CarrierHeaders.types(header.value()) != null
              : CarrierHeaders.isEscaped(name)
                  || (CarrierHeaders.isCarrier(name) && headers.containsKey(name))
                  || carried(name, header.value(), properties) != null;
      headers.put(ambiguous ? CarrierHeaders.escape(name) : name, header.value());
    }
    return new MessageHead(properties, held(headers));
  }

  private List<NativeHeader> held(Map<String, @Nullable Object> headers) {
    List<NativeHeader> held = new ArrayList<>(headers.size() + 1);
    Map<String, Object> types = new LinkedHashMap<>();
    headers.forEach((name, value) -> {
      if (holds.test(value)) {
        held.add(new NativeHeader(name, value));
      } else {
        Object substitute = value == null ? "null" : substitute(value);
        held.add(new NativeHeader(name, substitute));
        types.put(name, ValueTypes.of(value, isBytes(substitute) ? Bytes.UNCHANGED : Bytes.TEXT));
      }
    });
    if (!types.isEmpty()) {
      held.add(new NativeHeader(CarrierHeaders.TYPES, NativeText.of(types)));
    }
    held.sort(Comparator.comparing(NativeHeader::name));
    return held;
  }

  private static boolean isBytes(Object value) {
    return (value instanceof LabeledValue labeled ? labeled.value() : value) instanceof byte[];
  }

  /**
   * Returns the closest value that the broker supports and that has the same {@link NativeText} as
   * {@code value}. If there is none, returns that text.
   */
  private Object substitute(Object value) {
    String text = NativeText.of(value);
    List<@Nullable Object> candidates = new ArrayList<>();
    candidates.add(nearest.apply(value));
    Object plain = value instanceof LabeledValue labeled ? labeled.value() : value;
    if (plain instanceof Number
        || (value instanceof LabeledValue labeled && labeled.label().startsWith("Number"))) {
      candidates.add(plain instanceof Number ? plain : null);
      candidates.addAll(numbers(text));
    }
    candidates.add(plain);
    for (Object candidate : candidates) {
      if (candidate != null && holds.test(candidate) && NativeText.of(candidate).equals(text)) {
        return candidate;
      }
    }
    return text;
  }

  private static List<Object> numbers(String text) {
    try {
      BigDecimal decimal = new BigDecimal(ValueTypes.digits(text));
      return text.matches("-?\\d{1,18}")
          ? List.of(Long.valueOf(text))
          : List.of(decimal, Double.valueOf(text));
    } catch (IllegalArgumentException e) {
      return List.of();
    }
  }

  /** Restores the properties and headers that a sink converted with {@link #write}. */
  public MessageHead read(MessageHead head) {
    if (!hasCarriers(head.headers())) {
      return head;
    }
    Map<?, ?> types = CarrierHeaders.typesIn(head.headers());
    MessageProperties.Builder properties = head.properties().toBuilder();
    List<NativeHeader> own = new ArrayList<>(head.headers().size());
    for (NativeHeader header : head.headers()) {
      Object value = CarrierHeaders.restored(header, types);
      Object carried = carried(header.name(), value, head.properties());
      if (carried != null) {
        properties.set(Objects.requireNonNull(MessageProperty.withHeader(header.name())), carried);
      } else if (types == null || !header.name().equals(CarrierHeaders.TYPES)) {
        own.add(new NativeHeader(CarrierHeaders.unescape(header.name()), value));
      }
    }
    return new MessageHead(properties.build(), own);
  }

  private static boolean hasCarriers(List<NativeHeader> headers) {
    for (NativeHeader header : headers) {
      if (header.name().startsWith(MessageProperty.HEADER_PREFIX)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns the property value that an {@code mq_} header carries; null for any other header. Also
   * returns null if {@link #write} would not have written this header beside the message's native
   * field. The property then keeps the native field's value.
   */
  private @Nullable Object carried(String name, @Nullable Object value, MessageProperties fields) {
    MessageProperty property = MessageProperty.withHeader(name);
    Object exact = property == null ? null : CarrierHeaders.property(property, value);
    if (property == null || exact == null) {
      return null;
    }
    if (exact instanceof byte[] bytes
        && HeaderText.of(bytes) == null
        && NativeText.of(bytes).equals(fields.get(property))) {
      // An old record has the bytes' Base64 text in the field.
      return exact;
    }
    Object fitted = fit(property, exact);
    return fitted == null
            || (!Objects.deepEquals(fitted, exact)
                && Objects.deepEquals(fitted, fields.get(property)))
        ? exact
        : null;
  }

  /** Whether the broker has a field that holds this value of a property exactly. */
  public boolean holds(MessageProperty property, Object value) {
    return Objects.deepEquals(fit(property, value), value);
  }

  private @Nullable Object fit(MessageProperty property, Object value) {
    Function<Object, @Nullable Object> field = fields.get(property);
    return field == null ? null : field.apply(value);
  }

  public static final class Builder {

    private final Map<MessageProperty, Function<Object, @Nullable Object>> fields =
        new EnumMap<>(MessageProperty.class);
    private Predicate<@Nullable Object> holds = value -> value instanceof String;
    private Function<Object, @Nullable Object> nearest = value -> null;

    private Builder() {}

    /** Declares properties whose native field can hold any value exactly. */
    public Builder fields(MessageProperty... properties) {
      return fields(value -> value, properties);
    }

    /**
     * Declares properties whose native field cannot hold every value exactly.
     *
     * @param fit maps a value to what the field stores and a source reads back: the value itself,
     *     an approximation (a time in whole seconds, the digest of a long id), or null to leave the
     *     field empty. In the last two cases a header carries the exact value
     */
    public Builder fields(Function<Object, @Nullable Object> fit, MessageProperty... properties) {
      for (MessageProperty property : properties) {
        fields.put(property, fit);
      }
      return this;
    }

    /**
     * Declares which header values, including null, survive a round trip through the broker with
     * the same value and type. Text is always supported.
     */
    public Builder headers(Predicate<@Nullable Object> exact) {
      this.holds = value -> value instanceof String || exact.test(value);
      return this;
    }

    /**
     * Declares what to send for a value that {@link #headers} does not support, such as SQS's
     * {@code Number} for an {@code Integer}; the function returns null for no substitute. A
     * substitute is used only if its text equals the original's.
     */
    public Builder substitutes(Function<Object, @Nullable Object> substitute) {
      this.nearest = substitute;
      return this;
    }

    public NativeFields build() {
      return new NativeFields(this);
    }
  }
}
