package com.babelqueue.connect.broker.amqp;

import com.babelqueue.connect.broker.message.ExactText;
import com.babelqueue.connect.broker.message.LabeledValue;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.broker.message.NativeText;
import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Date;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.qpid.proton.amqp.Binary;
import org.apache.qpid.proton.amqp.DescribedType;
import org.apache.qpid.proton.amqp.Symbol;
import org.apache.qpid.proton.amqp.UnsignedByte;
import org.apache.qpid.proton.amqp.UnsignedInteger;
import org.apache.qpid.proton.amqp.UnsignedLong;
import org.apache.qpid.proton.amqp.UnsignedShort;
import org.apache.qpid.proton.codec.AMQPDefinedTypes;
import org.apache.qpid.proton.codec.DecoderImpl;
import org.apache.qpid.proton.codec.DroppingWritableBuffer;
import org.apache.qpid.proton.codec.EncoderImpl;
import org.jspecify.annotations.Nullable;

/**
 * Converts between AMQP 1.0's values, as Proton-J decodes them, and the plain Java values of {@link
 * NativeHeader}.
 *
 * <p>Numbers stay numbers (ASB-1): unsigned integers become wider signed ones, so that the schema
 * version check sees integers (GATE-5), and decimals become {@code BigDecimal}. For messages
 * without an envelope, a {@link LabeledValue} records each AMQP type that Java lacks. Arrays become
 * lists, and map keys become text. Stateless.
 */
public enum AmqpValues {
  /**
   * The standard AMQP types. A value is written as an AMQP decimal only if it was read as a
   * decimal, since ActiveMQ's brokers turn decimals into zero for Core and OpenWire consumers.
   */
  STANDARD,

  /**
   * The types of Service Bus and its SDKs: .NET's described types and date range, and {@code
   * decimal128} for every {@code BigDecimal}.
   */
  DOT_NET;

  /** Converts an AMQP value to a plain Java value without labels; null for null. */
  public static @Nullable Object plain(@Nullable Object value) {
    return unlabeled(STANDARD.typed(value));
  }

  private static @Nullable Object unlabeled(@Nullable Object value) {
    return value instanceof LabeledValue labeled
        ? labeled.value()
        : each(value, AmqpValues::unlabeled);
  }

  /** Converts an AMQP value to a Java value, labeling each part whose type Java lacks. */
  public @Nullable Object typed(@Nullable Object value) {
    if (value == null
        || isOfJms(value)
        || value instanceof UUID
        || value instanceof byte[]
        || value instanceof LabeledValue) {
      return value;
    }
    if (value instanceof Number number) {
      return number(number);
    }
    if (value instanceof Binary binary) {
      int from = binary.getArrayOffset();
      return Arrays.copyOfRange(binary.getArray(), from, from + binary.getLength());
    }
    if (value instanceof Date time) {
      return time.toInstant();
    }
    if (value instanceof OffsetDateTime time) {
      // Azure's SDK uses this type for the timestamps of fields and annotations.
      return time.toInstant();
    }
    if (value instanceof Symbol || value instanceof Character) {
      return new LabeledValue(value instanceof Symbol ? "symbol" : "char", value.toString());
    }
    if (value instanceof DescribedType described) {
      LabeledValue known = DotNetValues.read(described);
      return known == null ? typed(described.getDescribed()) : known;
    }
    if (value instanceof Map<?, ?> map) {
      return table(map);
    }
    List<?> items = items(value);
    return items == null ? encoded(value) : each(items, this::typed);
  }

  private Object number(Number value) {
    if (value instanceof UnsignedByte || value instanceof UnsignedShort) {
      return new LabeledValue(value instanceof UnsignedByte ? "ubyte" : "ushort", value.intValue());
    }
    if (value instanceof UnsignedInteger) {
      return new LabeledValue("uint", value.longValue());
    }
    if (value instanceof UnsignedLong number) {
      return new LabeledValue(
          "ulong", number.longValue() < 0 ? number.bigIntegerValue() : (Object) number.longValue());
    }
    LabeledValue decimal = AmqpDecimals.read(value);
    if (decimal == null) {
      return value;
    }
    boolean ordinary =
        this == DOT_NET
            && decimal.label().equals(AmqpDecimals.WIDEST)
            && decimal.value() instanceof BigDecimal;
    return ordinary ? decimal.value() : decimal;
  }

  /**
   * Converts a map. If its keys cannot serve as field names, the result is a list of key-value
   * pairs.
   */
  private Object table(Map<?, ?> map) {
    if (!hasNames(map)) {
      List<Object> pairs = new ArrayList<>(map.size());
      map.forEach(
          (key, item) -> pairs.add(Arrays.<@Nullable Object>asList(typed(key), typed(item))));
      return pairs;
    }
    Map<String, @Nullable Object> table = new LinkedHashMap<>();
    map.forEach((key, item) -> table.put(name(key), typed(item)));
    return table;
  }

  /** Whether all keys are scalars, and no two have the same text, as 1 and "1" do. */
  private boolean hasNames(Map<?, ?> map) {
    Set<String> names = new HashSet<>();
    for (Object key : map.keySet()) {
      boolean nested =
          key instanceof Map || key instanceof DescribedType || (key != null && items(key) != null);
      if (nested || !names.add(name(key))) {
        return false;
      }
    }
    return true;
  }

  private String name(@Nullable Object key) {
    Object typed = typed(key);
    return typed == null ? "null" : NativeText.of(typed);
  }

  /** Returns the items of a list or array; null for any other value. */
  private static @Nullable List<?> items(Object value) {
    if (value.getClass().isArray()) {
      return IntStream.range(0, Array.getLength(value)).mapToObj(i -> Array.get(value, i)).toList();
    }
    return value instanceof List<?> list ? list : null;
  }

  /**
   * Returns the AMQP encoding of a value that Proton-J has decoded into one of its own classes,
   * such as a message section.
   */
  private static byte[] encoded(Object value) {
    DecoderImpl decoder = new DecoderImpl();
    EncoderImpl encoder = new EncoderImpl(decoder);
    AMQPDefinedTypes.registerAllTypes(decoder, encoder);
    DroppingWritableBuffer size = new DroppingWritableBuffer();
    encoder.setByteBuffer(size);
    encoder.writeObject(value);
    // Oversized, since Proton-J demands more buffer space than a list or map finally uses.
    ByteBuffer bytes = ByteBuffer.allocate(2 * size.position() + Long.SIZE);
    encoder.setByteBuffer(bytes);
    encoder.writeObject(value);
    return Arrays.copyOf(bytes.array(), bytes.position());
  }

  /**
   * Whether {@link #typed} preserves a value's structure: the value has no described type, and no
   * map that becomes a list.
   */
  public boolean keepsShape(@Nullable Object value) {
    if (value == null || value instanceof Binary) {
      return true;
    }
    if (value instanceof Map<?, ?> map) {
      return hasNames(map) && map.values().stream().allMatch(this::keepsShape);
    }
    List<?> items = items(value);
    return items == null
        ? !(value instanceof DescribedType || typed(value) instanceof byte[])
        : items.stream().allMatch(this::keepsShape);
  }

  /**
   * Converts a Java value to an AMQP value, reversing {@link #typed}. A number or time that no AMQP
   * type can hold becomes text.
   */
  public @Nullable Object amqp(@Nullable Object value) {
    if (value instanceof byte[] bytes) {
      // Proton-J would write a plain byte array as an array of numbers.
      return new Binary(bytes);
    }
    if (value instanceof Instant time) {
      Date date = date(time);
      return date != null && date.toInstant().equals(time) ? date : time.toString();
    }
    if (value instanceof LabeledValue labeled) {
      Object exact = labeled(labeled);
      return exact == null ? amqp(labeled.value()) : exact;
    }
    if (value instanceof BigDecimal || value instanceof BigInteger) {
      Object decimal =
          this == DOT_NET ? AmqpDecimals.write(new LabeledValue(AmqpDecimals.WIDEST, value)) : null;
      return decimal == null ? NativeText.of(value) : decimal;
    }
    return each(value, this::amqp);
  }

  /**
   * Converts to the AMQP type that the label names; null for an unknown label, or a value that the
   * type cannot hold.
   */
  private @Nullable Object labeled(LabeledValue value) {
    if (value.label().startsWith("decimal")) {
      return AmqpDecimals.write(value);
    }
    String text = NativeText.of(value);
    try {
      return switch (value.label()) {
        case "ubyte" -> UnsignedByte.valueOf(text);
        case "ushort" -> UnsignedShort.valueOf(text);
        case "uint" -> UnsignedInteger.valueOf(text);
        case "ulong" -> UnsignedLong.valueOf(Long.parseUnsignedLong(text));
        case "symbol" -> isSymbol(text) ? Symbol.valueOf(text) : null;
        case "char" -> text.length() == 1 ? Character.valueOf(text.charAt(0)) : null;
        default -> this == DOT_NET ? DotNetValues.write(value) : null;
      };
    } catch (NumberFormatException e) {
      return null;
    }
  }

  /** Converts the items of a list or the values of a map; returns any other value unchanged. */
  private static @Nullable Object each(
      @Nullable Object value, Function<@Nullable Object, @Nullable Object> convert) {
    if (value instanceof List<?> list) {
      List<@Nullable Object> items = new ArrayList<>(list.size());
      list.forEach(item -> items.add(convert.apply(item)));
      return items;
    }
    if (value instanceof Map<?, ?> map) {
      Map<Object, @Nullable Object> table = new LinkedHashMap<>();
      map.forEach((name, item) -> table.put(name, convert.apply(item)));
      return table;
    }
    return value;
  }

  /**
   * Whether an AMQP application property, which cannot be a list or map, can hold this value
   * exactly.
   */
  public boolean isProperty(@Nullable Object value) {
    if (value == null || isOfJms(value) || value instanceof UUID) {
      return true;
    }
    if (value instanceof List || value instanceof Map) {
      return false;
    }
    Object read = typed(amqp(value));
    // A round trip may change a decimal's scale, or turn its raw bits into a number.
    if (value instanceof BigDecimal) {
      return read instanceof BigDecimal;
    }
    return (value instanceof LabeledValue labeled && isDecimal(labeled))
        ? (read instanceof LabeledValue || labeled.value() instanceof byte[])
        : Objects.deepEquals(read, value);
  }

  /** Whether a value is written as the AMQP decimal that its label names. */
  public static boolean isDecimal(LabeledValue value) {
    return AmqpDecimals.write(value) != null;
  }

  /**
   * Whether all text in a value can be encoded as UTF-8, as AMQP requires. JSON can hold an
   * unpaired surrogate ({@code \\ud800}); the library would write it, and the broker would close
   * the connection.
   */
  public static boolean isWellFormed(@Nullable Object value) {
    if (value instanceof Map<?, ?> map) {
      return map.keySet().stream().allMatch(AmqpValues::isWellFormed)
          && map.values().stream().allMatch(AmqpValues::isWellFormed);
    }
    if (value instanceof List<?> list) {
      return list.stream().allMatch(AmqpValues::isWellFormed);
    }
    return value instanceof LabeledValue labeled
        ? isWellFormed(labeled.value())
        : !(value instanceof String text) || ExactText.isWellFormed(text);
  }

  /** Converts a time to whole milliseconds; null if it is out of range. */
  public @Nullable Date date(Instant time) {
    boolean inRange =
        this == DOT_NET
            ? DotNetValues.isTime(time)
            : Math.abs(time.getEpochSecond()) < Long.MAX_VALUE / 1_000;
    return inRange ? Date.from(time) : null;
  }

  public static boolean isSymbol(String text) {
    return text.chars().allMatch(unit -> unit < 0x80);
  }

  /** Whether JMS accepts the value as a message property. */
  public static boolean isOfJms(@Nullable Object value) {
    return value instanceof String
        || value instanceof Boolean
        || value instanceof Byte
        || value instanceof Short
        || value instanceof Integer
        || value instanceof Long
        || value instanceof Float
        || value instanceof Double;
  }
}
