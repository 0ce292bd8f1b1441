package com.babelqueue.connect.sink.servicebus;

import static com.babelqueue.connect.testbroker.servicebus.ServiceBusTestBroker.CONNECTION_STRING;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.Stage;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.emulator.servicebus.ServiceBusEmulator;
import com.babelqueue.connect.harness.ConnectWorkerProcess;
import com.babelqueue.connect.harness.KafkaServer;
import com.babelqueue.connect.harness.PluginJar;
import com.babelqueue.connect.harness.TempDirectory;
import com.babelqueue.connect.harness.TlsListener;
import com.babelqueue.connect.harness.TlsMaterial;
import com.babelqueue.connect.harness.TopicReader;
import com.babelqueue.connect.harness.TopicWriter;
import com.babelqueue.connect.harness.WorkerSettings;
import com.babelqueue.connect.testbroker.servicebus.ServiceBusTestBroker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The plugin jars, reaching the emulator as Azure is reached. The worker resolves only the names in
 * its own hosts file, so it finds Entra through the proxy or not at all. It inherits no environment
 * variable, and its identity endpoint is the front.
 */
@SystemTest
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ServiceBusAzureIT {
  private static final String NAMESPACE = "servicebus.namespace";
  private static final String SECRET = "servicebus.client.secret";
  private static final String CERTIFICATE = "servicebus.client.certificate.location";
  private static final String IDENTITY = "servicebus.managed.identity.client.id";
  private static final String PROXY_PASSWORD = "servicebus.proxy.password";
  private static final String BASIC_IN_TUNNELS = "-Djdk.http.auth.tunneling.disabledSchemes=";
  private static final String HOST = "shop.test";
  private static final int BATCH = 20;

  private final Deque<AutoCloseable> started = new ArrayDeque<>();
  private TempDirectory files;
  private TlsMaterial trusted;
  private TlsMaterial unknown;
  private ServiceBusEmulator emulator;
  private ServiceBusTestBroker broker;
  private TokenEndpoint tokens;
  private AzureFront front;
  private KafkaServer kafka;
  private ConnectWorkerProcess worker;

  @BeforeAll
  void start() throws Exception {
    files = keep(TempDirectory.create("azure"));
    trusted =
        TlsMaterial.create(files, TlsListener.FOR_ALL, List.of(HOST, "login.microsoftonline.com"));
    unknown =
        TlsMaterial.create(
            keep(TempDirectory.create("unknown")), TlsListener.FOR_ALL, List.of(HOST));
    emulator = ServiceBusEmulator.start();
    broker = keep(ServiceBusTestBroker.on(emulator));
    broker.createQueue("checked");
    tokens = new TokenEndpoint(trusted.certificatePem());
    front = keep(new AzureFront(emulator, trusted, tokens));
    kafka = keep(KafkaServer.start());
    startWorker(
        BASIC_IN_TUNNELS,
        Map.of(
            "AZURE_TENANT_ID",
            "tenant",
            "AZURE_CLIENT_ID",
            "pod",
            "AZURE_FEDERATED_TOKEN_FILE",
            files.write("token", TokenEndpoint.FEDERATED_TOKEN).toString()));
  }

  @AfterAll
  void stop() throws Exception {
    for (AutoCloseable one : started) {
      one.close();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"amqp", "websockets"})
  void deliversOverTls(String transport) throws Exception {
    roundTrip(transport, withKey(HOST, front, transport));
  }

  @Test
  void deliversThroughProxyWithKey() throws Exception {
    Map<String, String> login = proxied(CONNECTION_STRING, connectionString(HOST));
    login.remove(NAMESPACE);
    roundTrip("key", login);
  }

  @Test
  void deliversWithCertificate() throws Exception {
    roundTrip("certificate", application(CERTIFICATE, pem("registered", trusted)));
  }

  @Test
  void listsQueuesAndDeliversWithWorkloadIdentity() throws Exception {
    connect("workload", "work*", proxied());
    deliver("workload", 0);
    delete("workload");

    assertThat(front.requests)
        .anyMatch(head -> head.contains("Resources/queues"))
        .allSatisfy(head -> assertThat(head).doesNotContainIgnoringCase("Proxy-Authorization"));
  }

  @Test
  void takesOverRotatedSecret() throws Exception {
    files.write("secret", tokens.secret);
    connect("rotated", "rotated", application(SECRET, "${dir:" + files.path() + ":secret}"));
    deliver("rotated", 0);

    tokens.secret = "dummy-second-secret";
    files.write("secret", tokens.secret);
    emulator.dropConnections();

    deliver("rotated", BATCH);
    delete("rotated");
    assertThat(worker.log()).noneMatch(line -> line.contains("dummy-"));
  }

  @Test
  void namesRefusedServerCertificate() throws Exception {
    try (AzureFront stranger = new AzureFront(emulator, unknown, tokens)) {
      for (String transport : List.of("amqp", "websockets")) {
        assertRefused(withKey(HOST, stranger, transport), CONNECTION_STRING, "is not trusted");
        assertRefused(
            withKey("other.test", front, transport), CONNECTION_STRING, "for another host");
      }
      assertRefused(
          proxied("servicebus.proxy.url", stranger.plainUrl()), NAMESPACE, "is not trusted");
    }
  }

  @Test
  void namesRefusalOfProxy() {
    assertRefused(proxied(PROXY_PASSWORD, "dummy-wrong"), PROXY_PASSWORD, "HTTP 407");
    assertRefused(
        proxied(NAMESPACE, AzureFront.BLOCKED_HOST),
        NAMESPACE,
        "servicebus.proxy.url opened no tunnel");
  }

  @Test
  void namesRefusalOfEntra() throws Exception {
    assertRefused(application(SECRET, "dummy-wrong"), SECRET, "AADSTS7000215");
    assertRefused(application(CERTIFICATE, pem("unknown", unknown)), CERTIFICATE, "AADSTS700027");
    String pasted = Files.readString(Path.of(pem("pasted", unknown))).replace("\n", "\\n");
    String key = "servicebus.client.certificate.key";
    assertRefused(application(key, pasted), key, "AADSTS700027");
    Map<String, String> login = application(SECRET, tokens.secret);
    login.put("servicebus.client.id", "stranger");
    assertRefused(login, "servicebus.client.id", "AADSTS700016");
    login.put("servicebus.tenant.id", "Default Directory");
    assertRefused(login, "servicebus.tenant.id", "display name");
  }

  @Test
  void namesEntraWhenItIsNotReached() {
    Map<String, String> login = application(SECRET, tokens.secret);
    login.put("servicebus.authority.host", "https://other.test");
    assertRefused(login, NAMESPACE, "the certificate of Microsoft Entra was refused");
    login.put("servicebus.authority.host", "https://" + AzureFront.BLOCKED_HOST);
    assertRefused(login, NAMESPACE, "Microsoft Entra cannot be reached");
    login.keySet().removeAll(List.of("servicebus.tenant.id", "servicebus.client.id", SECRET));
    assertRefused(login, NAMESPACE, "Microsoft Entra cannot be reached");
  }

  @Test
  void namesUnknownHost() {
    assertRefused(withKey("typo.test", front, "amqp"), CONNECTION_STRING, "host name is unknown");
    assertRefused(
        proxied("servicebus.proxy.url", "http://typo.test:3128"),
        NAMESPACE,
        "unknown; check servicebus.proxy.url");
  }

  /**
   * Last, since it takes a worker without a pod's token. That one has Java's own rule for proxies.
   */
  @Test
  @Order(Integer.MAX_VALUE)
  void deliversWithManagedIdentityAndNamesWhatTheMachineLacks() throws Exception {
    worker.stop();
    startWorker(BASIC_IN_TUNNELS + "Basic", Map.of());

    roundTrip("managed", proxied(IDENTITY, TokenEndpoint.ASSIGNED_IDENTITY));
    assertRefused(proxied(IDENTITY, "stranger"), IDENTITY, "not assigned to this machine");
    assertRefused(proxied(), NAMESPACE, "not assigned to this machine");
    assertRefused(application(SECRET, tokens.secret), PROXY_PASSWORD, BASIC_IN_TUNNELS);
  }

  private <T extends AutoCloseable> T keep(T one) {
    started.push(one);
    return one;
  }

  private void startWorker(String option, Map<String, String> variables) {
    Map<String, String> environment = new HashMap<>(variables);
    environment.put("AZURE_POD_IDENTITY_AUTHORITY_HOST", front.plainUrl());
    // Leaves a developer's own logins, such as the Azure CLI's, out of the chain.
    environment.put("AZURE_TOKEN_CREDENTIALS", "prod");
    worker =
        keep(
            ConnectWorkerProcess.startIn(
                environment,
                WorkerSettings.of(kafka)
                    .withLongSession()
                    .withPlugin(
                        PluginJar.underTest(), PluginJar.of("source-connectors/servicebus")),
                "320m",
                option,
                "-Djdk.net.hosts.file="
                    + files.write("hosts", "127.0.0.1 localhost other.test " + HOST + "\n"),
                "-Djavax.net.ssl.trustStore=" + trusted.trustStore(),
                "-Djavax.net.ssl.trustStorePassword=" + trusted.password()));
  }

  private String pem(String name, TlsMaterial material) throws IOException {
    return files
        .write(
            name,
            Files.readString(material.privateKeyPem())
                + Files.readString(material.certificatePem()))
        .toString();
  }

  private static String connectionString(String address) {
    return "Endpoint=sb://%s/;SharedAccessKeyName=%s;SharedAccessKey=dummy-key"
        .formatted(address, ServiceBusEmulator.KEY_NAME);
  }

  private static Map<String, String> withKey(String host, AzureFront at, String transport) {
    String address = host + ":" + at.tlsPort();
    return Map.of(
        CONNECTION_STRING,
        connectionString(address),
        "servicebus.transport",
        transport,
        "servicebus.management.url",
        "https://" + address);
  }

  private Map<String, String> application(String key, String proof) {
    return proxied("servicebus.tenant.id", "tenant", "servicebus.client.id", "bridge", key, proof);
  }

  /** A namespace has fixed ports, so only the proxy can lead it to the front. */
  private Map<String, String> proxied(String... pairs) {
    Map<String, String> login = new HashMap<>();
    login.put(NAMESPACE, HOST);
    login.put("servicebus.transport", "websockets");
    login.put("servicebus.proxy.url", front.plainUrl());
    login.put("servicebus.proxy.username", AzureFront.PROXY_USER);
    login.put(PROXY_PASSWORD, AzureFront.PROXY_PASSWORD);
    for (int i = 0; i < pairs.length; i += 2) {
      login.put(pairs[i], pairs[i + 1]);
    }
    return login;
  }

  /** A sink into the queue, and a source that reads it. */
  private List<Map<String, String>> connectors(
      String queue, String read, Map<String, String> login) {
    Map<String, String> sink = Stage.envelopeSettings(broker.sink(queue, broker.address()));
    sink.putAll(Map.of("name", queue, "topics", queue));
    Map<String, String> source = Stage.envelopeSettings(broker.source(read, broker.address()));
    source.putAll(
        Map.of(
            "name", queue + "-back", "kafka.topic", queue + "-back", "queues.refresh.ms", "1000"));
    for (Map<String, String> settings : List.of(sink, source)) {
      settings.remove(CONNECTION_STRING);
      settings.putAll(login);
      settings.put("validate.connection", "true");
      settings.put("validate.connection.timeout.ms", "60000");
      settings.put("servicebus.operation.timeout.ms", "50000");
    }
    return List.of(sink, source);
  }

  private void assertRefused(Map<String, String> login, String key, String cause) {
    for (Map<String, String> settings : connectors("checked", "checked", login)) {
      assertThat(worker.rest().validate(settings.get("connector.class"), settings))
          .singleElement()
          .satisfies(refused -> {
            assertThat(refused.errors().toString()).contains(cause).doesNotContain("dummy-");
            assertThat(refused.key()).isEqualTo(key);
          });
    }
  }

  private void roundTrip(String queue, Map<String, String> login) throws Exception {
    connect(queue, queue, login);
    deliver(queue, 0);
    delete(queue);
  }

  private void connect(String queue, String read, Map<String, String> login) {
    broker.createQueue(queue);
    for (Map<String, String> settings : connectors(queue, read, login)) {
      kafka.createTopic(settings.get("name"), 1, Map.of());
      // A cold worker on a busy machine may need longer than validation can wait.
      settings.put("validate.connection", "false");
      worker.rest().put(settings.get("name"), settings);
    }
  }

  private void deliver(String queue, int from) {
    try (TopicWriter writer = kafka.writer();
        TopicReader reader = kafka.reader(queue + "-back")) {
      Envelopes.range(from, from + BATCH)
          .forEach(body -> writer.write(queue, null, body.getBytes(UTF_8), List.of()));
      List<Integer> sent = IntStream.range(0, from + BATCH).boxed().toList();
      assertThat(
              reader.readUntil(
                  all -> all.stream().map(Envelopes::number).toList().containsAll(sent),
                  Stage.LIMIT))
          .map(Envelopes::number)
          .as(worker::output)
          .hasSameElementsAs(sent);
    }
  }

  private void delete(String queue) {
    worker.rest().delete(queue);
    worker.rest().delete(queue + "-back");
  }
}
