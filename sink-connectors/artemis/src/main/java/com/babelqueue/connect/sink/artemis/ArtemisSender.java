package com.babelqueue.connect.sink.artemis;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.artemis.ArtemisConnections;
import com.babelqueue.connect.broker.artemis.ArtemisFailures;
import com.babelqueue.connect.broker.artemis.OutboundHeaders;
import com.babelqueue.connect.broker.metrics.MetricsRegistration;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.broker.settings.TaskSettings;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.sink.OutboundMessage;
import com.babelqueue.connect.sink.Send;
import com.babelqueue.connect.sink.Sender;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends messages to Artemis over AMQP 1.0, asynchronously and by default persistently. Each message
 * is confirmed separately, on the client's thread, once the broker has it.
 *
 * <p><b>Credit.</b> The broker grants credit for sends, a thousand at a time by default, and stops
 * when an address (policy BLOCK) or its disk is full. A message without credit blocks {@link #send}
 * for at most {@code send.timeout.ms} times the {@link #patience} multiplier; that message and
 * later ones to its destination are then retried. Other destinations have separate credit. Among
 * several, a full address blocks for about a second, and only once.
 *
 * <p><b>Failover.</b> The configured nodes are tried in turn when connecting. The client's own
 * reconnection is not used, since it would resend its current message ahead of all unconfirmed
 * ones. A lost connection is an outage, and the engine reconnects.
 *
 * <p>All JMS calls run on the task thread, except the final {@code close} and parallel attaches,
 * which that thread awaits; see {@link Sender}.
 */
final class ArtemisSender implements Sender {
  private static final EscapingLogger LOG = EscapingLogger.of(ArtemisSender.class);

  private static final int MAX_TIMEOUT_FACTOR = 4;

  /** The maximum number of logged warnings, since records may name any number of destinations. */
  private static final int MAX_WARNINGS = 100;

  private final ArtemisSinkConfig config;
  private final ArtemisConnections connections;
  private final LongSupplier ticker;

  /** Counts the headers that JMS could not carry. Any thread may read it. */
  final OutboundHeaders headers = new OutboundHeaders();

  private int timeoutFactor = 1;

  /**
   * The current connection, or null while closed. Used by the task thread, and finally by the
   * closing thread.
   */
  private @Nullable SendingConnection connection;

  /** The JMX registration, or null while closed. Used by the same threads as the connection. */
  private @Nullable MetricsRegistration registration;

  private boolean warnedOfClassic;

  /** The findings about destinations that were already logged. Task thread only. */
  private final Set<Finding> warned = new HashSet<>();

  ArtemisSender(ArtemisSinkConfig config) {
    this(config, System::nanoTime);
  }

  /**
   * @param ticker a monotonic clock in nanoseconds
   */
  ArtemisSender(ArtemisSinkConfig config, LongSupplier ticker) {
    this.ticker = ticker;
    this.config = config;
    this.connections = new ArtemisConnections(config.broker(), TaskSettings.name(config));
  }

  @Override
  public void open(Consumer<BrokerException> lost) throws BrokerException {
    connection =
        SendingConnection.open(config, connections, headers, this::warn, lost, timeoutFactor);
    try {
      connection.attachFixed(true, ticker.getAsLong());
    } catch (BrokerException | RuntimeException e) {
      close();
      throw e;
    }
    if (connection.isClassic() && !warnedOfClassic) {
      warnedOfClassic = true;
      // Warn about every ActiveMQ Classic broker, since the sink can neither read nor override its
      // transport.transformer.
      LOG.warn(
          "The broker is ActiveMQ Classic, which by default gives OpenWire and STOMP consumers the"
              + " AMQP encoding of a message instead of its body. Unless all consumers use AMQP,"
              + " make sure that the URI of its AMQP transportConnector has"
              + " transport.transformer=jms");
    }
    registration =
        MetricsRegistration.of("artemis-headers", config.connectorName(), config.taskId(), headers);
  }

  @Override
  public void send(List<Send> sends) throws BrokerException, InterruptedException {
    Objects.requireNonNull(connection).send(sends, ticker.getAsLong());
  }

  private void warn(Finding finding) {
    if (finding.severity() != Finding.Severity.NOTE
        && warned.size() < MAX_WARNINGS
        && warned.add(finding)) {
      LOG.warn("{}", finding.line());
    }
  }

  /**
   * Sets the send timeout's multiplier. It is capped, since a send without credit blocks for the
   * whole timeout, and a long block could drop the task out of its consumer group.
   */
  @Override
  public void patience(int times) {
    timeoutFactor = Math.min(times, MAX_TIMEOUT_FACTOR);
  }

  @Override
  public boolean blamesMessage(BrokerException failure) {
    return ArtemisFailures.isUndecodable(failure);
  }

  @Override
  public boolean isInGroup(OutboundMessage message) {
    return config.group() != null || Sender.super.isInGroup(message);
  }

  @Override
  public void close() {
    SendingConnection current = connection;
    connection = null;
    if (current != null) {
      current.close();
    }
    if (registration != null) {
      registration.close();
      registration = null;
    }
  }
}
