package com.babelqueue.connect.source.artemis;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.Causes;
import com.babelqueue.connect.broker.artemis.ArtemisConnections;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.PushReceiver;
import com.babelqueue.connect.source.Receiver;
import com.babelqueue.connect.source.SourceConfig;
import jakarta.jms.InvalidClientIDException;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Receives from Artemis over AMQP 1.0 and settles each message by itself; all JMS calls are made on
 * the engine's thread.
 *
 * <p>Handles are good in the session that delivered them, so every {@link #open} is an epoch of its
 * own. There are no locks. A settlement is not answered by the broker: it leaves in order and takes
 * effect when it arrives, and a connection lost before means a redelivery.
 *
 * <p><b>Counts.</b> Handing back is AMQP's {@code released}, which leaves the delivery count alone:
 * nothing was tried, and the message returns to its place unless its address has a {@code
 * redelivery-delay}, which the broker applies here, too. After a lost connection the broker counts
 * what was delivered on it, prefetched messages included, up to its {@code max-delivery-attempts}
 * ({@link DeliveryLimits}). Closing a consumer or the connection counts nothing.
 *
 * <p>Threads as {@link Receiver} says.
 */
final class ArtemisReceiver extends PushReceiver<ArtemisSourceConfig, String, QueueSession> {
  /** Settlements are not answered, so a batch saves only writes to the socket. */
  private static final int SETTLEMENT_BATCH = 100;

  private final ArtemisConnections connections;
  private final ReaderId id;
  private final DeliveryLimits limits = new DeliveryLimits();
  private final LongSupplier ticker;

  /**
   * @param ticker nanoseconds that only grow
   */
  ArtemisReceiver(ArtemisSourceConfig config, LongSupplier ticker) {
    super(config, ArtemisPrefetch.TERMS);
    this.id = new ReaderId(config);
    this.connections = new ArtemisConnections(config.broker(), id);
    this.ticker = ticker;
  }

  @Override
  protected QueueSession connect() throws BrokerException {
    try {
      return new QueueSession(config, connections, limits, credit, epoch(), ticker);
    } catch (BrokerException e) {
      if (Causes.find(e, InvalidClientIDException.class).isPresent()) {
        id.refused(ticker.getAsLong());
      }
      throw e;
    }
  }

  @Override
  protected void check(QueueSession opened) throws BrokerException {
    id.connected();
    opened.check(false);
    if (!opened.isClassic()) {
      limits.lookUp(config, opened.attachment());
    }
  }

  @Override
  public List<Delivery> receive(int maxMessages, long maxBytes, Duration wait)
      throws BrokerException, InterruptedException {
    return session().receive(maxMessages, maxBytes, wait);
  }

  @Override
  public void suspend() throws BrokerException {
    session().suspend();
  }

  /** The client itself gives back what nobody has taken from it. */
  @Override
  public List<Delivery> drain(Duration wait) throws BrokerException {
    session().drain();
    return List.of();
  }

  @Override
  public int settlementBatch() {
    int slots = SourceConfig.MAX_IN_FLIGHT_MESSAGES.of(config);
    return Math.min(SETTLEMENT_BATCH, Math.max(1, slots / 4));
  }

  @Override
  public List<Unsettled> accept(List<Delivery> deliveries) throws BrokerException {
    session().settle(deliveries, AmqpOutcome.ACCEPTED);
    return List.of();
  }

  @Override
  public boolean flagsRedeliveriesAfterClose() {
    return false;
  }

  /**
   * Artemis moves what is rejected to the dead-letter address at once, whatever the delivery count,
   * and drops it where there is none. It stores no reason of ours.
   */
  @Override
  public List<Unsettled> reject(List<Delivery> deliveries, String reason) throws BrokerException {
    session().settle(deliveries, AmqpOutcome.REJECTED);
    return List.of();
  }

  @Override
  public List<Unsettled> release(List<Delivery> deliveries) throws BrokerException {
    session().settle(deliveries, AmqpOutcome.RELEASED);
    return List.of();
  }
}
