package com.babelqueue.connect.broker.sqs;

import com.babelqueue.connect.broker.message.LabeledValue;
import com.babelqueue.connect.broker.message.NativeText;
import java.math.BigDecimal;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.sqs.model.MessageAttributeValue;

/**
 * Converts between attribute values and header values: {@code String} is text, {@code Binary} is
 * bytes, and {@code Number} and every custom type are a {@link LabeledValue}. Stateless.
 */
final class AttributeValues {
  static final String NUMBER = "Number";

  private static final String TEXT = "String";
  private static final String BINARY = "Binary";
  private static final int MAX_TYPE_LENGTH = 256;

  // SQS's limits for a Number attribute.
  private static final int MAX_DIGITS = 38;
  private static final BigDecimal SMALLEST = new BigDecimal("1E-128");
  private static final BigDecimal LARGEST = new BigDecimal("1E126");

  private static final Pattern DECIMAL =
      Pattern.compile("[+-]?(\\d{1,200}(\\.\\d{0,200})?|\\.\\d{1,200})([eE][+-]?\\d{1,4})?");

  private AttributeValues() {}

  /** Converts an attribute to a header value, or to null if it has no value. */
  static @Nullable Object read(MessageAttributeValue attribute) {
    Object value =
        attribute.binaryValue() == null
            ? attribute.stringValue()
            : attribute.binaryValue().asByteArrayUnsafe();
    String type = attribute.dataType();
    return value == null || type == null || type.equals(TEXT) || type.equals(BINARY)
        ? value
        : new LabeledValue(type, value);
  }

  /**
   * Converts a header value to an attribute.
   *
   * @param value text, or a value that {@link #holds} accepts
   */
  static MessageAttributeValue write(Object value) {
    Object plain = plain(value);
    String label = value instanceof LabeledValue labeled ? labeled.label() : null;
    MessageAttributeValue.Builder attribute = MessageAttributeValue.builder();
    return plain instanceof byte[] bytes
        ? attribute
            .dataType(label == null ? BINARY : label)
            .binaryValue(SdkBytes.fromByteArrayUnsafe(bytes))
            .build()
        : attribute.dataType(label == null ? TEXT : label).stringValue((String) plain).build();
  }

  /** The text or bytes of a value, without its data type. */
  static Object plain(Object value) {
    return value instanceof LabeledValue labeled ? labeled.value() : value;
  }

  /** Whether an SQS attribute can keep a value and its type. False for a plain String. */
  static boolean holds(@Nullable Object value) {
    if (!(value instanceof LabeledValue labeled)) {
      return value instanceof byte[];
    }
    String type = labeled.label();
    if (type.length() > MAX_TYPE_LENGTH || type.endsWith(".") || !SqsText.isLegal(type)) {
      return false;
    }
    if (labeled.value() instanceof String text) {
      return type.startsWith(TEXT + ".")
          || ((type.equals(NUMBER) || type.startsWith(NUMBER + ".")) && isNumber(text));
    }
    return labeled.value() instanceof byte[] && type.startsWith(BINARY + ".");
  }

  /**
   * Converts another broker's number to an SQS {@code Number}; returns null for any other value.
   */
  static @Nullable Object asNumber(Object value) {
    return plain(value) instanceof Number ? new LabeledValue(NUMBER, NativeText.of(value)) : null;
  }

  private static boolean isNumber(String text) {
    if (!DECIMAL.matcher(text).matches()) {
      return false;
    }
    BigDecimal size = new BigDecimal(text).abs().stripTrailingZeros();
    return size.signum() == 0
        || (size.precision() <= MAX_DIGITS
            && size.compareTo(SMALLEST) >= 0
            && size.compareTo(LARGEST) <= 0);
  }
}
