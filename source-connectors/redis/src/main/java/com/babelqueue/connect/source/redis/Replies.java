package com.babelqueue.connect.source.redis;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.exceptions.JedisDataException;

/** Reads the responses to pipelined commands. Stateless. */
final class Replies {
  private Replies() {}

  /** Reads this many responses of one connection, like {@link #read(List)}. */
  static List<@Nullable Object> read(int count, Supplier<@Nullable Object> next) {
    return read(Collections.nCopies(count, next));
  }

  /**
   * Reads all responses, even after an error, so that none is mistaken for that of a later command.
   *
   * @throws JedisDataException the first error
   */
  static List<@Nullable Object> read(List<Supplier<@Nullable Object>> readers) {
    List<@Nullable Object> replies = new ArrayList<>(readers.size());
    JedisDataException refusal = null;
    for (Supplier<@Nullable Object> reader : readers) {
      try {
        replies.add(reader.get());
      } catch (JedisDataException e) {
        refusal = refusal == null ? e : refusal;
      }
    }
    if (refusal != null) {
      throw refusal;
    }
    return replies;
  }
}
