package com.babelqueue.connect.sink.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.broker.redis.RedisFailures;
import com.babelqueue.connect.broker.redis.UncopiedArgument;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.Connection;
import redis.clients.jedis.Protocol.Command;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisDataException;

/**
 * Adds entries to one stream with MULTI, an XADD for each, and EXEC, in one round trip. Unlike a
 * script, this does not make the server copy each body.
 *
 * <p>The server discards all entries if it refuses an XADD or the EXEC (for memory, permission,
 * role or hash slot), or if the connection ends before EXEC. An error within EXEC rolls nothing
 * back. The order is still kept, since an XADD error concerns the key and so fails every later
 * entry too. Used by the task's thread.
 */
final class StreamTransaction {
  private static final byte[] QUEUED = "QUEUED".getBytes(UTF_8);

  /**
   * The generic error codes. Unlike OOM, for example, they may mean that the server does not
   * support the transaction.
   */
  private static final Set<String> UNEXPLAINED = Set.of("ERR", "EXECABORT");

  private final String stream;
  private final List<List<byte[]>> entries;
  private final TransactionSupport support;
  private final long bytes;
  private final int largestCommand;

  /**
   * @param entries each entry's XADD arguments after the key
   */
  StreamTransaction(String stream, List<List<byte[]>> entries, TransactionSupport support) {
    this.stream = stream;
    this.entries = entries;
    this.support = support;
    long sum = 0;
    int maxArguments = 0;
    for (List<byte[]> entry : entries) {
      maxArguments = Math.max(maxArguments, entry.size());
      for (byte[] argument : entry) {
        sum += argument.length;
      }
    }
    this.bytes = sum;
    this.largestCommand = maxArguments;
  }

  long bytes() {
    return bytes;
  }

  /** Returns the largest entry's argument count. */
  int largestCommand() {
    return largestCommand;
  }

  /**
   * Writes the transaction without waiting for a reply.
   *
   * @throws JedisConnectionException if the connection is lost
   */
  void write(Connection to) {
    List<byte[]> key = List.of(stream.getBytes(UTF_8));
    try {
      to.sendCommand(Command.MULTI);
      for (List<byte[]> entry : entries) {
        CommandArguments add = UncopiedArgument.addAll(new CommandArguments(Command.XADD), key);
        to.sendCommand(UncopiedArgument.addAll(add, entry));
      }
      to.sendCommand(Command.EXEC);
    } catch (JedisConnectionException e) {
      support.lost(stream, bytes);
      throw e;
    }
  }

  /**
   * Reads all replies, even after an error, since the connection stays in use.
   *
   * @return false if the server refused the transaction itself, and added nothing
   * @throws JedisDataException if an entry was refused, which fails all entries
   * @throws JedisConnectionException if the connection is lost
   */
  boolean read(Connection from) {
    try {
      boolean begun = !(reply(from) instanceof JedisDataException);
      JedisDataException refusal = null;
      boolean queued = false;
      for (int i = 0; i < entries.size(); i++) {
        Object reply = reply(from);
        if (reply instanceof JedisDataException error) {
          refusal = refusal == null ? error : refusal;
        } else {
          queued |= reply instanceof byte[] status && Arrays.equals(status, QUEUED);
        }
      }
      Object results = reply(from);
      return begun ? executed(refusal, results) : ranSingly(refusal, queued);
    } catch (JedisConnectionException e) {
      support.lost(stream, bytes);
      throw e;
    }
  }

  private static @Nullable Object reply(Connection from) {
    try {
      return from.getOne();
    } catch (JedisDataException e) {
      // The server closes the connection after this error, so no further reply comes.
      if (RedisFailures.text(e).startsWith("ERR Protocol error")) {
        throw e;
      }
      return e;
    }
  }

  /**
   * Evaluates the replies after the server accepted MULTI; see {@link #read}.
   *
   * @param refusal the first error while the entries were queued
   * @param results the reply to EXEC
   */
  private boolean executed(@Nullable JedisDataException refusal, @Nullable Object results) {
    if (results instanceof List<?> ids) {
      for (Object id : ids) {
        if (id instanceof JedisDataException error) {
          throw error;
        }
      }
      if (ids.size() != entries.size()) {
        support.refused();
        throw new JedisConnectionException("the server ran only a part of a transaction", refusal);
      }
      support.accepted(bytes);
      return true;
    }
    if (refusal != null && !UNEXPLAINED.contains(RedisFailures.code(refusal))) {
      throw refusal;
    }
    if (refusal == null && results instanceof JedisDataException error && namesState(error)) {
      throw error;
    }
    support.refused();
    return false;
  }

  /**
   * Whether the cause of an EXEC error would also make the fallback Lua script fail. NOPERM would
   * not, since the script needs no EXEC.
   */
  private static boolean namesState(JedisDataException ofExec) {
    String code = RedisFailures.code(ofExec);
    return !UNEXPLAINED.contains(code) && !code.equals("NOPERM");
  }

  /**
   * Evaluates the replies after a refused MULTI: the user lost the MULTI permission after
   * connecting, so each XADD ran separately, in order. If one XADD was refused, all entries are
   * resent, as after a lost connection.
   */
  private boolean ranSingly(@Nullable JedisDataException refusal, boolean queued) {
    support.refused();
    if (queued) {
      throw new JedisConnectionException("the server had not ended the previous transaction");
    }
    if (refusal != null) {
      throw refusal;
    }
    return true;
  }
}
