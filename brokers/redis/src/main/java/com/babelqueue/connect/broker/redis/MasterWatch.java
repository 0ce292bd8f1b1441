package com.babelqueue.connect.broker.redis;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.redis.Sentinels.Master;
import com.babelqueue.connect.logging.EscapingLogger;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.Connection;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.exceptions.JedisException;

/**
 * Asks the sentinels whether the connected server is still the master. After a planned failover the
 * old master accepts writes for about ten more seconds and then discards them; only the sentinels
 * know of the failover. Without sentinels there is nothing to check: cluster nodes redirect at
 * once. Thread-safe.
 */
public final class MasterWatch implements AutoCloseable {
  private static final EscapingLogger LOG = EscapingLogger.of(MasterWatch.class);

  /**
   * How long a check stays valid. This is safe because a sentinel reports a failover at least 100
   * ms (two timer ticks) before it promotes a replica.
   */
  private static final long VALID_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final Sentinels sentinels;
  private final LongSupplier ticker;
  private final Map<HostAndPort, Connection> open = new ConcurrentHashMap<>();

  /** The watched master; null without sentinels. */
  private volatile @Nullable Master master;

  private volatile boolean closed;

  /** The ticker value at which the last successful check began; guarded by this. */
  private long checkedAt;

  MasterWatch(Sentinels sentinels, LongSupplier ticker) {
    this.sentinels = sentinels;
    this.ticker = ticker;
  }

  /** Finds the master to watch. */
  synchronized void begin() throws BrokerException {
    checkedAt = ticker.getAsLong();
    Master found = sentinels.find(open);
    requireSame(found, found);
    master = found;
  }

  /** The watched master's address; null if closed or not watching. */
  @Nullable HostAndPort address() {
    Master watched = master;
    return closed || watched == null ? null : watched.address();
  }

  /**
   * Checks that the master is unchanged; call it before relying on a response. While no sentinel
   * responds, the master counts as unchanged.
   *
   * @throws BrokerException an outage, if the response may come from a replaced master
   */
  public void verify() throws BrokerException {
    Master watched = master;
    if (watched != null) {
      verify(watched);
    }
  }

  private synchronized void verify(Master watched) throws BrokerException {
    long now = ticker.getAsLong();
    if (now - checkedAt < VALID_NANOS) {
      return;
    }
    Master reported = watched;
    try {
      reported = sentinels.poll(open);
    } catch (JedisException | BrokerException e) {
      LOG.debug(
          "No sentinel reports the master's address now; assuming that the master is unchanged", e);
    }
    if (closed) {
      close();
      throw BrokerException.outage("the connection is closed", null);
    }
    requireSame(watched, reported);
    checkedAt = now;
  }

  private static void requireSame(Master watched, Master reported) throws BrokerException {
    if (reported.epoch() >= watched.epoch()
        && (reported.failingOver() || !reported.equals(watched))) {
      throw BrokerException.outage(
          "the sentinels report a failover of master " + watched.address(), null);
    }
  }

  /** Closes the connections to the sentinels. Never throws. */
  @Override
  public void close() {
    closed = true;
    open.values().forEach(RedisConnections::closeQuietly);
    open.clear();
  }
}
