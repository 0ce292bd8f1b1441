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
 * Sends to SQS in batches, several of them at once (SQS-1 to SQS-3).
 *
 * <p><b>Order.</b> Standard queues have none. On a FIFO queue messages of a group are sent one
 * batch after the other, and what follows a message that SQS could not take waits until it has been
 * sent again. Inside one batch SQS decides about each message by itself: where it takes a later one
 * of a group and not an earlier one, the earlier one follows.
 *
 * <p><b>Duplicates.</b> A message whose outcome got lost is sent again. A FIFO queue swallows the
 * second one, by its deduplication id, if it comes within five minutes of the first; a standard
 * queue holds both.
 *
 * <p><b>Waiting.</b> {@link #send} does not wait for messages to be sent, only, when it meets a
 * queue's name for the first time, for the look-up of that queue; several are looked up at once.
 *
 * <p>Called by the task's thread; outcomes are reported on this sender's own threads.
 */
final class SqsSender implements Sender {
  private static final EscapingLogger LOG = EscapingLogger.of(SqsSender.class);

  /** The code for a queue that a record names and the user may not use. */
  static final String FORBIDDEN = "forbidden";

  private final SqsSinkConfig config;
  private final Clock clock;
  private final EntryFactory factory;

  /** The engine's factor on the timeout of a call. */
  private int timeoutFactor = 1;

  /** Null while closed. */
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
   * Long, since giving up a send duplicates it. But shorter than the engine waits, or it would take
   * the connection for lost each time.
   */
  private Duration callLimit() {
    long usual = config.settings().requestTimeout().toMillis();
    long most = Math.max(usual, SinkConfig.SEND_TIMEOUT.of(config).toMillis() * 3 / 4);
    return Duration.ofMillis(timeoutFactor * Math.min(most, SqsSettings.MOST_TIMEOUTS * usual));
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

  /** Null when there is none, which is reported here. */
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

  /** What lives between an open and a close. */
  private record Session(SqsClients clients, Destinations destinations, SendCalls calls) {}
}
