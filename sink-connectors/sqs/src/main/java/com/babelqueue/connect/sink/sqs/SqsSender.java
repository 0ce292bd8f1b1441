package com.babelqueue.connect.sink.sqs;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.settings.TaskSettings;
import com.babelqueue.connect.broker.sqs.LinkCapacity;
import com.babelqueue.connect.broker.sqs.SqsClients;
import com.babelqueue.connect.broker.sqs.SqsSettings;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.sink.BrokerProbe;
import com.babelqueue.connect.sink.OutboundMessage;
import com.babelqueue.connect.sink.ParkedSends;
import com.babelqueue.connect.sink.Send;
import com.babelqueue.connect.sink.Sender;
import com.babelqueue.connect.sink.SinkConfig;
import com.babelqueue.connect.sink.sqs.Destinations.LookUp;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends to SQS in concurrent batches (SQS-1 to SQS-3).
 *
 * <p><b>Order.</b> Standard queues have none. On a FIFO queue a group has one batch in flight at a
 * time, and messages after a failed one wait until it is resent. Within a batch SQS decides on each
 * message separately: if SQS accepts a group's later message but refuses an earlier one, the two
 * are reordered.
 *
 * <p><b>Duplicates.</b> A message with an unknown outcome is resent. A FIFO queue drops the copy by
 * its deduplication id within five minutes of the first; a standard queue keeps both.
 *
 * <p><b>Waiting.</b> {@link #send} waits only briefly, for the lookups of queues that are not
 * cached, which run in parallel. The messages of a slower lookup are parked until it ends.
 *
 * <p>Called by the task thread; SQS's responses to sends are reported on this sender's own threads.
 */
final class SqsSender implements Sender {
  private static final EscapingLogger LOG = EscapingLogger.of(SqsSender.class);

  /** The reason code for a record that names a queue which the user may not use. */
  static final String FORBIDDEN = "forbidden";

  private final SqsSinkConfig config;
  private final Clock clock;
  private final EntryFactory factory;

  private int timeoutFactor = 1;

  /** The session, or null while closed. */
  private @Nullable Session session;

  SqsSender(SqsSinkConfig config, Clock clock) {
    this.config = config;
    this.clock = clock;
    this.factory = new EntryFactory(config);
  }

  @Override
  public void open(Consumer<BrokerException> lost) throws BrokerException {
    SqsClients clients = config.open();
    try {
      Destinations destinations = new Destinations(config, clients, clock);
      destinations.check();
      BatchCall call = new BatchCall(clients, destinations, callLimit(), System::nanoTime);
      LinkCapacity link = new LinkCapacity(config.settings().requestTimeout(), System::nanoTime);
      session =
          new Session(
              clients, destinations, new ParkedSends(), new SendCalls(call, link, config, lost));
    } catch (BrokerException | RuntimeException e) {
      clients.close();
      throw e;
    }
  }

  /**
   * Returns a call's timeout. It is long, since abandoning a send duplicates messages, but shorter
   * than the engine's timeout, after which the connection counts as lost.
   */
  private Duration callLimit() {
    long usual = config.settings().requestTimeout().toMillis();
    long max = Math.max(usual, SinkConfig.SEND_TIMEOUT.of(config).toMillis() * 3 / 4);
    return Duration.ofMillis(
        timeoutFactor * Math.min(max, SqsSettings.MAX_TIMEOUT_MULTIPLE * usual));
  }

  @Override
  public void send(List<Send> sends) throws BrokerException {
    Session open = Objects.requireNonNull(session);
    List<Send> admitted = open.parked().admit(sends);
    Map<String, LookUp> lookUps = open.destinations().find(admitted);
    List<BatchEntry> entries = new ArrayList<>(admitted.size());
    for (Send send : admitted) {
      String destination = send.message().destination();
      LookUp lookUp = lookUps.get(destination);
      if (lookUp == null) {
        open.parked().park(send, open.destinations().pending(destination));
      } else if (lookUp.queue() == null) {
        reportWithoutQueue(send, lookUp);
      } else {
        BatchEntry entry = factory.entry(send, lookUp.queue());
        if (entry != null) {
          entries.add(entry);
        }
      }
    }
    open.calls().add(entries);
  }

  /**
   * Reports a send whose queue is missing, or could not be looked up.
   *
   * @throws BrokerException if the failure concerns the whole sink
   */
  private void reportWithoutQueue(Send send, LookUp lookUp) throws BrokerException {
    BrokerException failure = lookUp.failure();
    if (failure == null) {
      Destinations.reportMissing(send, lookUp.surelyMissing());
    } else if (config.destination().isFixed() || !(failure.isRetriable() || failure.isOfPlace())) {
      throw failure;
    } else if (failure.isRetriable()) {
      send.unavailable(failure);
    } else {
      send.unroutable(FORBIDDEN, failure.getMessage());
    }
  }

  @Override
  public CompletableFuture<?> probe() {
    return BrokerProbe.start(
        TaskSettings.name(config), Objects.requireNonNull(session).clients()::reach);
  }

  @Override
  public void patience(int times) {
    timeoutFactor = times;
  }

  @Override
  public void returnUnsent() {
    Session open = Objects.requireNonNull(session);
    open.parked().returnUnsent();
    open.calls().returnUnsent();
  }

  @Override
  public boolean holdsBack() {
    return true;
  }

  @Override
  public boolean isInGroup(OutboundMessage message) {
    return message.destination().endsWith(".fifo");
  }

  @Override
  public void close() {
    Session open = session;
    session = null;
    if (open != null) {
      open.calls().close();
      open.destinations().close();
      open.clients().close();
    }
    if (factory.droppedHeaders() > 0) {
      LOG.info(
          "{} headers have been dropped because SQS cannot carry them", factory.droppedHeaders());
    }
  }

  private record Session(
      SqsClients clients, Destinations destinations, ParkedSends parked, SendCalls calls) {}
}
