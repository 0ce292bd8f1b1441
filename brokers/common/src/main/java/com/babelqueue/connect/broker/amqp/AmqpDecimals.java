package com.babelqueue.connect.broker.amqp;

import com.babelqueue.connect.broker.message.LabeledValue;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.util.List;
import org.apache.qpid.proton.amqp.Decimal128;
import org.apache.qpid.proton.amqp.Decimal32;
import org.apache.qpid.proton.amqp.Decimal64;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes AMQP's decimals, which are IEEE 754-2008 decimals in the binary integer
 * encoding. The AMQP library exposes only their bits. Stateless.
 */
final class AmqpDecimals {
  static final String WIDEST = "decimal128";

  private static final Format DECIMAL32 = new Format("decimal32", 32, 8, 101, 7);
  private static final Format DECIMAL64 = new Format("decimal64", 64, 10, 398, 16);
  private static final Format DECIMAL128 = new Format(WIDEST, 128, 14, 6_176, 34);
  private static final List<Format> FORMATS = List.of(DECIMAL32, DECIMAL64, DECIMAL128);

  /** The two bits after the sign that mark the long form of a coefficient. */
  private static final int LONG_FORM = 0b11;

  /** The five bits after the sign that mark an infinity. */
  private static final int INFINITY = 0b11110;

  private static final int NAN = 0b11111;

  private AmqpDecimals() {}

  /**
   * Decodes an AMQP decimal, and labels the value with its type, such as {@code decimal64}.
   *
   * @return a {@code BigDecimal}, or text for infinities and NaN; null for a value of another type
   */
  static @Nullable LabeledValue read(@Nullable Object value) {
    if (value instanceof Decimal32 decimal) {
      return DECIMAL32.read(BigInteger.valueOf(decimal.getBits()));
    }
    if (value instanceof Decimal64 decimal) {
      return DECIMAL64.read(BigInteger.valueOf(decimal.getBits()));
    }
    return value instanceof Decimal128 decimal
        ? DECIMAL128.read(new BigInteger(decimal.asBytes()))
        : null;
  }

  /**
   * Encodes a labeled value as an AMQP decimal. The value may also be bytes with the decimal's raw
   * bits, as old records have them.
   *
   * @return null if the label names no decimal type, or that type cannot hold the value exactly
   */
  static @Nullable Object write(LabeledValue value) {
    for (Format format : FORMATS) {
      BigInteger bits = format.label().equals(value.label()) ? format.write(value.value()) : null;
      if (bits != null) {
        return switch (format.bits()) {
          case Integer.SIZE -> new Decimal32(bits.intValue());
          case Long.SIZE -> new Decimal64(bits.longValue());
          default -> new Decimal128(bits.shiftRight(Long.SIZE).longValue(), bits.longValue());
        };
      }
    }
    return null;
  }

  /**
   * The layout of one decimal type.
   *
   * @param bits the total width
   * @param exponentBits the width of the exponent field
   * @param bias the amount added to the exponent in that field
   * @param digits the maximum digits of the coefficient
   */
  private record Format(String label, int bits, int exponentBits, int bias, int digits) {
    LabeledValue read(BigInteger encoded) {
      boolean negative = encoded.testBit(bits - 1);
      return new LabeledValue(
          label,
          switch (field(encoded, bits - 1, 5).intValue()) {
            case NAN -> "NaN";
            case INFINITY -> negative ? "-Infinity" : "Infinity";
            default -> negative ? magnitude(encoded).negate() : magnitude(encoded);
          });
    }

    private BigDecimal magnitude(BigInteger encoded) {
      boolean longForm = field(encoded, bits - 1, 2).intValue() == LONG_FORM;
      int below = longForm ? bits - 3 : bits - 1;
      int exponent = field(encoded, below, exponentBits).intValue() - bias;
      int coefficientBits = below - exponentBits;
      BigInteger coefficient = field(encoded, coefficientBits, coefficientBits);
      if (longForm) {
        coefficient = coefficient.setBit(coefficientBits + 2);
      }
      BigDecimal value = new BigDecimal(coefficient, -exponent);
      // IEEE 754 treats a coefficient with too many digits as zero.
      return value.precision() > digits ? BigDecimal.valueOf(0, -exponent) : value;
    }

    @Nullable BigInteger write(Object value) {
      if (value instanceof byte[] bytes) {
        return bytes.length * Byte.SIZE == bits ? new BigInteger(bytes) : null;
      }
      if (value instanceof BigDecimal number) {
        BigInteger magnitude = writeMagnitude(number.abs());
        return magnitude != null && number.signum() < 0 ? magnitude.setBit(bits - 1) : magnitude;
      }
      return switch (value instanceof String text ? text : "") {
        case "NaN" -> BigInteger.valueOf(NAN).shiftLeft(bits - 6);
        case "Infinity" -> BigInteger.valueOf(INFINITY).shiftLeft(bits - 6);
        case "-Infinity" -> BigInteger.valueOf(INFINITY).shiftLeft(bits - 6).setBit(bits - 1);
        default -> null;
      };
    }

    private @Nullable BigInteger writeMagnitude(BigDecimal number) {
      int exponents = 3 << (exponentBits - 2);
      if (number.scale() < bias - exponents) {
        return null;
      }
      // A large number parsed from text may have more trailing zeros than the coefficient can hold.
      // Rounding moves those zeros into the exponent.
      BigDecimal rounded = number.round(new MathContext(digits));
      long exponent = (long) bias - rounded.scale();
      if (rounded.compareTo(number) != 0 || exponent < 0 || exponent >= exponents) {
        return null;
      }
      BigInteger coefficient = rounded.unscaledValue();
      int coefficientBits = bits - 1 - exponentBits;
      return coefficient.bitLength() <= coefficientBits
          ? BigInteger.valueOf(exponent).shiftLeft(coefficientBits).or(coefficient)
          : BigInteger.valueOf(((long) LONG_FORM << exponentBits) | exponent)
              .shiftLeft(coefficientBits - 2)
              .or(coefficient.clearBit(coefficientBits));
    }

    /** Extracts the {@code width} bits just below bit number {@code below}. */
    private static BigInteger field(BigInteger encoded, int below, int width) {
      return encoded
          .shiftRight(below - width)
          .and(BigInteger.ONE.shiftLeft(width).subtract(BigInteger.ONE));
    }
  }
}
