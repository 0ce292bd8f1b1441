package com.babelqueue.connect.broker.message;

import java.util.Arrays;
import java.util.Objects;

/**
 * A header value whose native type has no Java class of its own.
 *
 * @param label the native type: AMQP 1.0's {@code ubyte}, {@code ushort}, {@code uint}, {@code
 *     ulong}, {@code symbol} or {@code char}, or an SQS data type such as {@code Number} or {@code
 *     Binary.png}. A record may pair any label with any value, so a sink must check that they match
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
