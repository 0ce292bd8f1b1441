package com.babelqueue.connect.sink.sqs;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.sqs.LinkCapacity;
import com.babelqueue.connect.broker.sqs.ResolvedQueue;
import com.babelqueue.connect.broker.sqs.SqsClients;
import com.babelqueue.connect.broker.sqs.SqsSettings;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.sink.OutboundMessage;
import com.babelqueue.connect.sink.Send;
import com.babelqueue.connect.sink.Sender;
import com.babelqueue.connect.sink.SinkConfig;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Collectors;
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
 * <p><b>Waiting.</b> {@link #send} waits only for the lookups of queues that are not cached, which
 * run in parallel.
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
      BatchCall call = new BatchCall(clients, destinations, callLimit());
      LinkCapacity link = new LinkCapacity(config.settings().requestTimeout(), System::nanoTime);
      session = new Session(clients, destinations, new SendCalls(call, link, config, lost));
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
    open.destinations()
        .lookAhead(
            sends.stream().map(send -> send.message().destination()).collect(Collectors.toSet()));
    List<BatchEntry> entries = new ArrayList<>(sends.size());
    for (Send send : sends) {
      ResolvedQueue queue = queue(open, send);
      BatchEntry entry = queue == null ? null : factory.entry(send, queue);
      if (entry != null) {
        entries.add(entry);
      }
    }
    open.calls().add(entries);
  }

  /** Returns a send's queue, or null after reporting the send as failed. */
  private @Nullable ResolvedQueue queue(Session open, Send send) throws BrokerException {
    try {
      return open.destinations().find(send);
    } catch (BrokerException e) {
      if (!e.isOfPlace() || config.destination().isFixed()) {
        throw e;
      }
      send.unroutable(FORBIDDEN, e.getMessage());
      return null;
    }
  }

  @Override
  public void patience(int times) {
    timeoutFactor = times;
  }

  @Override
  public void returnUnsent() {
    Objects.requireNonNull(session).calls().returnUnsent();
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

  private record Session(SqsClients clients, Destinations destinations, SendCalls calls) {}
}
