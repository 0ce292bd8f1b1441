package com.babelqueue.connect.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.Reader;
import java.io.StringWriter;
import java.util.Arrays;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/** Recodes text for readers that take only UTF-8. Jackson finds the encoding. Stateless. */
public final class UnicodeText {
  private static final JsonFactory JSON = JsonMappers.factory().build();

  private UnicodeText() {}

  /**
   * Returns the text that Jackson would parse, in UTF-8 without a byte order mark. Returns the same
   * array if it needs no recoding, or cannot be decoded.
   */
  public static byte[] toUtf8(byte[] bytes) {
    // Nearly every body begins so, and creating a parser for each would slow the task.
    if (bytes.length > 1 && bytes[0] == '{' && bytes[1] == '"') {
      return bytes;
    }
    try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), bytes)) {
      if (parser.streamReadInputSource() instanceof Reader decoded) {
        StringWriter text = new StringWriter();
        decoded.transferTo(text);
        return text.toString().getBytes(UTF_8);
      }
      int start = (int) parser.currentLocation().getByteOffset();
      return start == 0 ? bytes : Arrays.copyOfRange(bytes, start, bytes.length);
    } catch (IOException | JacksonException e) {
      return bytes;
    }
  }

  /** Whether a body is text that {@link #toUtf8} changes, and not binary data with zero bytes. */
  @SuppressWarnings("ReferenceEquality")
  public static boolean needsRecoding(byte[] body) {
    byte[] utf8 = toUtf8(body);
    return utf8 != body && utf8.length > 0 && utf8[0] >= ' ';
  }
}
