package com.babelqueue.connect.broker.redis.internal;

import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.Connection;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.JedisSocketFactory;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.PushConsumerChain;
import redis.clients.jedis.args.Rawable;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.util.RedisInputStream;
import redis.clients.jedis.util.RedisOutputStream;

/**
 * A connection that skips large values instead of loading them, since Redis cannot report a list
 * element's size in advance. A {@link SkippedValue} replaces each skipped value.
 *
 * <p>The connection also waits longer for responses to large requests. A write returns once its
 * bytes are buffered, so the request could otherwise time out in transit, still arrive, and be
 * duplicated by the retry. Large requests also use a larger write buffer until they are flushed.
 * Used by one thread at a time.
 */
public class BoundedConnection extends Connection {
  /** Values up to this many bytes, such as ids, are read regardless of the limit. */
  private static final int ALWAYS_READ = 128;

  private static final int SKIP_BUFFER = 64 * 1024;

  /** The slowest network rate, in bytes per second, that causes no timeout. */
  private static final int SLOWEST_RATE = 250_000;

  private static final int MAX_TRANSIT_SECONDS = 60;

  /**
   * The write buffer's size for large requests: the most that the JDK passes to the operating
   * system in one call.
   */
  private static final int WRITE_BUFFER = 128 * 1024;

  /** The source of the socket; null while the superclass's constructor authenticates. */
  private final @Nullable LatestSocket sockets;

  /** The write buffer for large requests, kept until the next flush; null when not in use. */
  private @Nullable RedisOutputStream large;

  /** The request bytes written since the last read. */
  private long written;

  /** The time currently added to the socket timeout for the latest requests. */
  private int transitMillis;

  /**
   * The largest value to read, in bytes; null for no limit, as during the superclass's constructor.
   */
  private @Nullable Long largest;

  public BoundedConnection(JedisSocketFactory sockets, JedisClientConfig login) {
    this(new LatestSocket(sockets), login);
  }

  private BoundedConnection(LatestSocket sockets, JedisClientConfig login) {
    super(sockets, login);
    this.sockets = sockets;
  }

  /** Skips values larger than this many bytes from now on. */
  public final void limit(long bytes) {
    largest = Math.max(ALWAYS_READ, bytes);
  }

  /** Reads a response, skipping all but its structure and short values. */
  public final @Nullable Object skimOne() {
    Long usual = largest;
    limit(0);
    try {
      return getOne();
    } finally {
      largest = usual;
    }
  }

  @Override
  public void sendCommand(CommandArguments command) {
    try {
      if (large == null && written > WRITE_BUFFER && sockets != null) {
        super.flush();
        large = new RedisOutputStream(sockets.output(), WRITE_BUFFER);
      }
      if (large == null) {
        super.sendCommand(command);
      } else {
        Protocol.sendCommand(large, command);
      }
    } catch (IOException | JedisConnectionException e) {
      throw broken(e);
    }
    for (Rawable argument : command) {
      written += argument.getRaw().length;
    }
  }

  @Override
  protected void flush() {
    RedisOutputStream pending = large;
    large = null;
    if (pending != null) {
      try {
        pending.flush();
      } catch (IOException e) {
        throw broken(e);
      }
    }
    super.flush();
  }

  private JedisConnectionException broken(Exception cause) {
    large = null;
    setBroken();
    return cause instanceof JedisConnectionException own
        ? own
        : new JedisConnectionException(cause);
  }

  private void allowForTransit() {
    int millis = 1_000 * (int) Math.min(MAX_TRANSIT_SECONDS, written / SLOWEST_RATE);
    written = 0;
    if (millis != transitMillis) {
      setSoTimeout(getSoTimeout() - transitMillis + millis);
      transitMillis = millis;
    }
  }

  @Override
  protected @Nullable Object protocolRead(RedisInputStream in, PushConsumerChain pushes) {
    if (written > 0) {
      allowForTransit();
    }
    try {
      return largest == null ? Protocol.read(in, pushes) : read(in, pushes, largest);
    } catch (JedisDataException e) {
      // Redis quotes an unknown command's arguments in its error. Remove them, since they may hold
      // a payload or a password.
      String error = String.valueOf(e.getMessage());
      int arguments = error.indexOf(", with args beginning with");
      throw arguments < 0 ? e : new JedisDataException(error.substring(0, arguments));
    }
  }

  private static @Nullable Object read(RedisInputStream in, PushConsumerChain pushes, long limit) {
    if (in.peek(Protocol.DOLLAR_BYTE)) {
      in.readByte();
      long size = in.readLongCrLf();
      return size < 0 ? null : value(in, size, limit);
    }
    if (!in.peek(Protocol.ASTERISK_BYTE)) {
      return Protocol.read(in, pushes);
    }
    in.readByte();
    int count = in.readIntCrLf();
    if (count < 0) {
      return null;
    }
    List<@Nullable Object> parts = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      try {
        parts.add(read(in, pushes, limit));
      } catch (JedisDataException e) {
        parts.add(e);
      }
    }
    return parts;
  }

  private static byte[] value(RedisInputStream in, long size, long limit) {
    boolean skips = size > limit;
    byte[] bytes = new byte[(int) (skips ? Math.min(size, SKIP_BUFFER) : size)];
    for (long done = 0; done < size; ) {
      done += in.read(bytes, skips ? 0 : (int) done, (int) Math.min(bytes.length, size - done));
    }
    // Skip the CRLF.
    in.readByte();
    in.readByte();
    return skips ? SkippedValue.of(size) : bytes;
  }

  /** Remembers the socket, which the client does not expose. */
  private static final class LatestSocket implements JedisSocketFactory {
    private final JedisSocketFactory sockets;
    private @Nullable Socket socket;

    LatestSocket(JedisSocketFactory sockets) {
      this.sockets = sockets;
    }

    @Override
    public Socket createSocket() {
      socket = sockets.createSocket();
      return socket;
    }

    OutputStream output() throws IOException {
      return Objects.requireNonNull(socket).getOutputStream();
    }
  }
}
