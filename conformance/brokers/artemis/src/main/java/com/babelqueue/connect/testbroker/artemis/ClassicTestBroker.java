package com.babelqueue.connect.testbroker.artemis;

import com.babelqueue.connect.harness.Administrator;
import com.babelqueue.connect.harness.BrokerChoice;
import com.babelqueue.connect.harness.FreePorts;
import com.babelqueue.connect.harness.HarnessException;
import com.babelqueue.connect.harness.OddMessage;
import com.babelqueue.connect.harness.TempDirectory;
import com.babelqueue.connect.harness.TlsMaterial;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import java.net.InetSocketAddress;
import java.security.KeyStore;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.KeyManagerFactory;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.ActiveMQConnectionMetaData;
import org.apache.activemq.broker.BrokerPlugin;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.DefaultSslContext;
import org.apache.activemq.broker.region.DestinationStatistics;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.security.AuthenticationUser;
import org.apache.activemq.security.SimpleAuthenticationPlugin;

/**
 * ActiveMQ Classic, the older broker of that name, inside this JVM: its own defaults, but for a
 * user who has to log in and the scheduler, without which it keeps no delay. One test thread.
 */
public final class ClassicTestBroker extends AmqpTestBroker {
  /** Where the broker puts what is rejected, and what was delivered too often. */
  public static final String DEAD_LETTER_QUEUE = "ActiveMQ.DLQ";

  private static final String HOST = "127.0.0.1";
  private static final String USER = "bridge";
  private static final String PASSWORD = "bridge-secret";

  private final BrokerService broker;

  private ClassicTestBroker(BrokerService broker, ArtemisServer server) throws JMSException {
    super(server);
    this.broker = broker;
    BrokerChoice.announce(name(), describe());
  }

  /** Starts one. */
  public static ClassicTestBroker start() {
    return start("");
  }

  /**
   * Starts one with options for its AMQP connector.
   *
   * @param options the query of that connector's URI with its question mark, or nothing
   */
  public static ClassicTestBroker start(String options) {
    BrokerChoice.assumeBrokers();
    TempDirectory directory = TempDirectory.create("activemq");
    BrokerService broker = new BrokerService();
    Runnable stop = () -> stop(broker, directory);
    try {
      int port = FreePorts.next();
      broker.setDataDirectoryFile(directory.path().toFile());
      broker.setUseJmx(false);
      broker.setSchedulerSupport(true);
      AuthenticationUser user = new AuthenticationUser(USER, PASSWORD, "all");
      broker.setPlugins(new BrokerPlugin[] {new SimpleAuthenticationPlugin(List.of(user))});
      broker.addConnector("amqp://" + HOST + ":" + port + options);
      broker.addConnector("tcp://" + HOST + ":" + FreePorts.next());
      broker.start();
      return new ClassicTestBroker(
          broker,
          new ArtemisServer(HOST, port, USER, PASSWORD, "embedded", Optional.empty(), stop));
    } catch (Exception e) {
      stop.run();
      throw new HarnessException("the embedded ActiveMQ did not start", e);
    }
  }

  private static void stop(BrokerService broker, TempDirectory directory) {
    try {
      broker.stop();
    } catch (Exception e) {
      throw new HarnessException("the embedded ActiveMQ did not stop", e);
    } finally {
      directory.close();
    }
  }

  /** Opens an AMQP port with TLS, whose connector has the options of this query, and returns it. */
  int listenWithTls(TlsMaterial tls, String query) throws Exception {
    char[] password = tls.password().toCharArray();
    KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
    keys.init(KeyStore.getInstance(tls.keyStore().toFile(), password), password);
    broker.setSslContext(new DefaultSslContext(keys.getKeyManagers(), null, null));
    int port = FreePorts.next();
    broker.startTransportConnector(
        broker.addConnector("amqp+ssl://" + HOST + ":" + port + "?" + query));
    return port;
  }

  /** A started connection of the broker's own client, which speaks OpenWire. */
  public Connection connectWithOpenWire() throws Exception {
    Connection openWire =
        new ActiveMQConnectionFactory(broker.getTransportConnectorByScheme("tcp").getUri())
            .createConnection(USER, PASSWORD);
    openWire.start();
    return openWire;
  }

  @Override
  public String describe() {
    String version = ActiveMQConnectionMetaData.PROVIDER_VERSION;
    return "ActiveMQ Classic " + version + " (" + server.kind() + ")";
  }

  @Override
  public List<Map<String, String>> logins(InetSocketAddress at) {
    throw new UnsupportedOperationException("secrets are tried with Artemis");
  }

  @Override
  public Administrator administrator() {
    throw new UnsupportedOperationException("rights are tried with Artemis");
  }

  /** The broker never gives out what has no body at all. */
  @Override
  public Map<String, OddMessage> oddMessages() {
    Map<String, OddMessage> messages = super.oddMessages();
    messages.remove("a message with no body");
    return messages;
  }

  @Override
  public void createQueue(String name) throws Exception {
    queue(name).purge();
  }

  /** The same with the destination policy {@code strictOrderDispatch}. */
  public void createOrderedQueue(String name) throws Exception {
    createQueue(name);
    queue(name).setStrictOrderDispatch(true);
  }

  @Override
  public long ready(String queue) throws Exception {
    DestinationStatistics counts = queue(queue).getDestinationStatistics();
    return counts.getMessages().getCount() - counts.getInflight().getCount();
  }

  @Override
  public long unsettled(String queue) throws Exception {
    return queue(queue).getDestinationStatistics().getMessages().getCount();
  }

  /** Made by use, as every queue here is. */
  private Queue queue(String name) throws Exception {
    return (Queue) broker.getDestination(new ActiveMQQueue(name));
  }
}
