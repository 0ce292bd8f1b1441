package com.babelqueue.connect.sink.redis;

import static com.babelqueue.connect.sink.redis.OpenSender.ANY_LIST;
import static com.babelqueue.connect.sink.redis.OpenSender.outcome;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.redis.RedisFailures;
import com.babelqueue.connect.contract.SendProbe;
import com.babelqueue.connect.contract.SendProbe.Kind;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.FreePorts;
import com.babelqueue.connect.harness.TcpProxy;
import com.babelqueue.connect.harness.TempDirectory;
import com.babelqueue.connect.harness.TlsListener;
import com.babelqueue.connect.harness.TlsMaterial;
import com.babelqueue.connect.testbroker.redis.RedisService;
import com.babelqueue.connect.testbroker.redis.RedisServiceProfile;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import com.babelqueue.connect.testbroker.redis.RedisTestCluster;
import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.Connection;
import redis.clients.jedis.Protocol.Command;
import redis.clients.jedis.exceptions.JedisDataException;

/** A stream gets a batch whole or not at all, in a transaction where the server allows one. */
class StreamTransactionTest {
  private static final String[] USER = {"redis.username", "bridge", "redis.password", "secret"};
  private static final int LARGE = 20_000;

  private static RedisTestBroker broker;

  @BeforeAll
  static void start() {
    broker = RedisTestBroker.start();
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  @BeforeEach
  void reset() {
    broker.run(Command.CONFIG, "SET", "maxmemory", "0");
    broker.client().del("s", "other");
    broker.run(Command.CONFIG, "RESETSTAT");
    grant(broker, "reset on >secret ~s +xlen +eval +xadd +multi +exec +client");
  }

  @Test
  void aBatchIsOneTransactionAndNoBodyIsCopied() throws Exception {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    try (OpenSender sender = open(broker.address(), "s", USER)) {
      send(sender, Kind.SENT, batch("s", 0, 1));
      long transactions = broker.calls("exec");
      SendProbe[] batch = batch("s", 1, 200);

      long before = threads.getCurrentThreadAllocatedBytes();
      sender.send(batch);

      assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(200 * LARGE / 3);
      assertThat(broker.calls("exec")).isEqualTo(transactions + 1);
      assertThat(broker.calls("eval")).isZero();
      assertHolds(broker, "s", 200);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"-multi", "-exec", "-multi -exec"})
  void aUserWithoutTransactionsKeepsTheScript(String rules) throws Exception {
    grant(broker, rules);
    try (OpenSender sender = open(broker.address(), "s", USER)) {
      send(sender, Kind.SENT, batch("s", 0, 10));
    }
    assertThat(broker.calls("eval")).isEqualTo(1);
    assertHolds(broker, "s", 10);
  }

  @ParameterizedTest
  @ValueSource(strings = {"-multi", "-exec", "-multi -exec"})
  void aPermissionThatIsWithdrawnCostsNoEntryAndRepeatsNone(String rules) throws Exception {
    withdraw(broker, rules);
  }

  private static void withdraw(RedisTestBroker server, String rules) throws Exception {
    try (OpenSender sender = open(server.address(), "s", USER)) {
      send(sender, Kind.SENT, batch("s", 0, 10));
      grant(server, rules);
      send(sender, Kind.SENT, batch("s", 10, 20));
      long scripts = server.calls("eval");
      send(sender, Kind.SENT, batch("s", 20, 30));

      assertThat(server.calls("eval")).isEqualTo(scripts + 1);
      assertHolds(server, "s", 30);
    }
  }

  @Test
  void aFullServerConfirmsNothingThatRanWithoutATransaction() throws Exception {
    try (OpenSender sender = open(broker.address(), "s", USER)) {
      grant(broker, "-multi");
      broker.run(Command.CONFIG, "SET", "maxmemory", "1");

      send(sender, Kind.RETRY, batch("s", 0, 10));
    }
  }

  @Test
  void aUserWithoutXaddIsAMistakeInTheSettings() throws Exception {
    grant(broker, "-xadd");
    try (OpenSender sender = open(broker.address(), "s", USER)) {
      assertThatThrownBy(() -> sender.send(batch("s", 0, 10)))
          .isInstanceOfSatisfying(
              BrokerException.class, e -> assertThat(e.setting()).isEqualTo("redis.username"));
    }
  }

  @Test
  void aServerThatFillsUpWithinABatchTakesNoneOfIt() throws Exception {
    fillUp(broker);
  }

  private static void fillUp(RedisTestBroker server) throws Exception {
    try (OpenSender sender = open(server.address(), "s")) {
      String used = server.client().info("memory").replaceAll("(?s).*used_memory:(\\d+).*", "$1");
      server.run(Command.CONFIG, "SET", "maxmemory", "" + (Long.parseLong(used) + 100 * LARGE));
      SendProbe[] batch = batch("s", 0, 300);
      send(sender, Kind.RETRY, batch);
      assertThat(outcome(batch[0]).reason()).startsWith("OOM");
      assertHolds(server, "s", 0);

      server.run(Command.CONFIG, "SET", "maxmemory", "0");
      send(sender, Kind.SENT, batch("s", 0, 300));
      assertHolds(server, "s", 300);
      assertThat(server.calls("eval")).isZero();
    }
  }

  /** EXEC itself is refused here, after all entries were queued. */
  @Test
  void aServerThatIsFullAtExecTakesNothing() throws Exception {
    StreamTransaction transaction =
        new StreamTransaction(
            "s",
            List.of(Stream.of("*", "body", "1").map(word -> word.getBytes(UTF_8)).toList()),
            new TransactionSupport(true));
    try (Connection connection =
        new Connection(broker.host(), broker.port()) {
          @Override
          public void sendCommand(CommandArguments command) {
            if (Command.EXEC.equals(command.getCommand())) {
              flush();
              Await.until(
                  "the entry is queued",
                  Duration.ofMinutes(1),
                  () -> broker.run(Command.CLIENT, "LIST").contains(" multi=1 "));
              broker.run(Command.CONFIG, "SET", "maxmemory", "1");
            }
            super.sendCommand(command);
          }
        }) {
      transaction.write(connection);

      assertThatThrownBy(() -> transaction.read(connection))
          .isInstanceOfSatisfying(
              JedisDataException.class, e -> assertThat(RedisFailures.code(e)).isEqualTo("OOM"));
    }
    assertHolds(broker, "s", 0);
  }

  @ParameterizedTest
  @CsvSource({"forbidden,forbidden", "list,no_stream", "exhausted,no_stream"})
  void oneStreamsRefusalLeavesTheOthersAlone(String fault, String reason) throws Exception {
    grant(broker, fault.equals("forbidden") ? "~s" : "~other");
    if (fault.equals("list")) {
      broker.client().rpush("other", "x");
    } else {
      broker.run(Command.XADD, "other", "18446744073709551615-18446744073709551615", "a", "b");
    }
    SendProbe[] refused = batch("other", 0, 10);
    try (OpenSender sender = open(broker.address(), ANY_LIST, USER)) {
      sender.send(
          Stream.of(refused, batch("s", 0, 10)).flatMap(Arrays::stream).toArray(SendProbe[]::new));
      send(sender, Kind.SENT, batch("s", 10, 20));
    }

    for (SendProbe probe : refused) {
      assertThat(outcome(probe).kind()).isEqualTo(Kind.UNROUTABLE);
      assertThat(outcome(probe).reason()).isEqualTo(reason);
    }
    assertHolds(broker, "s", 20);
  }

  /** A sharding proxy sends what is pipelined behind a transaction to that transaction's shard. */
  @Test
  void aSinkWithSeveralStreamsBeginsNoTransaction() throws Exception {
    try (OpenSender sender = open(broker.address(), ANY_LIST)) {
      long probes = broker.calls("multi");
      send(
          sender,
          Kind.SENT,
          Stream.of(batch("s", 0, 10), batch("other", 0, 10))
              .flatMap(Arrays::stream)
              .toArray(SendProbe[]::new));
      sender.reopen();
      send(sender, Kind.SENT, batch("other", 10, 20));

      assertThat(broker.calls("multi")).isEqualTo(probes);
    }
    assertHolds(broker, "s", 10);
    assertHolds(broker, "other", 20);
  }

  @Test
  void aTemplateKeepsTheTransactionUntilItNamesASecondStream() throws Exception {
    try (OpenSender sender = open(broker.address(), ANY_LIST)) {
      send(sender, Kind.SENT, batch("s", 0, 10));
      send(sender, Kind.SENT, batch("s", 10, 20));
      assertThat(broker.calls("eval")).isZero();

      send(sender, Kind.SENT, batch("other", 0, 10));
      send(sender, Kind.SENT, batch("s", 20, 30));
      assertThat(broker.calls("eval")).isEqualTo(2);
    }
    assertHolds(broker, "s", 30);
  }

  @Test
  void aReplicaIsAnOutage() throws Exception {
    try (OpenSender sender = open(broker.address(), "s")) {
      broker.run(Command.REPLICAOF, "127.0.0.1", Integer.toString(FreePorts.next()));

      assertOutage(sender, batch("s", 0, 10));
    } finally {
      broker.run(Command.REPLICAOF, "NO", "ONE");
    }
  }

  @Test
  void aConnectionThatIsCutBeforeExecAddsNothing() throws Exception {
    try (TcpProxy proxy = TcpProxy.to(broker.address());
        OpenSender sender = open(proxy.address(), "s")) {
      send(sender, Kind.SENT, batch("s", 0, 50));
      proxy.cutAfterBytes(20L * LARGE);
      assertOutage(sender, batch("s", 50, 90));
      sender.reopen();
      send(sender, Kind.SENT, batch("s", 50, 90));
    }
    assertHolds(broker, "s", 90);
    assertThat(broker.calls("eval")).isZero();
  }

  @Test
  void aProxyThatHangsUpAtMultiGetsTheScript() throws Exception {
    try (TcpProxy proxy = TcpProxy.to(broker.address())) {
      proxy.cutAt("MULTI");
      try (OpenSender sender = open(proxy.address(), "s")) {
        send(sender, Kind.SENT, batch("s", 0, 10));
      }
    }
    assertHolds(broker, "s", 10);
  }

  @SystemTest
  @ParameterizedTest
  @ValueSource(strings = {"MULTI", "EXEC"})
  void aServerWithoutTheCommandGetsTheScript(String command) throws Exception {
    RedisTestBroker.assumeServer();
    try (RedisTestBroker server =
            RedisTestBroker.startServer("rename-command " + command + " \"\"");
        OpenSender sender = open(server.address(), "s")) {
      send(sender, Kind.SENT, batch("s", 0, 10));

      assertHolds(server, "s", 10);
      assertThat(server.calls("eval")).isEqualTo(1);
    }
  }

  @SystemTest
  @Test
  void aBatchAboveTheQueryBufferLimitGetsTheScriptAfterOneOutage() throws Exception {
    RedisTestBroker.assumeServer();
    try (RedisTestBroker server = RedisTestBroker.startServer("client-query-buffer-limit 1mb");
        OpenSender sender = open(server.address(), "s")) {
      send(sender, Kind.SENT, batch("s", 0, 10));
      try {
        sender.send(batch("s", 10, 200));
      } catch (BrokerException e) {
        // Older servers do not count the transaction.
        sender.reopen();
        send(sender, Kind.SENT, batch("s", 10, 200));
      }
      long scripts = server.calls("eval");
      send(sender, Kind.SENT, batch("s", 200, 205));

      assertHolds(server, "s", 205);
      assertThat(server.calls("eval")).isEqualTo(scripts);
    }
  }

  @SystemTest
  @Test
  void everyInstalledServerTakesABatchWholeOrNotAtAll() throws Exception {
    RedisTestBroker.assumeServer();
    for (Path program : RedisTestBroker.programs()) {
      try (RedisTestBroker server = RedisTestBroker.startProgram(program)) {
        fillUp(server);
        for (String rules : List.of("-multi", "-exec")) {
          server.client().del("s");
          grant(server, "on >secret ~s +@all");
          withdraw(server, rules);
        }
      }
    }
  }

  @SystemTest
  @Test
  void aStreamIsWrittenWhileItsSlotMovesAndAfterwards() throws Exception {
    RedisTestBroker.assumeServer();
    String stream = RedisTestCluster.key(true);
    try (RedisTestCluster cluster = RedisTestCluster.start();
        OpenSender sender = open(cluster.first().address(), stream, "redis.mode", "cluster")) {
      RedisTestBroker target = cluster.second();
      send(sender, Kind.SENT, batch(stream, 0, 10));
      cluster.beginToMoveSlotOf(stream);
      send(sender, Kind.SENT, batch(stream, 10, 20));
      cluster.first().run(Command.MIGRATE, target.host(), "" + target.port(), stream, "0", "60000");
      send(sender, Kind.SENT, batch(stream, 20, 30));
      cluster.moveSlotOf(stream);
      assertOutage(sender, batch(stream, 30, 40));
      sender.reopen();
      send(sender, Kind.SENT, batch(stream, 30, 40));

      assertHolds(target, stream, 40);
      assertThat(cluster.first().calls("eval")).isZero();
      assertThat(target.calls("eval")).as("only behind ASKING").isEqualTo(1);
    }
  }

  @SystemTest
  @Test
  void everyManagedServiceTakesALargeBatchInOneTransaction() throws Exception {
    try (TempDirectory directory = TempDirectory.create("managed-redis")) {
      TlsMaterial tls = TlsMaterial.create(directory, TlsListener.FOR_KNOWN_CLIENTS);
      for (RedisService service : RedisService.values()) {
        broker.client().del("s");
        sendLargeBatch(service, tls);
      }
    }
  }

  private static void sendLargeBatch(RedisService service, TlsMaterial tls) throws Exception {
    try (RedisServiceProfile profile = new RedisServiceProfile(service, broker, tls);
        OpenSender sender =
            open(
                profile.address(),
                "s",
                profile.connection().entrySet().stream()
                    .flatMap(setting -> Stream.of(setting.getKey(), setting.getValue()))
                    .toArray(String[]::new))) {
      long transactions = broker.calls("exec");
      send(
          sender,
          Kind.SENT,
          IntStream.range(0, 1_500)
              .mapToObj(i -> OpenSender.probe("s", i))
              .toArray(SendProbe[]::new));

      assertThat(broker.calls("exec")).isEqualTo(transactions + 1);
      assertThat(broker.client().xrange("s", "-", "+"))
          .map(entry -> entry.getFields().get("body"))
          .isEqualTo(IntStream.range(0, 1_500).mapToObj(OpenSender::envelope).toList());
    }
  }

  private static void grant(RedisTestBroker server, String rules) {
    server.run(Command.ACL, ("SETUSER bridge " + rules).split(" ", -1));
  }

  private static OpenSender open(InetSocketAddress address, String stream, String... more)
      throws BrokerException {
    return OpenSender.at(
        address,
        stream,
        Stream.concat(Stream.of("redis.queue.type", "stream"), Stream.of(more))
            .toArray(String[]::new));
  }

  private static String body(int number) {
    return OpenSender.envelope(number) + " ".repeat(LARGE);
  }

  private static SendProbe[] batch(String stream, int from, int to) {
    return IntStream.range(from, to)
        .mapToObj(i -> SendProbe.of(stream, body(i).getBytes(UTF_8), List.of()))
        .toArray(SendProbe[]::new);
  }

  private static void send(OpenSender sender, Kind expected, SendProbe[] batch) throws Exception {
    sender.send(batch);
    for (SendProbe probe : batch) {
      assertThat(probe.isDone()).isTrue();
      assertThat(outcome(probe).kind()).isEqualTo(expected);
    }
  }

  private static void assertOutage(OpenSender sender, SendProbe[] batch) {
    assertThatThrownBy(() -> sender.send(batch))
        .isInstanceOfSatisfying(BrokerException.class, e -> assertThat(e.isRetriable()).isTrue());
    assertThat(batch).noneMatch(SendProbe::isDone);
  }

  private static void assertHolds(RedisTestBroker server, String stream, int count) {
    List<String> bodies =
        server.client().xrange(stream, "-", "+").stream()
            .map(entry -> entry.getFields().get("body"))
            .toList();
    assertThat(bodies.size()).isEqualTo(count);
    assertThat(IntStream.range(0, count).filter(i -> !bodies.get(i).equals(body(i)))).isEmpty();
  }
}
