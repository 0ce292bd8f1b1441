package com.babelqueue.connect.transforms;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;

/**
 * Parses JSON for schema validation. Numbers keep every digit. If a member name repeats, its last
 * value wins (DEC-3). Stateless.
 *
 * <p>A string may be as long as the body. A number of more than 1000 digits, or with an exponent
 * beyond an int, is an error, since comparing it would cost too much.
 */
final class JsonTree {
  private static final JsonFactory FACTORY =
      new JsonFactoryBuilder()
          .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
          // Member names with colliding hashes are slow to parse, but valid.
          .disable(JsonFactory.Feature.FAIL_ON_SYMBOL_HASH_OVERFLOW)
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNameLength(Integer.MAX_VALUE)
                  .maxStringLength(Integer.MAX_VALUE)
                  .build())
          .build();
  private static final ObjectReader READER =
      JsonMapper.builder(FACTORY)
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .build()
          .readerFor(JsonNode.class);

  private JsonTree() {}

  /**
   * Parses a range of bytes that holds one JSON value.
   *
   * @param end offset after the last byte
   * @throws IOException if it is not JSON or has a number beyond these limits; the message may
   *     quote the text, so it must not be logged
   */
  static JsonNode read(byte[] json, int start, int end) throws IOException {
    try {
      return READER.readTree(json, start, end - start);
    } catch (NumberFormatException e) {
      // The cause is omitted because its message quotes the number.
      throw new IOException("a number has an exponent beyond an int (32 bits)");
    }
  }

  static JsonNode read(byte[] json) throws IOException {
    return read(json, 0, json.length);
  }
}
