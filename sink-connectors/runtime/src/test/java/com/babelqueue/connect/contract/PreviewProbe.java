package com.babelqueue.connect.contract;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.sink.SinkPreview;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.serialization.LongSerializer;
import org.apache.kafka.connect.connector.Connector;
import org.apache.kafka.connect.sink.SinkRecord;

/** Takes records through a sink's own mapping up to the message that it would send. One thread. */
public final class PreviewProbe {
  private final SinkPreview sink;
  private final Connector connector;
  private final Map<String, String> settings =
      new HashMap<>(Map.of("name", "test", "topics", "orders"));

  private PreviewProbe(SinkPreview sink, Connector connector) {
    this.sink = sink;
    this.connector = connector;
  }

  public static PreviewProbe of(SinkPreview sink, Connector connector) {
    return new PreviewProbe(sink, connector);
  }

  /** Adds settings, each as key=value; null adds none. */
  public PreviewProbe with(String... lines) {
    for (String line : lines) {
      if (line != null) {
        settings.put(line.split("=", 2)[0], line.split("=", 2)[1]);
      }
    }
    return this;
  }

  /** Returns 20 records with keys from LongSerializer, half of which happen to be valid UTF-8. */
  public static Stream<SinkRecord> withLongKeys() {
    return LongStream.range(118, 138)
        .mapToObj(key -> record(key, new LongSerializer().serialize("orders", key), "{}"));
  }

  /**
   * Returns a record as ByteArrayConverter gives it to a sink.
   *
   * @param headers each as name=value
   */
  public static SinkRecord record(long offset, byte[] key, String value, String... headers) {
    SinkRecord record = new SinkRecord("orders", 0, null, key, null, value.getBytes(UTF_8), offset);
    for (String header : headers) {
      record.headers().addBytes(header.split("=", 2)[0], header.split("=", 2)[1].getBytes(UTF_8));
    }
    return record;
  }

  public Shown show(String value, String... headers) {
    return show(record(0, null, value, headers));
  }

  public Shown show(SinkRecord record) {
    return new Shown(sink.open(connector, settings, note -> {}).apply(record));
  }

  /** What the preview shows of a record. */
  public record Shown(Map<String, Object> fields) {
    public Object get(String field) {
      return fields.get(field);
    }

    public String body() {
      return new String((byte[]) get("body"), UTF_8);
    }

    public Object property(String key) {
      return ((Map<?, ?>) get("properties")).get(key);
    }

    public Map<String, Object> headers() {
      Map<String, Object> headers = new TreeMap<>();
      for (Object header : (List<?>) get("headers")) {
        Map.Entry<?, ?> entry = (Map.Entry<?, ?>) header;
        headers.put((String) entry.getKey(), entry.getValue());
      }
      return headers;
    }
  }
}
