package com.babelqueue.connect.commandline;

import static com.babelqueue.connect.allbrokers.BridgeCluster.LIMIT;
import static java.util.stream.Collectors.joining;

import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.LeastRights;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.redis.RedisStreamBroker;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import redis.clients.jedis.Protocol.Command;

/** The oldest Redis, in each mode that takes a list of hosts. */
final class RedisField implements FieldBroker {
  private static final String HOSTS = "redis.host.and.ports";
  private static final String MASTER = "mymaster";
  private static final String FENCING = "fencing of a source; without it the task logs a warning";
  private static final int SLOTS = 16_384;

  enum Mode {
    /** Lists, and a sink that also keeps its idempotency store there. */
    STANDALONE,
    /** Streams behind three listed sentinels, of which two run. */
    SENTINEL,
    /** Streams on a cluster whose only running node has all slots. */
    CLUSTER
  }

  private final Path program = FieldBroker.oldest("redis-server").resolve("bin/redis-server");
  private final List<RedisTestBroker> sentinels = new ArrayList<>();
  private final Mode mode;
  private final RedisTestBroker redis;
  private final TestBroker queues;

  RedisField(Mode mode) throws Exception {
    this.mode = mode;
    redis =
        mode == Mode.CLUSTER
            ? RedisTestBroker.startProgram(program, "cluster-enabled yes")
            : RedisTestBroker.startProgram(program);
    queues = mode == Mode.STANDALONE ? redis : RedisStreamBroker.on(redis);
    if (mode == Mode.CLUSTER) {
      takeAllSlots();
    } else if (mode == Mode.SENTINEL) {
      startSentinel();
      startSentinel();
    }
    if (mode != Mode.STANDALONE) {
      for (String stream : List.of(deadLetterQueue(), NAMED, MATCHED, SHIPPING)) {
        redis.run(Command.XGROUP, "CREATE", stream, RedisStreamBroker.GROUP, "0", "MKSTREAM");
      }
    }
  }

  private void takeAllSlots() {
    Stream<String> slots = IntStream.range(0, SLOTS).mapToObj(Integer::toString);
    redis.run(Command.CLUSTER, Stream.concat(Stream.of("ADDSLOTS"), slots).toArray(String[]::new));
    Await.until(
        "the cluster serves",
        LIMIT,
        () -> redis.run(Command.CLUSTER, "INFO").contains("cluster_state:ok"));
  }

  private void startSentinel() {
    sentinels.add(
        RedisTestBroker.startProgram(
            program, "sentinel monitor %s %s %s 2".formatted(MASTER, redis.host(), redis.port())));
  }

  @Override
  public TestBroker client() {
    return queues;
  }

  @Override
  public String deadLetterQueue() {
    return MATCHED + ".dlq";
  }

  @Override
  public Map<String, String> settings(Role role) throws Exception {
    List<String> rows = new ArrayList<>();
    if (role != Role.SINK) {
      rows.add(FENCING);
    }
    if (role == Role.WILDCARD_SOURCE) {
      rows.add("redis.queues=orders-*");
    }
    List<String> rights =
        new ArrayList<>(role.rights(queues.administrator().section(), rows.toArray(String[]::new)));
    if (mode == Mode.CLUSTER) {
      rights.addAll(LeastRights.of("Redis", "redis.mode=cluster"));
    }

    Map<String, String> settings = new HashMap<>(queues.administrator().login(rights));
    settings.put("redis.mode", mode.name().toLowerCase(Locale.ROOT));
    if (mode == Mode.SENTINEL) {
      settings.put("redis.sentinel.master", MASTER);
    }
    if (mode != Mode.STANDALONE) {
      settings.put("redis.queue.type", "stream");
      if (role != Role.SINK) {
        settings.put("redis.stream.group", RedisStreamBroker.GROUP);
      }
    } else if (role == Role.SINK) {
      settings.put("idempotency.store", "redis");
      redis
          .administrator()
          .login(LeastRights.of("Redis", "idempotency.store=redis"))
          .forEach((key, value) -> settings.put("idempotency." + key, value));
    }
    return settings;
  }

  @Override
  public List<Map<String, String>> hostLists() {
    String servers =
        (mode == Mode.SENTINEL ? sentinels : List.of(redis))
            .stream().map(server -> server.host() + ":" + server.port()).collect(joining(","));
    return FieldBroker.withOneDown(servers).stream()
        .map(hosts ->
            mode == Mode.STANDALONE
                ? Map.of(HOSTS, hosts, "idempotency." + HOSTS, hosts)
                : Map.of(HOSTS, hosts))
        .toList();
  }

  /** In a list only an envelope has an id, which the idempotency store needs. */
  @Override
  public String body(int number) {
    return mode == Mode.STANDALONE ? Envelopes.of(number) : FieldBroker.super.body(number);
  }

  @Override
  public String fact(String queue, int waiting) {
    if (mode == Mode.STANDALONE) {
      return waiting == 0 ? queue + " missing" : FieldBroker.super.fact(queue, waiting);
    }
    // A group has its lag only since Redis 7, and a sink's permissions lack XINFO.
    return queue.equals(SHIPPING) ? queue : queue + " exists";
  }

  /** How many ids the idempotency store has. */
  int storedIds() {
    return redis.client().keys("babelqueue:idempotency:*").size();
  }

  @Override
  public void close() {
    sentinels.forEach(RedisTestBroker::close);
    redis.close();
  }
}
