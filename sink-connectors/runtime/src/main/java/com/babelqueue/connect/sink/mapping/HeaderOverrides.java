package com.babelqueue.connect.sink.mapping;

import com.babelqueue.connect.broker.message.CarrierHeaders;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.config.NameTemplate;
import com.babelqueue.connect.envelope.HeaderText;
import com.babelqueue.connect.sink.SinkConfig;
import com.babelqueue.connect.sink.settings.HeaderTemplate;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import org.apache.kafka.connect.sink.SinkRecord;
import org.jspecify.annotations.Nullable;

/** Applies {@code headers.set}, which sets headers of every message. Immutable. */
final class HeaderOverrides {

  private static final String HEADER = "${" + SinkConfig.VARIABLE_HEADER;
  private static final String KEY = "${" + SinkConfig.VARIABLE_KEY + "}";

  private final List<HeaderTemplate> entries;

  HeaderOverrides(SinkConfig config) {
    this.entries = HeaderTemplate.allOf(config);
  }

  /**
   * Applies the entries to a message's headers, keeping them sorted by name.
   *
   * @param typed whether header values may have types besides text and bytes
   */
  void apply(
      List<NativeHeader> headers,
      SinkRecord record,
      Function<NameTemplate, @Nullable String> render,
      boolean typed) {
    for (HeaderTemplate entry : entries) {
      Object copied = copied(entry.text(), record, typed);
      Object value =
          copied == null || copied instanceof String ? render.apply(entry.template()) : copied;
      if (entry.text().isEmpty()) {
        headers.removeIf(header -> header.name().equals(entry.name()));
      } else if (value != null) {
        put(headers, entry.name(), value);
      }
    }
  }

  /** Sets a header, keeping the list sorted. */
  static void put(List<NativeHeader> headers, String name, Object value) {
    headers.removeIf(header -> header.name().equals(name));
    headers.add(new NativeHeader(name, value));
    headers.sort(Comparator.comparing(NativeHeader::name));
  }

  /**
   * Returns the record's key or header, with its bytes or type intact, if the template is only that
   * variable; otherwise null.
   */
  private static @Nullable Object copied(String text, SinkRecord record, boolean typed) {
    if (text.equals(KEY)) {
      return RecordKey.textOrBytes(record);
    }
    if (!text.startsWith(HEADER) || text.indexOf('}') != text.length() - 1) {
      return null;
    }
    String from = text.substring(HEADER.length(), text.length() - 1);
    Object value = HeaderText.last(record.headers(), from);
    return typed
        ? CarrierHeaders.typed(
            new NativeHeader(from, HeaderMapper.plain(value, false)),
            HeaderText.last(record.headers(), CarrierHeaders.TYPES))
        : HeaderMapper.textOrBytes(value);
  }
}
