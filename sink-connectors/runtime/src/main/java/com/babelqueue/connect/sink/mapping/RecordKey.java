package com.babelqueue.connect.sink.mapping;

import com.babelqueue.connect.broker.ExactText;
import com.babelqueue.connect.envelope.JsonScalars;
import com.babelqueue.connect.envelope.MemberPath;
import com.babelqueue.connect.envelope.PayloadText;
import org.apache.kafka.connect.sink.SinkRecord;
import org.jspecify.annotations.Nullable;

/** A record's key, encoded as its value would be: Connect data is JSON. Stateless. */
public final class RecordKey {

  private RecordKey() {}

  /** Its text, or its bytes where they are no text; null for none. */
  public static @Nullable Object textOrBytes(SinkRecord record) {
    Object key = record.key();
    if (!RawBody.isData(key)) {
      return HeaderMapper.textOrBytes(key);
    }
    try {
      return PayloadText.of(record.keySchema(), key);
    } catch (IllegalArgumentException e) {
      // Such as NaN, which JSON lacks. Most sinks never use the key, so it refuses no record.
      return HeaderMapper.textOrBytes(key);
    }
  }

  /** Byte for byte; null stays null, and empty stays empty (KFK-2). */
  static byte @Nullable [] bytes(SinkRecord record) {
    Object key = record.key() instanceof byte[] ? record.key() : textOrBytes(record);
    return key instanceof String text ? ExactText.bytes(text) : (byte[]) key;
  }

  /** Null when the key is no JSON, or has no string, number or boolean there. */
  static @Nullable String textAt(SinkRecord record, String path) {
    byte[] json = bytes(record);
    return json == null ? null : JsonScalars.at(json, MemberPath.of(path));
  }
}
