package com.babelqueue.connect.broker.artemis;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.ProtocolCheck;
import com.babelqueue.connect.broker.WireProtocol;
import com.babelqueue.connect.broker.validation.PortCheck;
import com.babelqueue.connect.logging.EscapingLogger;
import jakarta.jms.JMSException;
import java.util.function.Consumer;
import org.apache.qpid.jms.JmsConnection;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.apache.qpid.jms.util.IdGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Opens connections to a broker under a name that its console shows, and closes them within a
 * bound. Used by one thread at a time.
 */
public final class ArtemisConnections {
  private static final EscapingLogger LOG = EscapingLogger.of(ArtemisConnections.class);

  private static final String CLASSIC_PREFIX = "queue://";

  private final ArtemisSettings settings;
  private final IdGenerator ids;
  private final ArtemisFailures failures;

  /** Whether the settings have been seen to work; owned by the calling thread. */
  private boolean proven;

  /** Whether another server was found at the address; likewise. */
  private boolean mistaken;

  /**
   * @param name what the broker shows, such as connector and task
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

  /** The failure table for these settings. */
  public ArtemisFailures failures() {
    return failures;
  }

  /**
   * Connects, logs in and starts the delivery of messages.
   *
   * @param options sets what one end alone needs of the client, after everything else
   * @param listener hears on the client's threads of a connection that is lost
   * @return a connection whose threads are daemons
   * @throws BrokerException an outage, or the setting that the broker refuses
   */
  public JmsConnection open(Consumer<JmsConnectionFactory> options, ConnectionLoss listener)
      throws BrokerException {
    PortCheck.check(ArtemisSettings.URI.key(), settings.addresses());
    if (mistaken) {
      // The client logs each failed attempt as an error.
      protocolCheck().run();
      mistaken = false;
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
      mistaken = !explained.equals(failure);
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
   * Whether the other end is ActiveMQ Classic, which speaks AMQP too and has less to offer. Only it
   * tells a prefix for the names of queues.
   */
  public static boolean isClassic(JmsConnection connection) {
    return CLASSIC_PREFIX.equals(connection.getQueuePrefix());
  }

  /**
   * Refuses what ActiveMQ Classic has no means for.
   *
   * @param setting the key that asks for it
   * @param lack what the broker does not do
   * @throws BrokerException naming the setting
   */
  public static void needArtemis(JmsConnection connection, String setting, String lack)
      throws BrokerException {
    if (isClassic(connection)) {
      throw BrokerException.misconfigured(setting, "ActiveMQ Classic " + lack, null);
    }
  }

  /**
   * Closes a connection; what it has not settled goes back to its queues. Never throws.
   *
   * @param connection null is none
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
