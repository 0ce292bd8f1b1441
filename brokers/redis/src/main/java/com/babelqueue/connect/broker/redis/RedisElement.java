package com.babelqueue.connect.broker.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.broker.NativeHeader;
import com.babelqueue.connect.envelope.HeaderText;
import com.babelqueue.connect.envelope.Utf8;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Makes list elements: the bare body, or a frame around it where headers have to travel (RED-1,
 * RED-6). What {@link RedisFrame} reads is what was given. Stateless; for any thread.
 */
public final class RedisElement {
  private static final JsonFactory JSON =
      // ENC-3 writes the rest of the control characters in lower case.
      JsonFactory.builder().disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE).build();

  /** Room for the frame's own text and some escapes. */
  private static final int FRAME_SIZE = 128;

  private RedisElement() {}

  /**
   * The body in a frame with its headers, sorted by name. It stays bare without any header that can
   * travel in a frame, which are those of text, and where it is no UTF-8 text itself, which only a
   * body sent raw can be; unless a reader would take the bare body for a frame, which needs one
   * around it then, with or without headers.
   *
   * @param headers values that are no {@code String} are left out
   */
  public static byte[] of(byte[] body, List<NativeHeader> headers) {
    Map<String, String> texts = texts(headers);
    boolean bare = texts.isEmpty() && !passesForFrame(body);
    String text = bare ? null : HeaderText.of(body);
    return text == null ? body : frame("body", text, texts);
  }

  /** The same for an ordinary message, whose body is framed as Base64 where it is no UTF-8. */
  public static byte[] ofAny(byte[] body, List<NativeHeader> headers) {
    Map<String, String> texts = texts(headers);
    return texts.isEmpty() || Utf8.isValid(body)
        ? of(body, headers)
        : frame(RedisFrame.BINARY_BODY, Base64.getEncoder().encodeToString(body), texts);
  }

  private static Map<String, String> texts(List<NativeHeader> headers) {
    Map<String, String> texts = new TreeMap<>();
    for (NativeHeader header : headers) {
      if (header.value() instanceof String text) {
        texts.put(header.name(), text);
      }
    }
    return texts;
  }

  private static boolean passesForFrame(byte[] body) {
    return RedisFrame.of(body).body() != body;
  }

  /** Null when the bytes are not UTF-8. */
  private static byte[] frame(String member, String body, Map<String, String> headers) {
    // As text, since the generator for bytes escapes what lies beyond the basic plane (ENC-2).
    StringWriter out = new StringWriter(body.length() + body.length() / 4 + FRAME_SIZE);
    try (JsonGenerator frame = JSON.createGenerator(out)) {
      frame.writeStartObject();
      frame.writeNumberField(RedisFrame.SENTINEL, 1);
      frame.writeObjectFieldStart("headers");
      for (Map.Entry<String, String> header : headers.entrySet()) {
        frame.writeStringField(header.getKey(), header.getValue());
      }
      frame.writeEndObject();
      frame.writeStringField(member, body);
      frame.writeEndObject();
    } catch (IOException e) {
      throw new UncheckedIOException("writing to memory cannot fail", e);
    }
    return out.toString().getBytes(UTF_8);
  }
}
