package com.babelqueue.connect.source.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.broker.redis.RedisFailures;
import com.babelqueue.connect.broker.redis.StreamEntry;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.Connection;
import redis.clients.jedis.exceptions.JedisDataException;

/**
 * Detects that a stream matched by a wildcard was deleted and recreated, so that its entry ids may
 * repeat. Redis gives streams no identity. Used by one thread at a time.
 */
final class StreamOrigin {
  /** Separates a consumer name from a stream's tag. */
  static final String TAG = "@";

  /**
   * The lowest id that is assumed to be a server timestamp. Lower ids come from producers, and may
   * repeat in a recreated stream.
   */
  private static final long FIRST_TIME = 1_000_000_000_000L;

  private final StreamCommands commands;

  /** An entry that identifies the stream; null while none is known. */
  private @Nullable Sample sample;

  /**
   * A random suffix that distinguishes this stream from a recreated one; empty if none was
   * assigned.
   */
  private String tag = "";

  StreamOrigin(StreamCommands commands) {
    this.commands = commands;
  }

  /** Whether the server says that the key is missing, has another type, or lacks the group. */
  static boolean isGone(JedisDataException refusal) {
    String error = RedisFailures.text(refusal);
    return error.startsWith("NOGROUP")
        || error.startsWith("WRONGTYPE")
        || error.startsWith("UNBLOCKED the stream key")
        || error.startsWith("ERR no such key")
        || error.contains("requires the key to exist");
  }

  /** Remembers an entry by which to recognize the stream. */
  void note(StreamEntry entry) {
    long time = Long.parseUnsignedLong(entry.id().substring(0, entry.id().indexOf('-')));
    sample = time < FIRST_TIME || entry.isSkipped() ? null : Sample.of(entry);
  }

  /** Remembers the stream's first entry, unless an identifying entry is already known. */
  void noteFirst(Connection connection) {
    if (sample == null) {
      entries(connection, commands.next("0-0")).forEach(this::note);
    }
  }

  /**
   * Whether the key still holds the same stream. Returns false if in doubt, since treating a stream
   * as new loses no entry.
   */
  boolean isSame(Connection connection) {
    Sample known = sample;
    return known != null
        && entries(connection, commands.entry(known.id())).stream()
            .anyMatch(entry -> Sample.of(entry).equals(known));
  }

  private static List<StreamEntry> entries(Connection connection, CommandArguments range) {
    return ((List<?>) connection.executeCommand(range)).stream().map(StreamEntry::of).toList();
  }

  /** Forgets the stream, so that the key's next content counts as a new stream. */
  void end() {
    sample = null;
    tag = "";
  }

  /**
   * Reads the stream's tag, or assigns one. The tag is stored for later tasks as the name suffix of
   * a consumer that never reads; the server deletes that consumer with the stream.
   */
  void findTag(Connection connection) {
    String own = commands.consumer();
    List<String> names = consumers(connection);
    if (names == null) {
      return;
    }
    Optional<String> stored = names.stream().filter(name -> name.startsWith(own + TAG)).findAny();
    if (stored.isPresent()) {
      tag = stored.get().substring(own.length());
    } else if (!names.contains(own)) {
      // The group has delivered nothing to this connector, so no stored offset refers to the
      // stream's entries.
      tag =
          tag.isEmpty() ? TAG + Long.toHexString(UUID.randomUUID().getLeastSignificantBits()) : tag;
      connection.executeCommand(commands.addConsumer(own + tag));
    }
  }

  /**
   * Lists the group's consumers; null if the user lacks the permission, or the server lacks the
   * command.
   */
  private @Nullable List<String> consumers(Connection connection) {
    try {
      return ((List<?>) connection.executeCommand(commands.consumers()))
          .stream()
              .map(consumer -> new String((byte[]) ((List<?>) consumer).get(1), UTF_8))
              .toList();
    } catch (JedisDataException e) {
      String error = RedisFailures.text(e);
      if (error.startsWith("NOPERM") || error.startsWith("ERR unknown")) {
        return null;
      }
      throw e;
    }
  }

  /** Returns the suffix that makes entry ids unique for exactly-once deduplication. */
  String tag() {
    return tag;
  }

  private record Sample(String id, long checksum) {
    static Sample of(StreamEntry entry) {
      CRC32C checksum = new CRC32C();
      entry.fields().forEach(checksum::update);
      return new Sample(entry.id(), checksum.getValue());
    }
  }
}
