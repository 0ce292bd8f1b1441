package com.babelqueue.connect.cli;

import static com.babelqueue.connect.cli.Installation.LIMIT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.LeastRights;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.FreePorts;
import com.babelqueue.connect.harness.KafkaServer;
import com.babelqueue.connect.harness.LogCapture;
import com.babelqueue.connect.harness.PluginJar;
import com.babelqueue.connect.harness.TcpProxy;
import com.babelqueue.connect.harness.TempDirectory;
import com.babelqueue.connect.harness.TlsListener;
import com.babelqueue.connect.harness.TlsMaterial;
import com.babelqueue.connect.harness.TopicReader;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.Exit;
import org.apache.kafka.connect.cli.ConnectDistributed;
import org.apache.kafka.connect.runtime.Connect;
import org.apache.kafka.connect.util.FutureCallback;
import org.apache.kafka.tools.AclCommand;
import org.apache.kafka.tools.ConfigCommand;
import org.apache.kafka.tools.TopicCommand;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Protocol.Command;

/**
 * Runs every file and command of docs/secured-setup.md, with Kafka's own tools, on a Kafka that
 * allows only what the page grants.
 */
@SystemTest
class SecuredSetupIT {
  /** An envelope without trace id and data; the page's connectors deliver any other text. */
  private static final String POISON = "{\"job\":\"urn:a\",\"meta\":{\"schema_version\":1}}";

  private static final String ROTATED = "Read new credentials";

  private final List<AutoCloseable> started = new ArrayList<>();
  private Path folder;
  private Path secrets;
  private KafkaServer kafka;

  /** In front of Kafka's secured listener, so that the test can end connections. */
  private TcpProxy proxy;

  private RedisTestBroker redis;
  private Walkthrough page;

  @BeforeEach
  void start() throws Exception {
    RedisTestBroker.assumeServer();
    TempDirectory directory = closing(TempDirectory.create("secured"));
    folder = directory.path();
    TlsMaterial tls = TlsMaterial.create(directory, TlsListener.FOR_ALL);
    int port = FreePorts.next();
    proxy = closing(TcpProxy.to(new InetSocketAddress(InetAddress.getLoopbackAddress(), port)));
    kafka = closing(KafkaServer.startSecured(tls, port, proxy.address().getPort()));
    redis = closing(RedisTestBroker.startServer());
    installFiles(tls);

    String worker = "127.0.0.1:" + FreePorts.next();
    page =
        new Walkthrough(
            "docs/secured-setup.md",
            text ->
                text.replace("kafka.example.com:9093", secured())
                    .replace("connect.example.com:8443", worker)
                    .replace("redis.example.com:6379", redis.host() + ":" + redis.port())
                    .replace("connect-tls/ca.pem\",", "connect-tls/renewed.pem\",")
                    .replace("/etc/", folder + "/")
                    .replace("/opt/kafka/", folder + "/")
                    .replace("\"redis.queues\"", idempotency() + "\"redis.queues\""),
            folder,
            Map.of("BABELQUEUE_KEYSTORE_PASSWORD", tls.password()));
    installTools();
  }

  @AfterEach
  void stop() throws Exception {
    for (int i = started.size() - 1; i >= 0; i--) {
      started.get(i).close();
    }
    Exit.resetExitProcedure();
  }

  @Test
  void thePageWorksFromTopToBottom() throws Exception {
    setStorePassword("first-of-the-store");
    assertThat(page.through("apply source.json"))
        .contains("orders-from-redis: created", "orders-to-redis: created")
        .doesNotContain("unknown", "warning");
    assertFlows(1);
    deadLetterWithARenewedAuthority();

    assertThat(page.through("dlq redrive")).contains("1 dead letter waiting", "Redrove 1");
    assertThat(read("orders.sink.dlq", 2)).containsExactly(POISON, POISON);
    page.through("apply redrive.json");
    // Without access to the ledger, it would return the first dead letter again.
    assertThat(read("orders.sink.dlq", 3)).hasSize(3);
    assertThat(read("_orders.sink.dlq.redriven", 1)).isNotEmpty();

    page.through("resetpass");
    assertThat(page.isAtEnd()).isTrue();
    setStorePassword("second-of-the-store");
    assertRotates();
    assertThat(read("orders", 6))
        .containsExactly(Envelopes.of(1), POISON, POISON, POISON, Envelopes.of(2), POISON);
    assertRedriveKeepsItsEndUnlessItsGroupIsDenied();

    redis.send("orders", List.of("ordinary"));
    Await.until("it arrives", LIMIT, () -> redis.list("shipping").contains("ordinary"));
  }

  /** Earlier releases needed no ACL on the group. */
  private void assertRedriveKeepsItsEndUnlessItsGroupIsDenied() throws Exception {
    try (LogCapture log = LogCapture.of("skipped 2 newer")) {
      page.run("babelqueue-connect restart orders-redrive");
      Await.until("the redrive is over", LIMIT, () -> !log.lines().isEmpty());
    }
    page.run(
        "kafka-acls.sh $ADMIN --remove --force --allow-principal User:redrive"
            + " --operation Describe --group connect-orders-redrive");
    page.run(
        "kafka-acls.sh $ADMIN --remove --force --allow-principal User:redrive"
            + " --operation Describe --group connect- --resource-pattern-type prefixed");
    try (LogCapture log = LogCapture.of("Grant Describe on that group to the user")) {
      page.run("babelqueue-connect restart orders-redrive");
      assertThat(read("orders", 8)).hasSize(8).endsWith(POISON, POISON, POISON);
      assertThat(log.lines()).hasSize(1);
    }
  }

  /** The sink connects at its first dead letter, and the file of its trust store changes later. */
  private void deadLetterWithARenewedAuthority() throws Exception {
    Path trusted = folder.resolve("connect-tls/renewed.pem");
    TlsMaterial old = TlsMaterial.create(closing(TempDirectory.create("old")), TlsListener.FOR_ALL);
    Files.copy(old.certificatePem(), trusted, StandardCopyOption.REPLACE_EXISTING);
    try (LogCapture log = LogCapture.of("kafka.client.ssl.truststore.location: ")) {
      sendPoison();
      Await.until("the sink blames its trust store", LIMIT, () -> !log.lines().isEmpty());
    }
    Files.copy(trusted.resolveSibling("ca.pem"), trusted, StandardCopyOption.REPLACE_EXISTING);
    assertThat(read("orders.sink.dlq", 1)).hasSize(1);
  }

  /** Ends all connections, so that each old password is refused. */
  private void assertRotates() throws Exception {
    String bridge = Files.readString(secrets.resolve("kafka-bridge"));
    Await.until("Kafka has the new password", LIMIT, () -> accepts("bridge", bridge));
    List<String> lines;
    try (LogCapture log = LogCapture.of(ROTATED)) {
      proxy.dropConnections();
      redis.run(Command.CLIENT, "KILL", "USER", "orders-source");
      redis.run(Command.CLIENT, "KILL", "USER", "store");
      assertFlows(2);
      sendPoison();
      assertThat(read("orders.sink.dlq", 4)).hasSize(4);
      lines = log.lines();
    }
    assertThat(lines)
        .extracting(line -> line.replaceAll(".*" + ROTATED + "|; the next attempt uses them.*", ""))
        .containsExactly(
            " from [idempotency.redis.uri, redis.password]",
            " from [kafka.client.sasl.jaas.config]");
  }

  private void assertFlows(int number) throws Exception {
    redis.send("orders", List.of(Envelopes.of(number)));
    Await.until("it arrives", LIMIT, () -> redis.list("shipping").size() >= number);
    assertThat(redis.list("shipping")).isEqualTo(Envelopes.range(1, number + 1));
  }

  private void sendPoison() throws Exception {
    try (KafkaProducer<byte[], byte[]> producer = Installation.producer(kafka, "none")) {
      producer.send(Installation.record("orders", POISON.getBytes(UTF_8))).get();
    }
  }

  private List<String> read(String topic, int count) {
    try (TopicReader reader = kafka.reader(topic)) {
      // Shorter than a producer's delivery.timeout.ms, which a rotation must not wait for.
      return reader.read(count, LIMIT.dividedBy(2)).stream()
          .map(record -> new String(record.value(), UTF_8))
          .toList();
    }
  }

  /** What the source has beyond the page: an idempotency store, with its password in a URI. */
  private String idempotency() {
    return "\"idempotency.store\": \"redis\", \"idempotency.redis.uri\": \"redis://store:${secrets:%s:store}@%s:%d\","
        .formatted(secrets, redis.host(), redis.port());
  }

  private void setStorePassword(String password) throws IOException {
    Files.writeString(secrets.resolve("store"), password);
    List<String> rules = new ArrayList<>(List.of("SETUSER", "store", "on", "resetpass"));
    rules.add(">" + password);
    rules.addAll(LeastRights.of("Redis", "idempotency.store=redis"));
    redis.run(Command.ACL, rules.toArray(String[]::new));
  }

  /** What the page takes for granted. One self-signed certificate stands for all. */
  private void installFiles(TlsMaterial tls) throws Exception {
    Path stores = Files.createDirectory(folder.resolve("connect-tls"));
    Files.copy(tls.certificatePem(), stores.resolve("ca.pem"));
    Files.copy(tls.certificatePem(), stores.resolve("renewed.pem"));
    Files.copy(tls.keyStore(), stores.resolve("worker.p12"));
    Files.copy(tls.trustStore(), stores.resolve("clients.p12"));
    Files.copy(tls.keyStore(), folder.resolve("operator.p12"));
    secrets = Files.createDirectory(folder.resolve("connect-secrets"));
    Files.writeString(secrets.resolve("stores"), tls.password());
    for (String module :
        List.of("source-connectors/redis", "sink-connectors/redis", "sink-connectors/reinject")) {
      Path plugin = Files.createDirectories(folder.resolve("plugins/" + module.replace('/', '-')));
      Files.copy(PluginJar.of(module), plugin.resolve("plugin.jar"));
    }
    try (Admin admin = kafka.admin()) {
      ScramCredentialInfo scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096);
      admin
          .alterUserScramCredentials(
              List.of(new UserScramCredentialUpsertion("admin", scram, "of-the-admin")))
          .all()
          .get();
    }
    try (var out = Files.newBufferedWriter(folder.resolve("admin.properties"))) {
      login("admin", "of-the-admin").store(out, null);
    }
    Await.until("Kafka knows its admin", LIMIT, () -> accepts("admin", "of-the-admin"));
  }

  private void installTools() throws IOException {
    Exit.setExitProcedure((code, message) -> assertThat(code).as("a tool's exit code").isZero());
    page.tool("kafka-acls.sh", AclCommand::main);
    page.tool("kafka-configs.sh", ConfigCommand::main);
    page.tool("kafka-topics.sh", TopicCommand::main);
    page.tool("connect-distributed.sh", arguments -> startWorker(folder.resolve(arguments[1])));
    page.tool(
        "redis-cli",
        words -> redis.run(Command.valueOf(words[0]), Arrays.copyOfRange(words, 1, words.length)));
    Path cli = Files.createDirectory(folder.resolve("cli"));
    page.script(
        "babelqueue-connect",
        "exec '%s' \"$@\" --timeout=2m".formatted(new Installation(cli, Map.of()).launcher()));
  }

  private void startWorker(Path file) throws Exception {
    Map<String, String> settings = Utils.propsToStringMap(Utils.loadProps(file.toString()));
    // A worker that cannot log in again within one heartbeat gives up its tasks for five minutes.
    settings.put("heartbeat.interval.ms", "30000");
    settings.put("session.timeout.ms", "120000");
    Connect<?> worker = new ConnectDistributed().startConnect(settings);
    started.add(worker::stop);
    FutureCallback<Collection<String>> ready = new FutureCallback<>();
    worker.herder().connectors(ready);
    ready.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
  }

  private boolean accepts(String user, String password) throws InterruptedException {
    try (Admin client = Admin.create(login(user, password))) {
      return client.describeCluster().clusterId().get() != null;
    } catch (ExecutionException e) {
      return false;
    }
  }

  private Properties login(String user, String password) {
    Properties client = new Properties();
    client.put("bootstrap.servers", secured());
    client.put("security.protocol", "SASL_SSL");
    client.put("ssl.truststore.type", "PEM");
    client.put("ssl.truststore.location", folder.resolve("connect-tls/ca.pem").toString());
    client.put("sasl.mechanism", "SCRAM-SHA-512");
    client.put(
        "sasl.jaas.config",
        "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"%s\" password=\"%s\";"
            .formatted(user, password));
    return client;
  }

  private String secured() {
    return "127.0.0.1:" + proxy.address().getPort();
  }

  private <T extends AutoCloseable> T closing(T resource) {
    started.add(resource);
    return resource;
  }
}
