package com.babelqueue.connect.broker.rabbitmq;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.address.ProtocolCheck;
import com.babelqueue.connect.broker.address.WireProtocol;
import com.babelqueue.connect.broker.client.CallPool;
import com.babelqueue.connect.broker.client.LogContext;
import com.babelqueue.connect.logging.EscapingLogger;
import com.rabbitmq.client.Address;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.SocketConfigurator;
import com.rabbitmq.client.impl.DefaultExceptionHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Opens broker connections, with a name that the management interface shows.
 *
 * <p>Connections do not recover automatically: a lost connection is replaced, so that no delivery
 * is settled with a tag from a closed channel. Used by one thread at a time.
 */
public final class RabbitMqConnections {
  private static final EscapingLogger LOG = EscapingLogger.of(RabbitMqConnections.class);

  /** The timeout for closing a probe's connection. */
  private static final int PROBE_CLOSE_TIMEOUT_MS = 1_000;

  /**
   * The pool that runs consumer callbacks. The client would start a thread per core and connection.
   */
  private static final ExecutorService CONSUMERS =
      CallPool.shared(Runtime.getRuntime().availableProcessors(), "rabbitmq-consumers");

  private final RabbitMqSettings settings;
  private final String name;
  private final RabbitMqFailures failures;
  private final AtomicInteger threads = new AtomicInteger();

  /** Whether these settings have connected at least once; owned by the calling thread. */
  private boolean proven;

  /** The index of the node to try first; owned by the calling thread. */
  private int nodeOffset;

  /**
   * @param name the name that the broker shows, such as connector and task
   */
  public RabbitMqConnections(RabbitMqSettings settings, String name) {
    this.settings = settings;
    this.name = name;
    this.failures = new RabbitMqFailures(settings);
  }

  public RabbitMqFailures failures() {
    return failures;
  }

  public int nodes() {
    return settings.nodes();
  }

  /** Makes later connections start with the next node in the list, wrapping around. */
  public void preferNextNode() {
    nodeOffset = (nodeOffset + 1) % nodes();
  }

  /**
   * Connects and authenticates.
   *
   * @return a connection whose threads are daemons
   * @throws BrokerException for an outage or a refused setting
   */
  public Connection open() throws BrokerException {
    return open(socket -> {});
  }

  /**
   * Connects and authenticates.
   *
   * @param sockets gets every socket before it is used; the last is the connection's
   * @return a connection whose threads are daemons
   * @throws BrokerException for an outage or a refused setting
   */
  public Connection open(SocketConfigurator sockets) throws BrokerException {
    return open(settings.factory(), sockets);
  }

  private Connection open(ConnectionFactory factory, SocketConfigurator sockets)
      throws BrokerException {
    factory.setSocketConfigurator(factory.getSocketConfigurator().andThen(sockets));
    factory.setThreadFactory(this::thread);
    factory.setExceptionHandler(new Quiet());
    List<Address> nodes = new ArrayList<>(settings.addresses(factory));
    try {
      Collections.rotate(nodes, -nodeOffset);
      Connection connection = factory.newConnection(CONSUMERS, nodes, name);
      proven = true;
      return connection;
    } catch (IOException | TimeoutException | RuntimeException e) {
      BrokerException failure = failures.connecting(e, !proven);
      throw proven ? failure : protocolCheck(nodes, factory).explain(failure);
    }
  }

  private ProtocolCheck protocolCheck(List<Address> nodes, ConnectionFactory factory) {
    return new ProtocolCheck(
        settings.addressKey(),
        nodes.stream()
            .map(node ->
                InetSocketAddress.createUnresolved(
                    node.getHost(),
                    ConnectionFactory.portOrDefault(node.getPort(), factory.isSSL())))
            .toList(),
        settings.tls().isOn() ? WireProtocol.TLS : WireProtocol.AMQP_0_9_1);
  }

  /**
   * Runs a check on a short-lived connection, as validation does.
   *
   * @throws BrokerException if the check fails or a setting is wrong; an unreachable server counts
   *     as a wrong address setting
   */
  public void look(Look look) throws BrokerException {
    String blamedKey = RabbitMqSettings.OAUTH2.endpoint.key();
    try {
      ConnectionFactory factory = settings.factory();
      blamedKey = settings.addressKey();
      Connection connection = open(factory, socket -> {});
      try {
        look.at(connection, failures);
      } finally {
        connection.abort(PROBE_CLOSE_TIMEOUT_MS);
      }
    } catch (BrokerException e) {
      throw e.isOfPlace() ? e : e.blaming(blamedKey);
    }
  }

  private Thread thread(Runnable work) {
    return LogContext.thread(work, "rabbitmq-" + name + "-" + threads.incrementAndGet());
  }

  /**
   * Logs a lost connection only at debug level, since the next call on the connection reports the
   * failure.
   */
  private static final class Quiet extends DefaultExceptionHandler {
    @Override
    public void handleUnexpectedConnectionDriverException(
        Connection connection, Throwable exception) {
      LOG.debug("Connection {} was lost", connection.getClientProvidedName(), exception);
    }
  }

  /** A check that runs on an open connection. */
  @FunctionalInterface
  public interface Look {
    /**
     * Runs the check, which must change nothing.
     *
     * @param failures classifies the check's failures
     * @throws BrokerException naming the setting at fault, or an outage
     */
    void at(Connection connection, RabbitMqFailures failures) throws BrokerException;
  }
}
