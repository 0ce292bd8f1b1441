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
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends to Service Bus in batches as large as the link allows. A batch is accepted or refused as a
 * whole; if one message is the cause, all are resent one by one.
 *
 * <p><b>Order.</b> Messages keep their order within a session, else within a partition key, else
 * within a Kafka partition. Each of these has one batch in flight at a time, and messages after a
 * refused one wait until it is resent. A batch holds only one session or partition key, as
 * partitioned entities demand.
 *
 * <p><b>Retries.</b> A throttled batch is resent on the same connection. After a failure that
 * concerns neither a message nor its entity, the connection counts as lost. So it does after a
 * timeout, since only a new connection replaces a link that is stuck. A message with an unknown
 * outcome is resent; entities with duplicate detection drop the copy by its message id.
 *
 * <p>Called by the task thread; the broker's responses are reported on the session's thread.
 */
final class ServiceBusSender implements Sender {
  /**
   * The maximum send timeout. Multiplied by {@link #MAX_TIMEOUT_FACTOR}, its value in ms must still
   * fit an AMQP link's 32-bit timeout.
   */
  private static final Duration MAX_TIMEOUT = Duration.ofHours(1);

  private static final int MAX_TIMEOUT_FACTOR = 64;

  private final ServiceBusSinkConfig config;
  private final OutgoingFactory factory;

  /**
   * The current session, or null while closed. Used by the task thread, and finally by the closing
   * thread.
   */
  private @Nullable SendSession session;

  private int timeoutFactor = 1;

  /**
   * @param clock gives the start of delays
   */
  ServiceBusSender(ServiceBusSinkConfig config, Clock clock) {
    this.config = config;
    this.factory = new OutgoingFactory(config, clock);
  }

  @Override
  public void open(Consumer<BrokerException> lost) throws BrokerException {
    try {
      openAndCheck(lost);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw BrokerException.outage("interrupted while connecting to Service Bus", e);
    }
  }

  /** Connects and checks the fixed entity. Unlike {@link #open}, it lets an interrupt propagate. */
  void openAndCheck(Consumer<BrokerException> lost) throws BrokerException, InterruptedException {
    config.settings().tryAddress();
    Duration timeout = SinkConfig.SEND_TIMEOUT.of(config);
    timeout =
        (timeout.compareTo(MAX_TIMEOUT) > 0 ? MAX_TIMEOUT : timeout).multipliedBy(timeoutFactor);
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

  /** Succeeds at once, since only a response from Service Bus makes an entity unavailable. */
  @Override
  public CompletableFuture<?> probe() {
    return CompletableFuture.completedFuture(true);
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

  /**
   * Returns false: Service Bus refuses a bad message with an error, and never by closing the
   * connection.
   */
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
