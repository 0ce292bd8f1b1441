package com.babelqueue.connect.testbroker.redis;

import com.babelqueue.connect.harness.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Protocol.Command;

/**
 * A master and its replica, watched by three sentinels or in a cluster with two more masters that
 * vote. Good for one failover. One test thread.
 */
public final class RedisFailover implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final String NAME = "mymaster";

  /** After so many ms a server counts as down; the defaults would make a test wait for nothing. */
  private static final int DOWN_AFTER = 3_000;

  private static final String SYNC_AT_ONCE = "repl-diskless-sync-delay 0";

  private final Mode mode;
  private final RedisTestBroker master;
  private final RedisTestBroker replica;

  /** The sentinels, or the other masters. */
  private final List<RedisTestBroker> voters = new ArrayList<>();

  private boolean killed;

  /** Who decides on a failover. */
  public enum Mode {
    SENTINEL,
    CLUSTER
  }

  private RedisFailover(Mode mode) {
    this.mode = mode;
    this.master = node();
    this.replica = node();
  }

  /** Starts all servers and waits until a failover can succeed. */
  public static RedisFailover start(Mode mode) {
    RedisFailover started = new RedisFailover(mode);
    try {
      if (mode == Mode.SENTINEL) {
        started.startSentinels();
      } else {
        started.formCluster();
      }
      return started;
    } catch (RuntimeException e) {
      started.close();
      throw e;
    }
  }

  private RedisTestBroker node() {
    return mode == Mode.SENTINEL
        ? RedisTestBroker.startServer(SYNC_AT_ONCE)
        : RedisTestBroker.startServer(
            SYNC_AT_ONCE, "cluster-enabled yes", "cluster-node-timeout " + DOWN_AFTER);
  }

  private void startSentinels() {
    replica.run(Command.REPLICAOF, master.host(), Integer.toString(master.port()));
    awaitReplication();
    for (int i = 0; i < 3; i++) {
      voters.add(
          RedisTestBroker.startServer(
              "sentinel monitor " + NAME + " " + master.host() + " " + master.port() + " 2",
              "sentinel down-after-milliseconds " + NAME + " " + DOWN_AFTER,
              "sentinel failover-timeout " + NAME + " 15000"));
    }
    for (RedisTestBroker sentinel : voters) {
      Await.until(
          "a sentinel knows the others and the replica",
          LIMIT,
          () -> {
            try (Jedis client = new Jedis(sentinel.host(), sentinel.port())) {
              return client.sentinelSentinels(NAME).size() == 2
                  && "ok"
                      .equals(client.sentinelReplicas(NAME).getFirst().get("master-link-status"));
            }
          });
    }
  }

  /** The others serve one slot each, so that the master has any key of a test. */
  private void formCluster() {
    master.run(Command.CLUSTER, "ADDSLOTSRANGE", "0", "16381");
    master.run(Command.CLUSTER, "SET-CONFIG-EPOCH", "1");
    for (int i = 0; i < 2; i++) {
      RedisTestBroker voter = node();
      voters.add(voter);
      voter.run(Command.CLUSTER, "ADDSLOTS", Integer.toString(16_382 + i));
      voter.run(Command.CLUSTER, "SET-CONFIG-EPOCH", Integer.toString(2 + i));
    }
    List<RedisTestBroker> all = List.of(master, replica, voters.get(0), voters.get(1));
    for (int i = 0; i < all.size(); i++) {
      for (RedisTestBroker other : all.subList(0, i)) {
        all.get(i).run(Command.CLUSTER, "MEET", other.host(), Integer.toString(other.port()));
      }
    }
    String id = master.run(Command.CLUSTER, "MYID");
    Await.until(
        "the replica knows its master",
        LIMIT,
        () -> replica.run(Command.CLUSTER, "REPLICATE", id).equals("OK"));
    awaitReplication();
    for (RedisTestBroker node : all) {
      Await.until(
          "the cluster serves and knows the replica",
          LIMIT,
          () ->
              node.run(Command.CLUSTER, "INFO").contains("cluster_state:ok")
                  && node.run(Command.CLUSTER, "NODES").contains("slave " + id));
    }
  }

  /** Waits until the replica has all that the master has now. */
  public void awaitReplication() {
    String mark = Long.toString(System.nanoTime());
    Await.until(
        "the master takes a write",
        LIMIT,
        () -> master.client().set("replicated", mark).equals("OK"));
    long written = offset(master, "master_repl_offset:");
    Await.until(
        "the replica has caught up",
        LIMIT,
        () ->
            replica.client().info("replication").contains("master_link_status:up")
                && offset(replica, "slave_repl_offset:") >= written);
  }

  private static long offset(RedisTestBroker server, String field) {
    return server
        .client()
        .info("replication")
        .lines()
        .filter(line -> line.startsWith(field))
        .mapToLong(line -> Long.parseLong(line.substring(field.length())))
        .findFirst()
        .orElse(-1);
  }

  /** The master until the failover. */
  public RedisTestBroker master() {
    return master;
  }

  /** The master after the failover. */
  public RedisTestBroker replica() {
    return replica;
  }

  /** How a connector finds the master; a cluster's only seed is the node that fails. */
  public Map<String, String> connection() {
    return mode == Mode.SENTINEL
        ? Map.of(
            "redis.mode",
            "sentinel",
            "redis.sentinel.master",
            NAME,
            "redis.host.and.ports",
            addresses(voters))
        : Map.of("redis.mode", "cluster", "redis.host.and.ports", addresses(List.of(master)));
  }

  /** Where a task that starts after the failover finds the master. */
  public String survivors() {
    return addresses(voters);
  }

  private static String addresses(List<RedisTestBroker> servers) {
    return servers.stream()
        .map(server -> server.host() + ":" + server.port())
        .collect(Collectors.joining(","));
  }

  /** The replica gets nothing more, as if it lagged: a failover loses all later writes. */
  public void cutReplication() {
    awaitReplication();
    replica.run(Command.CONFIG, "SET", "masteruser", "nobody", "masterauth", "wrong");
    master.run(Command.CLIENT, "KILL", "TYPE", "replica");
  }

  /** A planned failover; returns when the replica is promoted. The last sentinel leads it. */
  public void failOver() {
    Await.until(
        "the failover begins",
        LIMIT,
        () ->
            "OK"
                .equals(
                    mode == Mode.SENTINEL
                        ? voters.get(2).run(Command.SENTINEL, "FAILOVER", NAME)
                        : replica.run(Command.CLUSTER, "FAILOVER")));
    awaitPromotion();
  }

  /** Ends the master without a word to its replica; returns when that is promoted. */
  public void killMaster() {
    killed = true;
    master.server.kill().run();
    master.close();
    awaitPromotion();
  }

  private void awaitPromotion() {
    Await.until(
        "the replica is promoted and serves",
        LIMIT,
        () ->
            replica.client().info("replication").contains("role:master")
                && replica.client().set("promoted", "yes").equals("OK"));
  }

  @Override
  public void close() {
    voters.forEach(RedisTestBroker::close);
    replica.close();
    if (!killed) {
      master.close();
    }
  }
}
