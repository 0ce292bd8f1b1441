package com.babelqueue.connect.sink.mapping;

import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Converters;
import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.sink.SinkConfig;
import java.util.List;
import org.apache.kafka.connect.sink.SinkRecord;

/**
 * The headers in which a schema registry's serializer names the schema of a key or value. These
 * headers are dropped once a converter has decoded the data, and kept if the bytes pass unchanged.
 * Immutable.
 */
final class ConverterHeaders {

  private final boolean decodesKeys;
  private final boolean decodesValues;
  private final List<String> wanted;

  ConverterHeaders(SinkConfig config) {
    this.decodesKeys = decodes(config, Keys.KEY_CONVERTER);
    this.decodesValues = decodes(config, Keys.VALUE_CONVERTER);
    this.wanted = SinkConfig.HEADERS_INCLUDE.of(config);
  }

  private static boolean decodes(SinkConfig config, String setting) {
    String converter = ConnectorSettings.of(config).text(setting);
    return !converter.isEmpty()
        && !Converters.isOne(converter, "ByteArrayConverter")
        && !Converters.isOne(converter, "StringConverter");
  }

  /**
   * Whether a header names the schema of decoded data, and is not explicitly included. The record's
   * types are checked too, since a task cannot see the worker's default converter (CONNECT-11).
   */
  boolean isStale(String name, SinkRecord record) {
    boolean stale =
        (name.startsWith("apicurio.key.") || name.equals("__key_schema_id"))
            ? decodesKeys || RawBody.isData(record.key())
            : (name.startsWith("apicurio.value.") || name.equals("__value_schema_id"))
                && (decodesValues || RawBody.isData(record.value()));
    return stale && !wanted.contains(name);
  }
}
