package com.babelqueue.connect.broker.artemis;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.address.ProtocolCheck;
import com.babelqueue.connect.broker.address.WireProtocol;
import com.babelqueue.connect.broker.validation.PortCheck;
import com.babelqueue.connect.logging.EscapingLogger;
import jakarta.jms.JMSException;
import java.util.function.Consumer;
import org.apache.qpid.jms.JmsConnection;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.apache.qpid.jms.util.IdGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Opens and closes broker connections. Each connection has a name that the broker's console shows.
 * Closing a connection has a timeout. Used by one thread at a time.
 */
public final class ArtemisConnections {
  private static final EscapingLogger LOG = EscapingLogger.of(ArtemisConnections.class);

  private static final String CLASSIC_PREFIX = "queue://";

  private final ArtemisSettings settings;
  private final IdGenerator ids;
  private final ArtemisFailures failures;

  /** Whether a connection with these settings has ever succeeded; owned by the calling thread. */
  private boolean proven;

  /**
   * Whether the last attempt reached a server that speaks the wrong protocol; owned by the calling
   * thread.
   */
  private boolean wrongProtocol;

  /**
   * @param name the name that the broker shows, such as connector and task
   */
  public ArtemisConnections(ArtemisSettings settings, String name) {
    this(settings, new IdGenerator(name + "-"));
  }

  /**
   * @param ids gives each connection its container id
   */
  public ArtemisConnections(ArtemisSettings settings, IdGenerator ids) {
    this.settings = settings;
    this.ids = ids;
    this.failures = new ArtemisFailures(settings);
  }

  ArtemisSettings settings() {
    return settings;
  }

  public ArtemisFailures failures() {
    return failures;
  }

  /**
   * Connects, authenticates and starts message delivery.
   *
   * @param options applies the source's or the sink's client options, after the shared settings
   * @param listener is called on the client's threads when the connection is lost
   * @return a connection whose threads are daemons
   * @throws BrokerException for an outage or a refused setting
   */
  public JmsConnection open(Consumer<JmsConnectionFactory> options, ConnectionLoss listener)
      throws BrokerException {
    PortCheck.check(ArtemisSettings.URI.key(), settings.addresses());
    if (wrongProtocol) {
      // Check the protocol before reconnecting, since Qpid JMS logs each failed attempt as an
      // error.
      protocolCheck().run();
      wrongProtocol = false;
    }
    JmsConnection connection = null;
    boolean started = false;
    try {
      JmsConnectionFactory factory = settings.factory(ids);
      options.accept(factory);
      connection = (JmsConnection) factory.createConnection();
      connection.addConnectionListener(listener);
      connection.start();
      started = true;
      proven = true;
      return connection;
    } catch (JMSException | RuntimeException e) {
      BrokerException failure = failures.connecting(e, !proven);
      BrokerException explained = proven ? failure : protocolCheck().explain(failure);
      wrongProtocol = !explained.equals(failure);
      throw explained;
    } finally {
      if (!started) {
        close(connection);
      }
    }
  }

  private ProtocolCheck protocolCheck() {
    WireProtocol plain =
        settings.clientUri().contains("amqpws://") ? WireProtocol.HTTP : WireProtocol.AMQP_1_0;
    return new ProtocolCheck(
        ArtemisSettings.URI.key(),
        settings.addresses(),
        settings.tls().isOn() ? WireProtocol.TLS : plain);
  }

  /**
   * Whether the broker is ActiveMQ Classic, which has fewer features. Only Classic announces a
   * queue name prefix.
   */
  public static boolean isClassic(JmsConnection connection) {
    return CLASSIC_PREFIX.equals(connection.getQueuePrefix());
  }

  /**
   * Throws if the broker is ActiveMQ Classic; for features that only Artemis has.
   *
   * @param setting the key that requires the feature
   * @param lack the rest of an error message that begins "ActiveMQ Classic"
   * @throws BrokerException naming the setting
   */
  public static void needArtemis(JmsConnection connection, String setting, String lack)
      throws BrokerException {
    if (isClassic(connection)) {
      throw BrokerException.misconfigured(setting, "ActiveMQ Classic " + lack, null);
    }
  }

  /**
   * Closes a connection, which requeues its unsettled messages. Never throws.
   *
   * @param connection ignored if null
   */
  public static void close(@Nullable JmsConnection connection) {
    if (connection == null) {
      return;
    }
    try {
      connection.close();
    } catch (JMSException | RuntimeException e) {
      LOG.debug("A connection did not close cleanly", e);
    }
  }
}
