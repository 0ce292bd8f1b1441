package com.babelqueue.connect.sink.servicebus;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.servicebus.EntityPath;
import com.babelqueue.connect.broker.servicebus.ServiceBusClients;
import com.babelqueue.connect.sink.Send;
import com.babelqueue.connect.sink.Sender;
import com.babelqueue.connect.sink.SinkConfig;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends to Service Bus in batches as large as the link allows. A batch is taken or refused as a
 * whole; one that is refused for what a message holds is sent again one by one.
 *
 * <p><b>Order.</b> Kept inside a session, inside a partition key where there is no session, and
 * among the records of a Kafka partition where there is neither: of each of these one batch is in
 * flight at a time, and what follows a refused message waits until it has been sent again. Batches
 * hold messages of one session or partition key only, as partitioned entities demand.
 *
 * <p><b>Retries.</b> A throttled batch is sent again on the same connection. After any other
 * failure that lies in no message the connection counts as lost. A message whose outcome got lost
 * is sent again; entities with duplicate detection swallow the second by its message id.
 *
 * <p>Called by the task's thread; outcomes are reported on the session's own.
 */
final class ServiceBusSender implements Sender {
  /** Together they stay within the 32 bits of ms in which AMQP links carry a timeout. */
  private static final Duration LONGEST_TIMEOUT = Duration.ofHours(1);

  private static final int MAX_TIMEOUT_FACTOR = 64;

  private final ServiceBusSinkConfig config;
  private final OutgoingFactory factory;

  /** Null while closed; the task's thread's, and at last the closing one's. */
  private @Nullable SendSession session;

  /** The factor on the send timeout. */
  private int timeoutFactor = 1;

  /**
   * @param clock says when delays begin
   */
  ServiceBusSender(ServiceBusSinkConfig config, Clock clock) {
    this.config = config;
    this.factory = new OutgoingFactory(config, clock);
  }

  @Override
  public void open(Consumer<BrokerException> lost) throws BrokerException {
    try {
      openAndLook(lost);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw BrokerException.outage("interrupted while connecting to Service Bus", e);
    }
  }

  /** The same, for a thread that may be interrupted. */
  void openAndLook(Consumer<BrokerException> lost) throws BrokerException, InterruptedException {
    config.settings().tryAddress();
    Duration timeout = SinkConfig.SEND_TIMEOUT.of(config);
    timeout =
        (timeout.compareTo(LONGEST_TIMEOUT) > 0 ? LONGEST_TIMEOUT : timeout)
            .multipliedBy(timeoutFactor);
    session =
        new SendSession(config, ServiceBusClients.forSending(config.settings(), timeout), lost);
    Optional<EntityPath> fixed = config.fixedEntity();
    if (fixed.isPresent()) {
      session.check(fixed.get());
    }
  }

  @Override
  public void send(List<Send> sends) throws BrokerException {
    List<Outgoing> messages = new ArrayList<>(sends.size());
    for (Send send : sends) {
      Outgoing outgoing = factory.outgoing(send);
      if (outgoing != null) {
        messages.add(outgoing);
      }
    }
    Objects.requireNonNull(session).add(messages);
  }

  @Override
  public void patience(int times) {
    timeoutFactor = Math.min(times, MAX_TIMEOUT_FACTOR);
  }

  @Override
  public void returnUnsent() {
    Objects.requireNonNull(session).returnUnsent();
  }

  @Override
  public boolean holdsBack() {
    return true;
  }

  /** The service answers for a message that it cannot take, and ends no connection over one. */
  @Override
  public boolean mayHaveFailedByMessage() {
    return false;
  }

  @Override
  public void close() {
    SendSession open = session;
    session = null;
    if (open != null) {
      open.close();
    }
  }
}
