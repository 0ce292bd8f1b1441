package com.babelqueue.connect.testbroker.artemis;

import com.babelqueue.connect.harness.FreePorts;
import com.babelqueue.connect.harness.HarnessException;
import com.babelqueue.connect.harness.TempDirectory;
import com.babelqueue.connect.harness.TlsEndpoint;
import com.babelqueue.connect.harness.TlsListener;
import com.babelqueue.connect.harness.TlsMaterial;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.activemq.artemis.core.config.Configuration;
import org.apache.activemq.artemis.core.config.impl.ConfigurationImpl;
import org.apache.activemq.artemis.core.security.Role;
import org.apache.activemq.artemis.core.server.JournalType;
import org.apache.activemq.artemis.core.server.embedded.EmbeddedActiveMQ;
import org.apache.activemq.artemis.spi.core.security.ActiveMQBasicSecurityManager;

/** ActiveMQ Artemis inside this JVM, with a journal that goes when it is stopped. */
final class EmbeddedArtemis {
  private static final String HOST = "127.0.0.1";
  private static final String USER = "bridge";
  private static final String PASSWORD = "bridge-secret";
  private static final String ROLE = "all";

  static {
    // Tests run with assertions, and a real broker without. With them, Artemis never confirms or
    // refuses a message to an address with a wildcard character.
    EmbeddedArtemis.class
        .getClassLoader()
        .setPackageAssertionStatus("org.apache.activemq.artemis", false);
  }

  private EmbeddedArtemis() {}

  static ArtemisServer start(TlsListener listener) {
    TempDirectory directory = TempDirectory.create("artemis");
    EmbeddedActiveMQ broker = new EmbeddedActiveMQ();
    Runnable stop = () -> stop(broker, directory);
    try {
      int port = FreePorts.next();
      Configuration configuration = configuration(directory);
      configuration.addAcceptorConfiguration("plain", acceptor(port));
      Optional<TlsEndpoint> tls = Optional.empty();
      if (listener != TlsListener.NONE) {
        int tlsPort = FreePorts.next();
        TlsMaterial material = TlsMaterial.create(directory, listener);
        configuration.addAcceptorConfiguration(
            "tls", acceptor(tlsPort) + tlsOptions(material, listener));
        tls = Optional.of(material.endpoint(tlsPort));
      }
      broker.setConfiguration(configuration).setSecurityManager(users()).start();
      return new ArtemisServer(
          HOST, port, USER, PASSWORD, "embedded", tls, stop, Optional.of(broker));
    } catch (Exception e) {
      stop.run();
      throw new HarnessException("the embedded Artemis did not start", e);
    }
  }

  private static Configuration configuration(TempDirectory directory) {
    Configuration configuration =
        new ConfigurationImpl()
            .setJMXManagementEnabled(false)
            .setJournalType(JournalType.NIO)
            // What it writes need not outlast this machine.
            .setJournalDatasync(false)
            .setMaxDiskUsage(-1);
    configuration.setBrokerInstance(directory.path().toFile());
    Role role =
        new Role(ROLE, true, true, true, true, true, true, true, true, true, true, true, true);
    return configuration.putSecurityRoles("#", Set.of(role));
  }

  private static ActiveMQBasicSecurityManager users() {
    return new ActiveMQBasicSecurityManager()
        .init(
            Map.of(
                ActiveMQBasicSecurityManager.BOOTSTRAP_USER,
                USER,
                ActiveMQBasicSecurityManager.BOOTSTRAP_PASSWORD,
                PASSWORD,
                ActiveMQBasicSecurityManager.BOOTSTRAP_ROLE,
                ROLE));
  }

  private static String acceptor(int port) {
    // Benchmarks lift the fixed socket buffers of Artemis with this.
    String options = System.getProperty("babelqueue.artemis.acceptor", "");
    return "tcp://"
        + HOST
        + ":"
        + port
        + "?protocols=AMQP,CORE"
        + (options.isEmpty() ? "" : ";" + options);
  }

  private static String tlsOptions(TlsMaterial material, TlsListener listener) {
    return ";sslEnabled=true;keyStoreType=PKCS12;keyStorePath="
        + material.keyStore()
        + ";keyStorePassword="
        + material.password()
        + ";trustStoreType=PKCS12;trustStorePath="
        + material.trustStore()
        + ";trustStorePassword="
        + material.password()
        + ";needClientAuth="
        + (listener == TlsListener.FOR_KNOWN_CLIENTS);
  }

  private static void stop(EmbeddedActiveMQ broker, TempDirectory directory) {
    try {
      broker.stop();
    } catch (Exception e) {
      throw new HarnessException("the embedded Artemis did not stop", e);
    } finally {
      directory.close();
    }
  }
}
