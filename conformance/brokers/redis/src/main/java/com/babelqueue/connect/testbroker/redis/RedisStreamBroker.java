package com.babelqueue.connect.testbroker.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.harness.Administrator;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.harness.OddMessage;
import com.babelqueue.connect.harness.OrdinaryClient;
import com.babelqueue.connect.harness.TestBroker;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.Protocol.Command;
import redis.clients.jedis.exceptions.JedisDataException;

/** A Redis server whose queues are streams, all read by one group. One test thread. */
public final class RedisStreamBroker implements TestBroker {
  /** The group of connectors and tests. */
  public static final String GROUP = "readers";

  /** The connectors' own default. */
  private static final long IDLE_MILLIS = 60_000;

  private static final String TESTER = "tester";
  private static final String BODY = "body";

  private final RedisTestBroker redis;

  private RedisStreamBroker(RedisTestBroker redis) {
    this.redis = redis;
  }

  /** Starts, or finds, a server. */
  public static RedisStreamBroker start() {
    return new RedisStreamBroker(RedisTestBroker.start());
  }

  /** The streams of a server, which is closed with this. */
  public static RedisStreamBroker on(RedisTestBroker server) {
    return new RedisStreamBroker(server);
  }

  /** The server itself. */
  public RedisTestBroker redis() {
    return redis;
  }

  @Override
  public String name() {
    return redis.name();
  }

  @Override
  public String describe() {
    return redis.describe();
  }

  @Override
  public InetSocketAddress address() {
    return redis.address();
  }

  @Override
  public Map<String, String> connection(InetSocketAddress at) {
    return redis.connection(at);
  }

  @Override
  public List<Map<String, String>> logins(InetSocketAddress at) {
    return redis.logins(at);
  }

  @Override
  public Administrator administrator() {
    return new RedisAdministrator(redis, this, "Redis streams");
  }

  /** What connectors need to know of the queues. */
  public Map<String, String> settings() {
    return Map.of("redis.queue.type", "stream", "redis.stream.group", GROUP);
  }

  @Override
  public Map<String, String> source(String queues, InetSocketAddress at) {
    Map<String, String> settings = redis.source(queues, at);
    settings.remove("redis.list.push");
    settings.putAll(settings());
    return settings;
  }

  @Override
  public Map<String, String> sink(String queue, InetSocketAddress at) {
    Map<String, String> settings = redis.sink(queue, at);
    settings.remove("redis.list.push");
    settings.remove("redis.frame.enabled");
    settings.put("redis.queue.type", "stream");
    return settings;
  }

  @Override
  public void createQueue(String name) {
    redis.client().del(name, name + ".dlq");
    redis.run(Command.XGROUP, "CREATE", name, GROUP, "0", "MKSTREAM");
  }

  @Override
  public void send(String queue, List<String> bodies) {
    bodies.forEach(body -> send(queue, NativeMessage.of(body, Map.of())));
  }

  @Override
  public void send(String queue, NativeMessage message) {
    List<byte[]> fields = new ArrayList<>(List.of(BODY.getBytes(UTF_8), message.body()));
    message
        .headers()
        .forEach((name, value) -> {
          fields.add(name.getBytes(UTF_8));
          fields.add(value.toString().getBytes(UTF_8));
        });
    add(queue, "*", fields.toArray(new byte[0][]));
  }

  private void add(String queue, String id, byte[]... fields) {
    CommandArguments add = new CommandArguments(Command.XADD).add(queue).add(id);
    for (byte[] field : fields) {
      add.add(field);
    }
    redis.client().executeCommand(add);
  }

  private OddMessage odd(String id, String... fields) {
    return (queue, envelope) -> {
      byte[][] bytes = new byte[fields.length][];
      for (int i = 0; i < fields.length; i++) {
        bytes[i] = fields[i].replace("ENVELOPE", envelope).getBytes(UTF_8);
      }
      add(queue, id, bytes);
    };
  }

  @Override
  public Optional<OrdinaryClient> ordinary() {
    return Optional.of(new RedisOrdinaryClient(this));
  }

  @Override
  public Map<String, OddMessage> oddMessages() {
    Map<String, OddMessage> odd = new TreeMap<>();
    odd.put("no body", odd("*", "a", "b", "", ""));
    odd.put("two bodies", odd("*", BODY, "ENVELOPE", BODY, "another"));
    odd.put("a body behind headers", odd("*", "bq-attempts", "7e2000000000", BODY, "ENVELOPE"));
    odd.put("a header twice", odd("*", BODY, "ENVELOPE", "a", "b", "a", "c"));
    odd.put("the largest number", odd("9000000000000-18446744073709551615", BODY, "ENVELOPE"));
    odd.put("a long header", odd("*", "n".repeat(20_000), "v".repeat(20_000), BODY, "ENVELOPE"));
    byte[] noText = {(byte) 0xff, 0, '\n'};
    odd.put(
        "no text in a header",
        (queue, envelope) ->
            add(queue, "*", noText, noText, BODY.getBytes(UTF_8), envelope.getBytes(UTF_8)));
    return odd;
  }

  @Override
  public List<NativeMessage> take(String queue, int count, Duration limit) {
    List<NativeMessage> taken = new ArrayList<>();
    long end = System.nanoTime() + limit.toNanos();
    while (taken.size() < count && System.nanoTime() - end < 0) {
      List<?> left =
          ask(Command.XAUTOCLAIM, queue, GROUP, TESTER, IDLE_MILLIS, "0", "COUNT", count);
      List<?> entries = (List<?>) left.get(1);
      if (entries.isEmpty()) {
        int more = count - taken.size();
        List<?> read =
            ask(
                Command.XREADGROUP,
                "GROUP",
                GROUP,
                TESTER,
                "COUNT",
                more,
                "BLOCK",
                100,
                "STREAMS",
                queue,
                ">");
        entries = read == null ? List.of() : (List<?>) ((List<?>) read.get(0)).get(1);
      }
      for (Object entry : entries) {
        List<?> parts = (List<?>) entry;
        taken.add(message((List<?>) parts.get(1)));
        redis.run(Command.XACK, queue, GROUP, text(parts.get(0)));
      }
    }
    return taken;
  }

  private static NativeMessage message(List<?> fields) {
    Map<String, Object> headers = new HashMap<>();
    for (int i = 2; i < fields.size(); i += 2) {
      headers.put(text(fields.get(i)), text(fields.get(i + 1)));
    }
    return new NativeMessage((byte[]) fields.get(1), Map.of(), headers);
  }

  /** Fails at a message, so that it is delivered once more. */
  @Override
  public void deliverInVain(String queue) {
    List<?> read =
        ask(Command.XREADGROUP, "GROUP", GROUP, TESTER, "COUNT", 1, "STREAMS", queue, ">");
    List<?> entry = (List<?>) ((List<?>) ((List<?>) read.get(0)).get(1)).get(0);
    ask(Command.XCLAIM, queue, GROUP, TESTER, 0, text(entry.get(0)), "TIME", 0, "JUSTID");
  }

  /** What nobody got yet, and what was handed back. */
  @Override
  public long ready(String queue) {
    List<?> group = group(queue);
    return group == null
        ? redis.client().xlen(queue)
        : undelivered(queue, group)
            + ask(Command.XPENDING, queue, GROUP, "IDLE", IDLE_MILLIS, "-", "+", 100_000).size();
  }

  @Override
  public long unsettled(String queue) {
    List<?> group = group(queue);
    return group == null
        ? redis.client().xlen(queue)
        : undelivered(queue, group) + (Long) group.get(5);
  }

  private long undelivered(String queue, List<?> group) {
    return ask(Command.XRANGE, queue, "(" + text(group.get(7)), "+").size();
  }

  /** Names and values; null where there is no such group. */
  private List<?> group(String queue) {
    try {
      List<?> groups = ask(Command.XINFO, "GROUPS", queue);
      return groups.isEmpty() ? null : (List<?>) groups.getFirst();
    } catch (JedisDataException e) {
      return null;
    }
  }

  private List<?> ask(Command command, Object... arguments) {
    return (List<?>)
        redis.client().executeCommand(new CommandArguments(command).addObjects(arguments));
  }

  private static String text(Object reply) {
    return new String((byte[]) reply, UTF_8);
  }

  @Override
  public void close() {
    redis.close();
  }

  @Override
  public boolean breakQueue(String name) throws Exception {
    redis.client().set(name, "no queue");
    return true;
  }
}
