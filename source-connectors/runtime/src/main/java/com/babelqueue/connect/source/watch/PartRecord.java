package com.babelqueue.connect.source.watch;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/** One part of a dead letter. Its value is copied only when Connect sends it, to spare the heap. */
public final class PartRecord extends SourceRecord {
  private final byte[] content;
  private final int from;
  private final int to;

  /** Creates a copy of {@code like} with the given range of {@code content} as its value. */
  public PartRecord(
      SourceRecord like, @Nullable Integer partition, byte[] content, int from, int to) {
    super(
        null,
        null,
        like.topic(),
        partition,
        like.keySchema(),
        like.key(),
        like.valueSchema(),
        null,
        like.timestamp(),
        like.headers());
    this.content = content;
    this.from = from;
    this.to = to;
  }

  @Override
  public Object value() {
    return valueSchema().type() == Schema.Type.STRING
        ? new String(content, from, to - from, StandardCharsets.US_ASCII)
        : Arrays.copyOfRange(content, from, to);
  }
}
