package com.babelqueue.connect.broker.pulsar;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.broker.message.NativeText;
import com.babelqueue.connect.broker.message.ReservedHeader;
import com.babelqueue.connect.broker.model.dialect.PulsarDialect;
import com.babelqueue.connect.envelope.HeaderText;
import com.babelqueue.connect.envelope.JsonMembers;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.apache.pulsar.common.schema.SchemaInfo;
import org.apache.pulsar.common.schema.SchemaType;
import org.jspecify.annotations.Nullable;

/**
 * The header that carries the schema under which a message was written. Version numbers differ
 * between topics, so the header holds the schema itself, as a JSON object: {@code
 * {"type":"AVRO","definition":"...","properties":{}}}. A binary definition goes in the member
 * {@code base64} instead, and a long definition in {@code gzip}. Other members are ignored.
 * Stateless.
 */
public final class SchemaHeader {
  public static final ReservedHeader HEADER = new ReservedHeader(PulsarDialect.SCHEMA_HEADER);

  /** The header value for a message whose schema was deleted. */
  public static final String DELETED = "{\"type\":\"DELETED\"}";

  private static final String TYPE = "type";
  private static final String DEFINITION = "definition";
  private static final String BASE64 = "base64";
  private static final String GZIP = "gzip";
  private static final String PROPERTIES = "properties";

  /**
   * The longest definition, in bytes, that is not compressed. Every record carries the header, and
   * other brokers allow only a few tens of KiB for all headers.
   */
  private static final int MAX_UNCOMPRESSED_BYTES = 4 * 1024;

  /** The largest schema definition, equal to Pulsar's default size limit for a protocol command. */
  private static final int MAX_DEFINITION_BYTES = 5 * 1024 * 1024;

  private SchemaHeader() {}

  /** Returns the header value for a schema, or null for plain bytes, which need no header. */
  public static @Nullable String write(SchemaInfo schema) {
    if (!isSchema(schema.getType())) {
      return null;
    }
    Map<String, Object> members = new LinkedHashMap<>();
    members.put(TYPE, schema.getType().name());
    byte[] definition = schema.getSchema();
    String text = HeaderText.of(definition);
    if (definition.length > MAX_UNCOMPRESSED_BYTES) {
      members.put(GZIP, compress(definition));
    } else if (text == null || text.indexOf(0) >= 0) {
      members.put(BASE64, definition);
    } else if (!text.isEmpty()) {
      members.put(DEFINITION, text);
    }
    if (!schema.getProperties().isEmpty()) {
      members.put(PROPERTIES, new TreeMap<>(schema.getProperties()));
    }
    return NativeText.of(members);
  }

  /**
   * Returns the value of the schema header. Returns null if the header is absent, or if the body is
   * still encrypted or compressed and so does not match the schema.
   */
  public static @Nullable String describing(List<NativeHeader> headers) {
    Object value = NativeHeader.valueOf(headers, HEADER.name());
    return value == null
            || NativeHeader.valueOf(headers, PulsarBinding.ENCRYPTION) != null
            || NativeHeader.valueOf(headers, PulsarBinding.LAYOUT) != null
        ? null
        : NativeText.of(value);
  }

  /**
   * Parses a value from {@link #write}.
   *
   * @throws IllegalArgumentException with a message for the dead letter, which never quotes the
   *     value
   */
  public static SchemaInfo read(String value) {
    if (value.equals(DELETED)) {
      throw new IllegalArgumentException(
          "the message's schema was deleted from its topic before the source read it");
    }
    try {
      JsonMembers members = JsonMembers.of(value.getBytes(UTF_8));
      if (members == null) {
        throw new IllegalArgumentException();
      }
      return SchemaInfo.builder()
          .name("")
          .type(type(members))
          .schema(definition(members))
          .properties(properties(members.object(PROPERTIES)))
          .build();
    } catch (IllegalArgumentException | IOException e) {
      // The cause is omitted because it may quote the value.
      throw new IllegalArgumentException(
          "header " + HEADER.name() + " is not a schema in the form that the Pulsar source writes");
    }
  }

  private static boolean isSchema(SchemaType type) {
    return type.getValue() > 0;
  }

  private static SchemaType type(JsonMembers members) {
    String name = members.text(TYPE);
    return Arrays.stream(SchemaType.values())
        .filter(type -> isSchema(type) && type.name().equals(name))
        .findAny()
        .orElseThrow(IllegalArgumentException::new);
  }

  private static byte[] definition(JsonMembers members) throws IOException {
    if (members.names().contains(GZIP)) {
      return decompress(Base64.getDecoder().decode(text(members, GZIP)));
    }
    if (members.names().contains(BASE64)) {
      return Base64.getDecoder().decode(text(members, BASE64));
    }
    return members.names().contains(DEFINITION)
        ? text(members, DEFINITION).getBytes(UTF_8)
        : new byte[0];
  }

  private static Map<String, String> properties(@Nullable JsonMembers members) {
    Map<String, String> properties = new TreeMap<>();
    if (members != null) {
      members.names().forEach(name -> properties.put(name, text(members, name)));
    }
    return properties;
  }

  private static String text(JsonMembers members, String name) {
    String text = members.text(name);
    if (text == null) {
      throw new IllegalArgumentException();
    }
    return text;
  }

  private static byte[] compress(byte[] definition) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (OutputStream gzip = new GZIPOutputStream(bytes)) {
      gzip.write(definition);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  private static byte[] decompress(byte[] compressed) throws IOException {
    try (InputStream gzip = new GZIPInputStream(new ByteArrayInputStream(compressed))) {
      byte[] definition = gzip.readNBytes(MAX_DEFINITION_BYTES);
      if (gzip.read() >= 0) {
        throw new IOException("the schema definition is too long");
      }
      return definition;
    }
  }
}
