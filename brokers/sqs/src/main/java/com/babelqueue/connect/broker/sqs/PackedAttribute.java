package com.babelqueue.connect.broker.sqs;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.broker.message.LabeledValue;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.envelope.JsonMembers;
import com.babelqueue.connect.envelope.PayloadText;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.MessageAttributeValue;

/**
 * Packs data that SQS cannot carry into one message attribute, from which the SQS source restores
 * it (SQS-2). The attribute holds headers beyond the limit of ten, headers with names or values
 * that SQS refuses, and a marker if the body is Base64 or empty.
 *
 * <p>Its bytes are a JSON object: {@code {"headers":{"a":"text","b":{"base64":"AP8="}},
 * "types":{"a":"String.json"},"body":"base64"}}. Other members are ignored. The member {@code
 * version} defaults to 1. Stateless.
 */
public final class PackedAttribute {
  /** The attribute's reserved name. A header with this name is packed or dropped. */
  public static final String NAME = "bq-packed";

  private static final String HEADERS = "headers";
  private static final String BODY = "body";
  private static final String BASE64 = "base64";
  private static final String TYPES = "types";
  private static final String EMPTY = "empty";
  private static final String VERSION = "version";

  /**
   * The most bytes of an unknown version or body encoding to quote in an error, since the value can
   * be as long as the message.
   */
  private static final int SHOWN_BYTES = 40;

  private PackedAttribute() {}

  /**
   * The unpacked content of a message that has the attribute.
   *
   * @param body the body's bytes
   * @param headers the attributes and the packed headers, with their data types, sorted by name
   * @param fault why the message could not be unpacked, in which case body and attributes are
   *     unchanged; otherwise null
   */
  public record Contents(SdkBytes body, List<NativeHeader> headers, @Nullable String fault) {}

  /** Encodes a body that SQS would refuse: as Base64, or as a hyphen if it is empty. */
  public static String encode(byte[] body) {
    return body.length == 0 ? "-" : Base64.getEncoder().encodeToString(body);
  }

  /**
   * Builds the attribute.
   *
   * @param headers the headers to pack, with text or values that {@link AttributeValues#holds}
   *     accepts
   * @param encoded the original body if it is sent through {@link #encode}, otherwise null
   */
  static MessageAttributeValue of(List<NativeHeader> headers, byte @Nullable [] encoded) {
    Map<String, Object> values = new LinkedHashMap<>();
    Map<String, Object> types = new LinkedHashMap<>();
    for (NativeHeader header : headers) {
      Object plain = AttributeValues.plain(Objects.requireNonNull(header.value()));
      values.put(
          header.name(),
          plain instanceof byte[] bytes
              ? Map.of(BASE64, Base64.getEncoder().encodeToString(bytes))
              : plain);
      if (header.value() instanceof LabeledValue labeled) {
        types.put(header.name(), labeled.label());
      }
    }
    Map<String, Object> packed = new LinkedHashMap<>();
    packed.put(HEADERS, values);
    if (!types.isEmpty()) {
      packed.put(TYPES, types);
    }
    if (encoded != null) {
      packed.put(BODY, encoded.length == 0 ? EMPTY : BASE64);
    }
    return AttributeValues.write(PayloadText.of(packed).getBytes(UTF_8));
  }

  /**
   * Unpacks a message.
   *
   * @return empty if the attribute is absent or not in this format, in which case it is an ordinary
   *     attribute
   */
  public static Optional<Contents> unpack(Message message) {
    MessageAttributeValue packed = message.messageAttributes().get(NAME);
    if (packed == null || packed.binaryValue() == null) {
      return Optional.empty();
    }
    try {
      return Optional.ofNullable(JsonMembers.of(packed.binaryValue().asByteArray()))
          .map(members -> contents(message, members));
    } catch (IllegalArgumentException e) {
      // Invalid JSON or Base64 means that another application wrote the attribute.
      return Optional.empty();
    }
  }

  private static Contents contents(Message message, JsonMembers packed) {
    String version = json(packed, VERSION);
    if (version != null && !version.equals("1")) {
      return unknown(message, "version " + version);
    }
    String coding = json(packed, BODY);
    if (coding != null && !BASE64.equals(packed.text(BODY)) && !EMPTY.equals(packed.text(BODY))) {
      return unknown(message, "the body encoding " + coding);
    }
    return new Contents(body(message, packed), headers(message, packed), null);
  }

  /** Returns the beginning of a member's value; null if the member is missing or null. */
  private static @Nullable String json(JsonMembers packed, String name) {
    byte[] value = packed.bytes(name);
    String text =
        value == null ? null : new String(value, 0, Math.min(value.length, SHOWN_BYTES), UTF_8);
    return "null".equals(text) ? null : text;
  }

  private static Contents unknown(Message message, String what) {
    return new Contents(
        SdkBytes.fromUtf8String(message.body()),
        SqsBinding.typedHeaders(message),
        "attribute "
            + NAME
            + " has "
            + what
            + ", which this release cannot read; upgrade the connector");
  }

  private static SdkBytes body(Message message, JsonMembers packed) {
    if (EMPTY.equals(packed.text(BODY))) {
      return SdkBytes.fromByteArrayUnsafe(new byte[0]);
    }
    return BASE64.equals(packed.text(BODY))
        ? SdkBytes.fromByteArrayUnsafe(decode(message.body()))
        : SdkBytes.fromUtf8String(message.body());
  }

  private static byte[] decode(@Nullable String text) {
    if (text == null) {
      throw new IllegalArgumentException("a packed value is missing its Base64 text");
    }
    return Base64.getDecoder().decode(text);
  }

  private static List<NativeHeader> headers(Message message, JsonMembers packed) {
    List<NativeHeader> headers = new ArrayList<>(SqsBinding.typedHeaders(message));
    headers.removeIf(header -> header.name().equals(NAME));
    JsonMembers values = packed.object(HEADERS);
    if (values != null) {
      Set<String> present = new TreeSet<>(message.messageAttributes().keySet());
      present.remove(NAME);
      JsonMembers types = packed.object(TYPES);
      for (String name : values.names()) {
        JsonMembers encoded = values.object(name);
        Object value = encoded == null ? values.text(name) : decode(encoded.text(BASE64));
        if (value != null && present.add(name)) {
          String type = types == null ? null : types.text(name);
          headers.add(new NativeHeader(name, type == null ? value : new LabeledValue(type, value)));
        }
      }
      headers.sort(Comparator.comparing(NativeHeader::name));
    }
    return headers;
  }
}
