package com.babelqueue.connect.broker.redis;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.idempotency.IdempotencyKeys;
import com.babelqueue.connect.broker.idempotency.IdempotencyStore;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * An idempotency store in Redis, shared by all processes with the same server and namespace. Each
 * id is an expiring key, {@code babelqueue:idempotency:<namespace>:<id>}. Used only by its
 * deduplicator's thread.
 */
final class RedisStore implements IdempotencyStore {
  private static final String ROOT = "babelqueue:idempotency:";

  private final RedisExpiringKeys keys;
  private final String prefix;
  private final Duration life;

  /**
   * @param keys closed with this store
   * @param life how long an id is remembered, at least 1 ms
   */
  RedisStore(RedisExpiringKeys keys, String namespace, Duration life) {
    this.keys = keys;
    this.prefix = ROOT + escaped(namespace) + ":";
    this.life = life;
  }

  /** Escapes the separator and braces. Braces would put all keys on one cluster node. */
  private static String escaped(String namespace) {
    return namespace
        .replace("%", "%25")
        .replace(":", "%3A")
        .replace("{", "%7B")
        .replace("}", "%7D");
  }

  @Override
  public Set<String> seen(Collection<String> ids) throws BrokerException {

    Set<String> present = keys.present(ids.stream().flatMap(id -> forms(id).stream()).toList());
    return ids.stream()
        .filter(id -> forms(id).stream().anyMatch(present::contains))
        .collect(Collectors.toSet());
  }

  /** Returns an id's Redis key, and the former keys under which it may be stored. */
  private List<String> forms(String id) {
    return IdempotencyKeys.withFormer(id).stream().map(this::key).toList();
  }

  @Override
  public void remember(Collection<String> ids) throws BrokerException {
    keys.put(ids.stream().map(this::key).toList(), life);
  }

  @Override
  public void forget(String id) throws BrokerException {
    for (String key : forms(id)) {
      keys.remove(key);
    }
  }

  @Override
  public void warnOfEviction() throws BrokerException {
    keys.warnOfEviction(prefix);
  }

  private String key(String id) {
    return prefix + id;
  }

  @Override
  public void close() {
    keys.close();
  }
}
