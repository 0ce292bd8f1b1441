package com.babelqueue.connect.sink.artemis;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.artemis.ArtemisConnections;
import com.babelqueue.connect.broker.artemis.ArtemisFailures;
import com.babelqueue.connect.broker.artemis.OutboundHeaders;
import com.babelqueue.connect.broker.artemis.OutboundHeadersMXBean;
import com.babelqueue.connect.broker.metrics.MetricsRegistration;
import com.babelqueue.connect.broker.rules.Finding;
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
 * Sends to Artemis over AMQP 1.0, persistent and asynchronously: each message is confirmed by
 * itself, on the client's thread, when the broker has it.
 *
 * <p><b>Credit.</b> The broker grants credit for sends, a thousand at a time by default, and stops
 * when an address is full (policy BLOCK) or its disk is. A message without credit holds up {@link
 * #send} for at most {@code send.timeout.ms}; it and what follows to its destination are then to be
 * retried. Other destinations have credit of their own.
 *
 * <p><b>Failover.</b> An address of several nodes is tried in turn when connecting. A lost
 * connection is not mended by the client, which would repeat the one send that it has in hand ahead
 * of all those that were lost unconfirmed; it is an outage, and the engine opens the next one.
 *
 * <p>Threads as {@link Sender} says: all JMS calls are made on the task's thread, but for the last
 * close.
 */
final class ArtemisSender implements Sender {
  private static final EscapingLogger LOG = EscapingLogger.of(ArtemisSender.class);

  private static final int MOST_PATIENCE = 4;

  /** Records may name any number of destinations. */
  private static final int MOST_WARNINGS = 100;

  private final ArtemisSinkConfig config;
  private final ArtemisConnections connections;
  private final LongSupplier ticker;
  private final OutboundHeaders headers = new OutboundHeaders();

  /** How many times longer than usual the broker has to answer. */
  private int patience = 1;

  /**
   * The present connection, null while closed; the task's thread's, and at last the closing one's.
   */
  private @Nullable SendingConnection connection;

  /** Null while closed; the owner is the connection's. */
  private @Nullable MetricsRegistration registration;

  private boolean warnedOfClassic;

  /** What was logged of destinations; the task's thread's. */
  private final Set<Finding> warned = new HashSet<>();

  ArtemisSender(ArtemisSinkConfig config) {
    this(config, System::nanoTime);
  }

  /**
   * @param ticker nanoseconds that only grow
   */
  ArtemisSender(ArtemisSinkConfig config, LongSupplier ticker) {
    this.ticker = ticker;
    this.config = config;
    this.connections =
        new ArtemisConnections(config.broker(), config.connectorName() + "-" + config.taskId());
  }

  @Override
  public void open(Consumer<BrokerException> lost) throws BrokerException {
    connection = SendingConnection.open(config, connections, headers, this::warn, lost, patience);
    try {
      connection.attachFixed(true, ticker.getAsLong());
    } catch (BrokerException | RuntimeException e) {
      close();
      throw e;
    }
    if (connection.isClassic() && !warnedOfClassic) {
      warnedOfClassic = true;
      // The broker does not tell its transformer, and no message can choose another.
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
        && warned.size() < MOST_WARNINGS
        && warned.add(finding)) {
      LOG.warn("{}", finding.line());
    }
  }

  /** A message without credit holds up the task as long, which must not leave its group. */
  @Override
  public void patience(int times) {
    patience = Math.min(times, MOST_PATIENCE);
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

  /** Counts what JMS had no place for. Any thread. */
  OutboundHeadersMXBean headers() {
    return headers;
  }
}
