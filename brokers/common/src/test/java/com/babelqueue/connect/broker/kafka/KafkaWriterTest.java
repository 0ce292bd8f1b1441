package com.babelqueue.connect.broker.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.definition.ConfigSection;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.FreePorts;
import com.babelqueue.connect.harness.KafkaServer;
import com.babelqueue.connect.harness.LogCapture;
import com.babelqueue.connect.harness.TempDirectory;
import com.babelqueue.connect.harness.TlsListener;
import com.babelqueue.connect.harness.TlsMaterial;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Against a real Kafka with users, and against servers that are not Kafka. */
@SystemTest
class KafkaWriterTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  private static KafkaServer kafka;

  @BeforeAll
  static void start() {
    kafka = KafkaServer.startWithUsers();
  }

  @AfterAll
  static void stop() {
    if (kafka != null) {
      kafka.close();
    }
  }

  @Test
  void aLoginThatWasRefusedForAWhileIsForgotten() throws Exception {
    Login.name = "";
    try (KafkaWriter writer = KafkaWriter.open(settings(kafka.login("any")), "test")) {
      Await.until(
          "the login is refused",
          LIMIT,
          () -> write(writer).filter(failure -> !failure.isRetriable()).isPresent());

      Login.name = "ANONYMOUS";

      Await.until("a record is written", LIMIT, () -> write(writer).isEmpty());
      assertThat(hasProducer("test")).isTrue();
    }
    Await.until("the producer is closed", LIMIT, () -> !hasProducer("test"));
  }

  @Test
  void keepsNoProducerForAUserWithoutAcls() throws Exception {
    Login.name = "nobody";
    try (KafkaWriter writer = KafkaWriter.open(settings(kafka.login("any")), "denied")) {
      assertThat(hasProducer("denied")).isFalse();

      Await.until(
          "the write is denied",
          LIMIT,
          () -> write(writer).filter(failure -> !failure.isRetriable()).isPresent());

      Await.until("the producer is closed", LIMIT, () -> !hasProducer("denied"));
      assertThat(write(writer).orElseThrow()).hasCauseInstanceOf(AuthorizationException.class);
      assertThat(hasProducer("denied")).isFalse();
    }
  }

  @ParameterizedTest
  @CsvSource({"late, acl.dlq", "'', login.dlq"})
  void oneClientWatchesARefusalUntilItIsRepaired(String user, String topic) throws Exception {
    Login.name = user;
    kafka.createTopic(topic, 1, Map.of());
    BrokerException refusal =
        KafkaFailures.of(
            "writing",
            user.isEmpty()
                ? new SaslAuthenticationException("no")
                : new AuthorizationException("no"));
    AtomicLong nanos = new AtomicLong();
    long pause = Duration.ofSeconds(10).toNanos();
    try (Admin admin = kafka.admin();
        RefusedTopics refused =
            new RefusedTopics(settings(kafka.login("any")), topic, nanos::get)) {
      refused.add(topic, refusal);
      try (LogCapture log = LogCapture.of("client.id = " + topic + "-access")) {
        for (int i = 0; i < 5; i++) {
          nanos.addAndGet(pause);
          assertThat(refused.of(topic)).isSameAs(refusal);
        }
        assertThat(log.lines()).as("clients that have logged their settings").hasSize(1);
      }

      Login.name = "late";
      admin
          .createAcls(
              List.of(
                  new AclBinding(
                      new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
                      new AccessControlEntry(
                          "User:late", "*", AclOperation.WRITE, AclPermissionType.ALLOW))))
          .all()
          .get();

      // The clock stays short of the time after which any refusal is forgotten.
      for (int i = 0; refused.of(topic) != null; i++) {
        assertThat(i).isLessThan(15);
        Thread.sleep(100L << Math.min(i, 5));
        nanos.addAndGet(pause);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "15030300020250, kafka.client.security.protocol, expects TLS",
    "485454502f312e3120343030, kafka.bootstrap.servers, it speaks HTTP",
    "414d515000000901, kafka.bootstrap.servers, it speaks AMQP 0-9-1",
    "5353482d, kafka.bootstrap.servers, another protocol",
    "7f0000000d0a0d0a, kafka.bootstrap.servers, another protocol",
    "0000000400000001, kafka.bootstrap.servers, another protocol"
  })
  void noClientGoesToAnotherServer(String response, String setting, String cause) throws Exception {
    try (ServerSocket server = responding(HexFormat.of().parseHex(response))) {
      String address = "127.0.0.1:" + server.getLocalPort();
      KafkaSettings settings = plain(Map.of("bootstrap.servers", address));
      List<ThrowingCallable> clients =
          List.of(
              () -> KafkaAdmin.open(settings, "test"),
              () -> KafkaAdmin.forTask(settings, "test", System::nanoTime).committed("group"),
              () -> PartitionIds.open(settings, "test").of(new TopicPartition("orders", 0), 0),
              () -> {
                throw write(KafkaWriter.open(settings, "test")).orElseThrow();
              });
      for (ThrowingCallable client : clients) {
        assertThatThrownBy(client)
            .hasMessageStartingWith(setting + ": " + address)
            .hasMessageContaining(cause);
      }

      String both = address + "," + kafka.bootstrapServers();
      assertThat(KafkaClients.probed(Map.of("bootstrap.servers", both), LIMIT))
          .containsEntry("bootstrap.servers", kafka.bootstrapServers());
    }
  }

  @Test
  void keepsAnAddressWhoseResponseMayStillBeKafkas() throws Exception {
    try (ServerSocket slow = responding(new byte[] {0, 0, 1})) {
      String both = "127.0.0.1:" + slow.getLocalPort() + "," + kafka.bootstrapServers();

      assertThat(KafkaClients.probed(Map.of("bootstrap.servers", both), LIMIT))
          .containsEntry("bootstrap.servers", both);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "security.protocol | PLAINTEXT | kafka.client.security.protocol=SASL_PLAINTEXT",
        "security.protocol | SASL_SSL | a Kafka listener with TLS",
        "sasl.mechanism | GSSAPI | kafka.client.sasl.mechanism: ",
        "sasl.jaas.config | a.Module required password=hunter2 | with the semicolon",
        "sasl.jaas.config | a.Module required password=hunter2; | not on the class path",
        "request.timeout.ms | hunter2 | kafka.client.request.timeout.ms: "
      })
  void namesTheCauseOfAWrongSecuritySetting(String key, String value, String cause) {
    Map<String, String> client = new HashMap<>(kafka.login("any"));
    client.put(key, value);

    assertThatThrownBy(() -> KafkaAdmin.open(plain(client), "test"))
        .hasMessageContaining(cause)
        .hasMessageNotContaining("hunter2");
  }

  @Test
  void reachesKafkaWithTlsAndNamesWhatIsForgotten() throws Exception {
    String address = "localhost:" + FreePorts.next();
    String controller = "127.0.0.1:" + FreePorts.next();
    try (TempDirectory directory = TempDirectory.create("tls")) {
      TlsMaterial material = TlsMaterial.create(directory, TlsListener.FOR_ALL);
      Map<String, String> trusting =
          new HashMap<>(
              Map.of(
                  "security.protocol", "SSL",
                  "ssl.truststore.type", "PEM",
                  "ssl.truststore.location", material.certificatePem().toString()));
      try (KafkaServer secure =
          KafkaServer.start(
              Map.of(
                  "listeners",
                  "PLAINTEXT://" + address + ",CONTROLLER://" + controller,
                  "advertised.listeners",
                  "PLAINTEXT://" + address,
                  "controller.quorum.voters",
                  "1@" + controller,
                  "listener.security.protocol.map",
                  "PLAINTEXT:SSL,CONTROLLER:PLAINTEXT",
                  "ssl.keystore.location",
                  material.keyStore().toString(),
                  "ssl.keystore.password",
                  material.password(),
                  "ssl.truststore.type",
                  "PEM",
                  "ssl.truststore.location",
                  material.certificatePem().toString()))) {
        trusting.put("bootstrap.servers", address);
        try (KafkaWriter writer = KafkaWriter.open(plain(trusting), "tls")) {
          Await.until("a record is written", LIMIT, () -> write(writer).isEmpty());
        }
        assertThatThrownBy(() -> KafkaClients.probed(Map.of("bootstrap.servers", address), LIMIT))
            .hasMessageContainingAll("kafka.client.security.protocol", "SASL_SSL");
        assertThatThrownBy(() ->
                KafkaClients.probed(
                    Map.of("bootstrap.servers", address, "security.protocol", "SSL"), LIMIT))
            .hasMessageStartingWith("kafka.client.ssl.truststore.location");
        secure.stop();
      }
    }
  }

  private static ServerSocket responding(byte[] response) throws IOException {
    ServerSocket server = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
    new Thread(
            () -> {
              while (!server.isClosed()) {
                try (Socket client = server.accept()) {
                  client.getOutputStream().write(response);
                  client.getInputStream().readAllBytes();
                } catch (IOException e) {
                  // The client has hung up, or the test is over.
                }
              }
            })
        .start();
    return server;
  }

  private static boolean hasProducer(String clientId) {
    return Thread.getAllStackTraces().keySet().stream()
        .anyMatch(t -> t.getName().startsWith("kafka-producer-network-thread | " + clientId));
  }

  /** Empty for a record that Kafka has. */
  private static Optional<BrokerException> write(KafkaWriter writer) throws Exception {
    CompletableFuture<Optional<BrokerException>> result = new CompletableFuture<>();
    try {
      writer.write(
          new ProducerRecord<>("orders.dlq", "letter".getBytes(UTF_8)),
          failure -> result.complete(Optional.ofNullable(failure)));
    } catch (BrokerException e) {
      return Optional.of(e);
    }
    return result.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
  }

  private static KafkaSettings settings(Map<String, String> login) {
    Map<String, String> client = new HashMap<>(login);
    client.put("sasl.client.callback.handler.class", Login.class.getName());
    client.put("request.timeout.ms", "1000");
    client.put("delivery.timeout.ms", "2000");
    return plain(client);
  }

  private static KafkaSettings plain(Map<String, String> client) {
    Map<String, String> props = new HashMap<>();
    client.forEach((key, value) -> props.put(KafkaSettings.CLIENT_PREFIX + key, value));
    props.put(KafkaSettings.BOOTSTRAP_SERVERS, client.get("bootstrap.servers"));
    ConfigDef def = new ConfigDef();
    KafkaSettings.addTo(new ConfigSection(def, "Kafka"), "", "of the test");
    return new KafkaSettings(new AbstractConfig(def, props, false));
  }

  /** The name that clients log in with; made by the producer, by name. */
  public static final class Login implements AuthenticateCallbackHandler {
    private static volatile String name;

    @Override
    public void configure(
        Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> entries) {}

    @Override
    public void handle(Callback[] callbacks) {
      for (Callback callback : callbacks) {
        if (callback instanceof NameCallback wanted) {
          wanted.setName(name);
        } else if (callback instanceof PasswordCallback wanted) {
          wanted.setPassword("any".toCharArray());
        }
      }
    }

    @Override
    public void close() {}
  }
}
