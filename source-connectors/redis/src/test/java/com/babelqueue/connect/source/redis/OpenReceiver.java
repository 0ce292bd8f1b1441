package com.babelqueue.connect.source.redis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.ClientTimeouts;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.Receiver;
import com.babelqueue.connect.testbroker.redis.RedisStreamBroker;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import java.net.InetSocketAddress;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.Arguments;

/** A receiver on the test's server, driven as the engine would. One test thread. */
final class OpenReceiver implements AutoCloseable {
  static final Duration LIMIT = Duration.ofSeconds(Long.getLong("limit.seconds", 180));

  /** How long to wait for what should not come. */
  static final Duration SHORT = Duration.ofSeconds(1);

  private final Receiver receiver;

  private OpenReceiver(RedisSourceConfig config, Clock clock) {
    receiver =
        config.readsStreams() ? new StreamReceiver(config, clock) : new ListReceiver(config, clock);
  }

  /** Connects directly to the server. */
  static OpenReceiver of(RedisTestBroker broker, String queue, String... pairs)
      throws BrokerException {
    return at(broker.address(), queue, pairs);
  }

  /** Connects to an address, such as a proxy's. */
  static OpenReceiver at(InetSocketAddress address, String queue, String... pairs)
      throws BrokerException {
    return at(Clock.systemUTC(), address, queue, pairs);
  }

  /** The same with a clock of the test's. */
  static OpenReceiver at(Clock clock, InetSocketAddress address, String queue, String... pairs)
      throws BrokerException {
    OpenReceiver opened = closed(clock, address, queue, pairs);
    opened.receiver.open();
    return opened;
  }

  /** Connects with a timeout that a test can wait for, when it stalls the connection. */
  static OpenReceiver impatient(InetSocketAddress address, String queue, String... pairs) {
    String[] all =
        Stream.concat(Stream.of("redis.socket.timeout.ms", "2000"), Stream.of(pairs))
            .toArray(String[]::new);
    OpenReceiver opened = closed(Clock.systemUTC(), address, queue, all);
    opened.awaitConnection();
    return opened;
  }

  /** Opens a new connection; as often as it times out, as the engine does. */
  void awaitConnection() {
    Await.until(
        "it is connected",
        LIMIT,
        () -> {
          reconnect();
          return true;
        });
  }

  private static OpenReceiver closed(
      Clock clock, InetSocketAddress address, String queue, String... pairs) {
    Map<String, String> props = new HashMap<>();
    props.put("redis.host.and.ports", address.getHostString() + ":" + address.getPort());
    props.put("redis.queues", queue);
    for (int i = 0; i < pairs.length; i += 2) {
      props.put(pairs[i], pairs[i + 1]);
    }
    return new OpenReceiver(config(queue, props), clock);
  }

  static RedisSourceConfig config(String name, Map<String, String> props) {
    Map<String, String> all = new HashMap<>(props);
    all.putIfAbsent("name", name);
    all.put("kafka.topic", "orders");
    return new RedisSourceConfig(ClientTimeouts.generous(all));
  }

  Receiver get() {
    return receiver;
  }

  /** Receives exactly so many, in as many calls as it takes. */
  List<Delivery> receive(int count) throws BrokerException, InterruptedException {
    List<Delivery> all = new ArrayList<>();
    long end = System.nanoTime() + LIMIT.toNanos();
    while (all.size() < count && System.nanoTime() - end < 0) {
      all.addAll(receiver.receive(count - all.size(), Long.MAX_VALUE, SHORT));
    }
    assertThat(all).hasSize(count);
    return all;
  }

  /** Loses the connection and opens another, as the engine does. */
  void reconnect() throws BrokerException {
    receiver.close();
    receiver.open();
  }

  /** Where connector {@code name}, which reads queue {@code name}, keeps what is in flight. */
  static String processing(String name) {
    return name + ":processing:" + name + "-0";
  }

  static List<String> bodies(List<Delivery> deliveries) {
    return deliveries.stream().map(delivery -> new String(delivery.body(), UTF_8)).toList();
  }

  static List<String> numbered(int from, int to) {
    return IntStream.range(from, to).mapToObj(i -> "body-" + i).toList();
  }

  /** The lists or the streams of a server, by {@code redis.queue.type}. */
  static TestBroker queues(RedisTestBroker server, String type) {
    return type.equals("stream") ? RedisStreamBroker.on(server) : server;
  }

  /** More settings behind those for lists or streams. */
  static String[] pairs(String type, String... more) {
    return Stream.concat(
            Stream.of("redis.queue.type", type, "redis.stream.group", RedisStreamBroker.GROUP),
            Stream.of(more))
        .toArray(String[]::new);
  }

  /** Every server of this machine with lists and with streams. */
  static Stream<Arguments> serversAndTypes() {
    return RedisTestBroker.programs().stream()
        .flatMap(program -> Stream.of("list", "stream").map(type -> Arguments.of(program, type)));
  }

  static List<Delivery> newestFirst(List<Delivery> deliveries) {
    return List.copyOf(deliveries).reversed();
  }

  @Override
  public void close() {
    receiver.close();
  }
}
