package com.babelqueue.connect.broker.message;

import java.util.Arrays;
import java.util.Objects;

/**
 * A header value whose native type has no Java class of its own.
 *
 * @param label the native type, such as AMQP 1.0's {@code uint}, {@code symbol} or {@code
 *     decimal64}, .NET's {@code timespan}, or SQS's {@code Number} or {@code Binary.png}. A record
 *     may pair any label with any value, so a sink must check that the value suits the label
 * @param value the nearest plain value; for an SQS number, its text
 */
public record LabeledValue(String label, Object value) {

  /** Compares bytes by content. */
  @Override
  public boolean equals(Object other) {
    return other instanceof LabeledValue that
        && label.equals(that.label)
        && Objects.deepEquals(value, that.value);
  }

  @Override
  public int hashCode() {
    return Arrays.deepHashCode(new Object[] {label, value});
  }
}
