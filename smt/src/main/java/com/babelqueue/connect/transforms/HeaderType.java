package com.babelqueue.connect.transforms;

import com.babelqueue.connect.config.Setting;
import java.nio.charset.StandardCharsets;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.header.Headers;

/**
 * The type of the header values that a transform writes, which must suit the connector's header
 * converter (CON-1).
 */
enum HeaderType {
  /** Text, for {@code StringConverter}. */
  STRING,
  /** UTF-8 bytes, for {@code ByteArrayConverter}. */
  BYTES;

  private static final Setting<HeaderType> SETTING =
      Setting.oneOf("header.type", STRING)
          .medium(
              "Type of the header values that are written: string for a header.converter of StringConverter,"
                  + " bytes for ByteArrayConverter. Other header converters may alter the values.");

  static ConfigDef define(ConfigDef config) {
    return Setting.define(config, SETTING);
  }

  /** Returns the configured type, or {@link #STRING} for a transform without the setting. */
  static HeaderType from(AbstractConfig config) {
    return config.values().containsKey(SETTING.key()) ? SETTING.of(config) : STRING;
  }

  /**
   * Returns the type of a record's existing headers, so that a new header suits the same converter.
   * If no header is text or bytes, the type is text for a record with a String value, and otherwise
   * bytes, which every converter accepts.
   */
  static HeaderType like(ConnectRecord<?> record) {
    for (Header header : record.headers()) {
      if (header.value() instanceof String) {
        return STRING;
      }
      if (header.value() instanceof byte[]) {
        return BYTES;
      }
    }
    return record.value() instanceof String ? STRING : BYTES;
  }

  /** Sets a header, replacing all others of that name. */
  void set(Headers headers, String name, String text) {
    add(headers.remove(name), name, text);
  }

  void add(Headers headers, String name, String text) {
    if (this == STRING) {
      headers.addString(name, text);
    } else {
      headers.addBytes(name, text.getBytes(StandardCharsets.UTF_8));
    }
  }
}
