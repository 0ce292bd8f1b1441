package com.babelqueue.connect.source.offsets;

import com.babelqueue.connect.broker.message.ExactText;
import com.babelqueue.connect.broker.message.LabeledValue;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.broker.model.dialect.ArtemisDialect;
import com.babelqueue.connect.broker.model.dialect.ServiceBusDialect;
import com.babelqueue.connect.source.Delivery;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Feeds a digest with the parts of a message that are the same in every delivery: ids, body,
 * headers and properties. Each value goes in with its type and length, so different contents never
 * give the same bytes. Offsets store these digests: any change to this encoding needs a new version
 * in {@link MessageIdentity}. Used by one thread.
 */
final class MessageContent {
  /**
   * Headers and metadata that can differ between deliveries of one message, and are left out. If a
   * name is missing from this list, a crash causes duplicates, but never a loss.
   */
  private static final Set<String> PER_DELIVERY_HEADERS =
      Set.of(
          "x-delivery-count",
          "x-acquired-count",
          "rabbitmq.redelivered",
          "rabbitmq.consumer.tag",
          "JMSXDeliveryCount",
          "JMSXGroupFirstForConsumer",
          "artemis.redelivered",
          // The client computes this from the time to live and the time of arrival.
          "artemis.expiration");

  /**
   * Metadata that the stored digests lack. It depends on a task's lookups and on the time of the
   * delivery. A producer's header of the same name is digested.
   */
  private static final Set<String> UNDIGESTED_METADATA =
      Set.of(ArtemisDialect.TTL_HEADER, ServiceBusDialect.TTL_HEADER);

  /**
   * Properties that are digested explicitly, because some brokers report them in neither headers
   * nor metadata. They are the same in every delivery.
   */
  private static final List<MessageProperty> SEPARATE_PROPERTIES =
      List.of(
          MessageProperty.BODY_KIND,
          MessageProperty.BODY_TYPES,
          MessageProperty.REPLY_TO_GROUP,
          MessageProperty.TO);

  private static final String TIMESTAMP = "rabbitmq.timestamp";
  private static final String RAW_TIMESTAMP = "mq_raw_timestamp";

  private final MessageDigest digest;
  private final ByteBuffer prefix = ByteBuffer.allocate(1 + Integer.BYTES);

  /**
   * The lists being encoded, innermost first. This deque replaces recursion, which could overflow
   * the call stack on a deeply nested header.
   */
  private final Deque<Iterator<?>> open = new ArrayDeque<>();

  private MessageContent(MessageDigest digest) {
    this.digest = digest;
  }

  static void addTo(MessageDigest digest, Delivery delivery) {
    MessageContent content = new MessageContent(digest);
    List<@Nullable Object> parts =
        new ArrayList<>(
            Arrays.asList(
                delivery.identity(),
                delivery.messageId(),
                delivery.hasNullBody() ? null : delivery.body(),
                namesAndValues(delivery.headers(), Set.of()),
                namesAndValues(delivery.metadata(), UNDIGESTED_METADATA)));
    for (MessageProperty property : SEPARATE_PROPERTIES) {
      Object value = delivery.properties().get(property);
      if (value != null) {
        parts.add(List.of(property.key(), value));
      }
    }
    for (NativeHeader header : delivery.typedHeaders()) {
      if (header.value() instanceof LabeledValue labeled && !isDigestedAsDate(header)) {
        parts.add(List.of(header.name(), labeled.label()));
      }
    }
    content.add(parts);
    while (!content.open.isEmpty()) {
      Iterator<?> items = content.open.getFirst();
      if (items.hasNext()) {
        content.add(items.next());
      } else {
        content.open.removeFirst();
      }
    }
  }

  private static List<@Nullable Object> namesAndValues(
      List<NativeHeader> headers, Set<String> omitted) {
    List<@Nullable Object> items = new ArrayList<>(2 * headers.size());
    for (NativeHeader header : headers) {
      if (!PER_DELIVERY_HEADERS.contains(header.name())
          && !omitted.contains(header.name())
          && !isDigestedAsDate(header)) {
        Instant date = header.name().equals(TIMESTAMP) ? asDate(header.value()) : null;
        items.add(header.name());
        items.add(date == null ? header.value() : date);
      }
    }
    return items;
  }

  private static boolean isDigestedAsDate(NativeHeader header) {
    return header.name().equals(RAW_TIMESTAMP)
        && header.value() instanceof LabeledValue
        && asDate(header.value()) != null;
  }

  /**
   * Returns a raw timestamp as the stored digests have it: as a date in the metadata and without a
   * header, if its milliseconds fit into a long. Null for any other value.
   */
  private static @Nullable Instant asDate(@Nullable Object value) {
    Object number = value instanceof LabeledValue labeled ? labeled.value() : value;
    return number instanceof Long seconds
            && seconds >= Long.MIN_VALUE / 1000
            && seconds <= Long.MAX_VALUE / 1000
        ? Instant.ofEpochSecond(seconds)
        : null;
  }

  private void add(@Nullable Object value) {
    if (value == null) {
      begin('n', 0);
    } else if (value instanceof byte[] bytes) {
      add('b', bytes);
    } else if (value instanceof String text) {
      add('s', ExactText.bytes(text));
    } else if (value instanceof List<?> list) {
      begin('l', list.size());
      open.addFirst(list.iterator());
    } else if (value instanceof Map<?, ?> table) {
      Map<String, List<?>> sorted = new TreeMap<>();
      table.forEach((name, item) -> sorted.put(String.valueOf(name), Arrays.asList(name, item)));
      begin('m', sorted.size());
      open.addFirst(sorted.values().iterator());
    } else {
      add('o', ExactText.bytes(value.getClass().getSimpleName() + " " + value));
    }
  }

  private void add(char type, byte[] bytes) {
    begin(type, bytes.length);
    digest.update(bytes);
  }

  private void begin(char type, int length) {
    digest.update(prefix.put(0, (byte) type).putInt(1, length).array());
  }
}
