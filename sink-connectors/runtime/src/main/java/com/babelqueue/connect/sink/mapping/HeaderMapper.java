package com.babelqueue.connect.sink.mapping;

import com.babelqueue.connect.broker.HeaderFilter;
import com.babelqueue.connect.broker.NativeHeader;
import com.babelqueue.connect.broker.NativeText;
import com.babelqueue.connect.envelope.AsciiWhitespace;
import com.babelqueue.connect.envelope.ContractHeaders;
import com.babelqueue.connect.envelope.HeaderText;
import com.babelqueue.connect.sink.SinkConfig;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.header.Headers;
import org.jspecify.annotations.Nullable;

/**
 * Picks the record headers that travel beside the envelope: none of Kafka's contract names, no
 * {@link BookkeepingHeaders}, none blank, the last of a repeated name, sorted (HDR-1 to HDR-6,
 * KFK-5). Immutable.
 */
public final class HeaderMapper {
  /** What Kafka's binding owns; delays and tiers are not forwarded (HDR-3, CON-5). */
  private static final Set<String> OWNED = owned();

  private final HeaderFilter filter;
  private final Set<String> bookkeeping;

  HeaderMapper(SinkConfig config) {
    this.filter =
        new HeaderFilter(
            SinkConfig.HEADERS_INCLUDE.of(config), SinkConfig.HEADERS_EXCLUDE.of(config));
    this.bookkeeping = BookkeepingHeaders.except(SinkConfig.HEADERS_INCLUDE.of(config));
  }

  private static Set<String> owned() {
    Set<String> names = new HashSet<>(ContractHeaders.PROJECTED);
    names.add(ContractHeaders.DELAY);
    names.add(ContractHeaders.ORIGINAL_TOPIC);
    return Set.copyOf(names);
  }

  /** Whether a name is one that Kafka's binding owns. */
  public static boolean isOfContract(String name) {
    return OWNED.contains(name);
  }

  List<NativeHeader> of(Headers headers) {
    if (headers.isEmpty()) {
      return List.of();
    }
    Map<String, Object> carried = new TreeMap<>();
    for (Header header : headers) {
      String name = header.key();
      if (!OWNED.contains(name)
          && !bookkeeping.contains(name)
          && !AsciiWhitespace.isBlank(name)
          && filter.carries(name)) {
        carried.put(name, textOrBytes(header.value()));
      }
    }
    List<NativeHeader> usable = new ArrayList<>(carried.size());
    carried.forEach(
        (name, value) -> {
          if (value instanceof byte[] || !AsciiWhitespace.isBlank((String) value)) {
            usable.add(new NativeHeader(name, value));
          }
        });
    return usable;
  }

  /** The text of a value, or its bytes where they are no text; null for null. */
  public static @Nullable Object textOrBytes(@Nullable Object value) {
    String text = HeaderText.of(value);
    if (text != null || value == null || value instanceof byte[]) {
      return text == null ? value : text;
    }
    if (value instanceof ByteBuffer buffer) {
      byte[] bytes = new byte[buffer.remaining()];
      buffer.duplicate().get(bytes);
      return bytes;
    }
    return NativeText.of(value);
  }
}
