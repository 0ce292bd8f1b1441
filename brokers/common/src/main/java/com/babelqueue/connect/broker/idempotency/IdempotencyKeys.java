package com.babelqueue.connect.broker.idempotency;

import com.babelqueue.connect.broker.message.ExactText;
import com.babelqueue.connect.broker.message.KafkaHeaders;
import com.babelqueue.connect.broker.message.NativeText;
import com.babelqueue.connect.envelope.AsciiWhitespace;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds the keys under which an idempotency store keeps messages. Different ids never share a key,
 * nor do ordinary messages of different queues. Redis keeps the keys across releases, so their
 * format must stay compatible. Stateless.
 *
 * <p>An envelope's id without a space is used as the key unchanged. Any other key has these
 * space-separated parts: {@code #2}, the queue and routing key if any, the id's type, and the id's
 * text. Spaces within a part are escaped: {@code #2 orders string order%00201}. Version 1 used the
 * plain text {@code orders order 1}, which could collide with other queues and ids. Version 1 keys
 * are still read, but never written.
 */
public final class IdempotencyKeys {
  private static final String VERSION = "#2 ";

  private static final String TIMESTAMP = "#t ";
  private static final Pattern ESCAPE = Pattern.compile("%([0-9a-f]{4})");

  private IdempotencyKeys() {}

  /** The key of an envelope with this {@code meta.id} (IDM-1); null for a null or blank id. */
  public static @Nullable String ofEnvelope(@Nullable String id) {
    if (id == null || id.isBlank()) {
      return null;
    }
    return id.indexOf(' ') < 0 && ExactText.isWellFormed(id)
        ? id
        : VERSION + "string " + escaped(id);
  }

  /**
   * The key of an ordinary message, whose id need not be unique across queues.
   *
   * @param route a routing key that further scopes the id; null for none
   * @param id text, bytes, a number or a UUID
   * @return null for a null or blank id
   */
  public static @Nullable String ofMessage(
      String queue, @Nullable String route, @Nullable Object id) {
    if (id == null) {
      return null;
    }
    String text = NativeText.of(id);
    if (AsciiWhitespace.isBlank(text)) {
      return null;
    }
    String scope = escaped(queue) + (route == null ? "" : " " + escaped(route));
    return VERSION + scope + " " + escaped(KafkaHeaders.typeOf(id)) + " " + escaped(text);
  }

  /**
   * Prefixes a key with {@code #t} and the record's timestamp, for an id made from the record's
   * offset. A recreated topic repeats offsets, but not their timestamps.
   *
   * @param timestamp null leaves the key as it is
   */
  public static @Nullable String withTimestamp(@Nullable String key, @Nullable Long timestamp) {
    return key == null || timestamp == null ? key : TIMESTAMP + timestamp + " " + key;
  }

  /** Returns a key, followed by the former keys under which a store may hold the same message. */
  public static List<String> withFormer(String key) {
    if (key.startsWith(TIMESTAMP) && key.contains(VERSION)) {
      String plain = key.substring(key.indexOf(VERSION));
      return Stream.concat(Stream.of(key), withFormer(plain).stream()).toList();
    }
    String former = inVersion1(key);
    return former == null ? List.of(key) : List.of(key, former);
  }

  /**
   * The key under which version 1 stored the same message.
   *
   * @return null if the version 1 key is identical, or could belong to another message
   */
  public static @Nullable String inVersion1(String key) {
    if (!key.startsWith(VERSION)) {
      return null;
    }
    String[] parts = key.substring(VERSION.length()).split(" ", -1);
    String scope =
        switch (parts.length) {
          case 3 -> parts[0] + " ";
          case 4 -> parts[0] + " (" + parts[1] + ") ";
          default -> "";
        };
    String former =
        ESCAPE
            .matcher(scope + parts[parts.length - 1])
            .replaceAll(escape ->
                Matcher.quoteReplacement(
                    Character.toString(HexFormat.fromHexDigits(escape.group(1)))));
    return ExactText.isWellFormed(former)
            && !former.startsWith(VERSION)
            && !former.startsWith(TIMESTAMP)
        ? former
        : null;
  }

  private static String escaped(String text) {
    if (text.indexOf(' ') < 0 && text.indexOf('%') < 0 && ExactText.isWellFormed(text)) {
      return text;
    }
    StringBuilder escaped = new StringBuilder();
    for (int point : text.codePoints().toArray()) {
      if (point == ' ' || point == '%' || ExactText.isUnpaired(point)) {
        escaped.append('%').append(HexFormat.of().toHexDigits((char) point));
      } else {
        escaped.appendCodePoint(point);
      }
    }
    return escaped.toString();
  }
}
