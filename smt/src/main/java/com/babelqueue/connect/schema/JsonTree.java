package com.babelqueue.connect.schema;

import com.babelqueue.connect.config.JsonMappers;
import java.io.IOException;
import tools.jackson.core.JacksonException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectReader;

/**
 * Parses JSON for schema validation. Numbers keep every digit. If a member name repeats, its last
 * value wins (DEC-3). Stateless.
 *
 * <p>A string may be as long as the body. A number of more than 1000 digits, or with an exponent
 * beyond an int, is an error, since comparing it would cost too much.
 */
public final class JsonTree {
  private static final ObjectReader READER =
      JsonMappers.mapper(
              JsonMappers.factory()
                  // Member names with colliding hashes are slow to parse, but valid.
                  .disable(JsonFactory.Feature.FAIL_ON_SYMBOL_HASH_OVERFLOW)
                  .streamReadConstraints(
                      JsonMappers.LIMITS
                          .rebuild()
                          .maxNameLength(Integer.MAX_VALUE)
                          .maxStringLength(Integer.MAX_VALUE)
                          .build()))
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .build()
          .readerFor(JsonNode.class);

  private JsonTree() {}

  /**
   * Parses a range of bytes that holds one JSON value.
   *
   * @param end offset after the last byte
   * @throws IOException if it is not JSON or has a number beyond these limits
   */
  public static JsonNode read(byte[] json, int start, int end) throws IOException {
    try {
      return READER.readTree(json, start, end - start);
    } catch (JacksonException | NumberFormatException e) {
      // The cause is omitted because its message quotes the text.
      throw new IOException("the text is not JSON, or has a number beyond the limits");
    }
  }

  public static JsonNode read(byte[] json) throws IOException {
    return read(json, 0, json.length);
  }
}
