package com.babelqueue.connect.broker.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.broker.message.BridgeMark;
import com.babelqueue.connect.broker.message.HexText;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.broker.redis.internal.SkippedValue;
import com.babelqueue.connect.envelope.HeaderText;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A stream entry as a message: the first field with the configured name is the body, and the others
 * are headers. A header named like the body field is stored with the prefix {@code mq_header_},
 * since most clients keep only the last field of a name. Do not modify the list or its arrays.
 *
 * @param id the server's id, unique within the stream
 * @param fields alternating names and values
 */
public record StreamEntry(String id, List<byte[]> fields) {
  private static final String ESCAPE = "mq_header_";

  /**
   * Reads an entry from a reply.
   *
   * @param reply a list of the entry's id and its fields. If the fields were not loaded, their size
   *     in bytes replaces them
   */
  public static StreamEntry of(Object reply) {
    List<?> entry = (List<?>) reply;
    String id = new String((byte[]) entry.get(0), UTF_8);
    if (entry.get(1) instanceof Long size) {
      return skipped(id, size);
    }
    List<byte[]> fields = new ArrayList<>();
    ((List<?>) entry.get(1)).forEach(part -> fields.add((byte[]) part));
    return new StreamEntry(id, fields);
  }

  /**
   * The fields for a message, the body first.
   *
   * @param headers values are text or bytes
   */
  public static List<byte[]> fields(String bodyField, byte[] body, List<NativeHeader> headers) {
    List<byte[]> fields = new ArrayList<>(2 + 2 * headers.size());
    fields.add(bodyField.getBytes(UTF_8));
    fields.add(body);
    return withHeaders(fields, escaped(bodyField, headers));
  }

  /** Converts headers to an entry's fields, without a body field. */
  public static List<byte[]> fields(List<NativeHeader> all) {
    return withHeaders(new ArrayList<>(), all);
  }

  /**
   * Returns the fields for a raw-format message. A message read from an entry without a body field
   * gets its original fields back.
   */
  public static List<byte[]> fieldsOfAny(
      String bodyField, byte[] body, List<NativeHeader> headers) {
    for (NativeHeader header : headers) {
      List<byte[]> own =
          header.name().equals(EntryFields.HEADER)
              ? EntryFields.restore(body, header.value())
              : null;
      if (own != null) {
        List<NativeHeader> others =
            headers.stream().filter(other -> !other.equals(header)).toList();
        return withHeaders(own, withoutClashes(own, escaped(bodyField, others)));
      }
    }
    return fields(bodyField, body, headers);
  }

  private static List<NativeHeader> escaped(String bodyField, List<NativeHeader> headers) {
    List<NativeHeader> escaped = new ArrayList<>(headers);
    escaped.replaceAll(header ->
        hasName(header.name(), bodyField)
            ? new NativeHeader(ESCAPE + header.name(), header.value())
            : header);
    return escaped;
  }

  /** Whether a name is the plain name with zero or more {@link #ESCAPE} prefixes. */
  private static boolean hasName(String name, String plain) {
    int escapes = name.length() - plain.length();
    return name.endsWith(plain)
        && name.substring(0, escapes).equals(ESCAPE.repeat(escapes / ESCAPE.length()));
  }

  /** Gives an unused name to each header that has the same name as one of the fields. */
  private static List<NativeHeader> withoutClashes(
      List<byte[]> fields, List<NativeHeader> headers) {
    Set<String> ofBody = new HashSet<>();
    for (int i = 0; i < fields.size(); i += 2) {
      ofBody.add(HexText.of(fields.get(i)));
    }
    Set<String> taken = new HashSet<>(ofBody);
    headers.forEach(header -> taken.add(header.name()));
    List<NativeHeader> free = new ArrayList<>();
    for (NativeHeader header : headers) {
      StringBuilder name = new StringBuilder(header.name());
      while (ofBody.contains(header.name()) && taken.contains(name.toString())) {
        name.insert(0, ESCAPE);
      }
      free.add(new NativeHeader(name.toString(), header.value()));
    }
    return free;
  }

  private static List<byte[]> withHeaders(List<byte[]> fields, List<NativeHeader> headers) {
    for (NativeHeader header : headers) {
      fields.add(HexText.bytes(header.name()));
      fields.add(
          header.value() instanceof byte[] bytes
              ? bytes
              : String.valueOf(header.value()).getBytes(UTF_8));
    }
    return fields;
  }

  /** The body; null where no field has that name. */
  public byte @Nullable [] body(String bodyField) {
    int at = bodyAt(bodyField);
    return at < 0 ? null : fields.get(at + 1);
  }

  /** The {@link #otherFields}, under the names that they had as headers. */
  public List<NativeHeader> headers(String bodyField) {
    List<NativeHeader> headers = otherFields(bodyField);
    headers.replaceAll(header ->
        !header.name().equals(bodyField) && hasName(header.name(), bodyField)
            ? new NativeHeader(header.name().substring(ESCAPE.length()), header.value())
            : header);
    return headers;
  }

  /**
   * Returns all fields except the body. Non-UTF-8 values stay bytes, and non-UTF-8 names become
   * {@link HexText}.
   */
  public List<NativeHeader> otherFields(String bodyField) {
    int body = bodyAt(bodyField);
    List<NativeHeader> headers = new ArrayList<>(fields.size() / 2);
    for (int i = 0; i < fields.size(); i += 2) {
      if (i != body) {
        byte[] value = fields.get(i + 1);
        String text = HeaderText.of(value);
        headers.add(new NativeHeader(HexText.of(fields.get(i)), text == null ? value : text));
      }
    }
    return headers;
  }

  /**
   * Returns the {@link BridgeMark} that a sink added to the fields, as a list of at most one
   * header.
   */
  public List<NativeHeader> mark() {
    int at = markAt();
    return at < 0
        ? List.of()
        : List.of(new NativeHeader(BridgeMark.HEADER, new String(fields.get(at + 1), UTF_8)));
  }

  /** Returns the entry without the field of its {@link #mark}. */
  public StreamEntry withoutMark() {
    int at = markAt();
    if (at < 0) {
      return this;
    }
    List<byte[]> others = new ArrayList<>(fields);
    others.subList(at, at + 2).clear();
    return new StreamEntry(id, others);
  }

  /** Searches from the end, since a sink writes headers after the members of the body. */
  private int markAt() {
    for (int i = fields.size() - 2; i > 0; i -= 2) {
      if (hasName(new String(fields.get(i), UTF_8), BridgeMark.HEADER)
          && BridgeMark.parse(fields.get(i + 1)) != null) {
        return i;
      }
    }
    return -1;
  }

  private int bodyAt(String bodyField) {
    byte[] name = bodyField.getBytes(UTF_8);
    for (int i = 0; i < fields.size(); i += 2) {
      if (Arrays.equals(fields.get(i), name)) {
        return i;
      }
    }
    return -1;
  }

  /** Returns the placeholder for an entry of this size that was not loaded. */
  public static StreamEntry skipped(String id, long size) {
    return new StreamEntry(id, List.of(SkippedValue.of(size)));
  }

  /** The size of all fields on the server, in bytes, whether loaded or not. */
  public long storedSize() {
    return fields.stream().mapToLong(SkippedValue::size).sum();
  }

  /** Whether any part of the entry was not loaded. */
  public boolean isSkipped() {
    return fields.stream().anyMatch(SkippedValue::is);
  }

  /** The size of all fields in memory, in bytes. */
  public int size() {
    return fields.stream().mapToInt(part -> part.length).sum();
  }
}
