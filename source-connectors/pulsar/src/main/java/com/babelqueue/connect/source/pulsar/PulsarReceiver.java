package com.babelqueue.connect.source.pulsar;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.metrics.SkippedMatches;
import com.babelqueue.connect.broker.pulsar.PulsarClients;
import com.babelqueue.connect.broker.pulsar.internal.EntryNote;
import com.babelqueue.connect.broker.pulsar.internal.PermitRotation;
import com.babelqueue.connect.broker.pulsar.internal.SourceClient;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.PushReceiver;
import com.babelqueue.connect.source.Receiver;
import com.babelqueue.connect.source.SourceConfig;
import com.babelqueue.connect.source.flow.CreditTerms;
import com.babelqueue.connect.source.pulsar.AckHandle.Position;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.PulsarClient;
import org.jspecify.annotations.Nullable;

/**
 * Receives from Pulsar as free slots allow and settles by message id.
 *
 * <p><b>Handles.</b> A message id belongs to a subscription, not to a connection, so there is one
 * epoch for ever. The client reconnects by itself, and the cluster then delivers again what is
 * unsettled; so it does to the whole of a producer's batch when one message of it is handed back.
 * What is still in flight here, or settled already, is not handed on a second time. Neither a
 * dropped connection nor a message that is handed back therefore makes duplicates, unless another
 * consumer gets the messages.
 *
 * <p><b>Reading in batches</b> means taking what the client holds, up to the free slots; the
 * client's own batch receive has a size that is fixed when subscribing.
 *
 * <p><b>Suspension</b> leaves the subscriptions: permits that the cluster has cannot be taken back,
 * so a consumer that stays would still get messages. While something is unsettled, a consumer
 * without permits takes the place of the one that leaves, to settle it. The cluster then offers
 * what is unsettled to other consumers too; so it stays with us where the in-flight bound has ended
 * the permits already, as it does when Kafka stands still. The consumer of an Exclusive or Failover
 * subscription always stays, since a standby would take its place for good.
 *
 * <p><b>Stop.</b> Closing the consumers hands everything back at once and in its old place, which
 * negative acknowledgements, sent after a delay, do not. With no other consumer there, the cluster
 * then begins to count redeliveries anew.
 *
 * <p>Threads as {@link Receiver} says. All state is guarded by this, which neither the engine's
 * thread holds while it waits for messages, nor the one that settles while it waits for answers.
 */
final class PulsarReceiver extends PushReceiver<PulsarSourceConfig, String, PulsarSession> {
  static final long ONLY_EPOCH = 0;

  /** One call acknowledges a whole list. */
  private static final int SETTLEMENT_BATCH = 500;

  /** One topic may have a third of the capacity in transit; the rest waits for responses. */
  private static final CreditTerms TERMS = CreditTerms.refilledOnTake(Integer.MAX_VALUE, 3);

  private static final Duration MAX_WAIT = Duration.ofSeconds(1);

  private final LongSupplier ticker;
  private final PulsarClients clients;
  private final int settlementBatch;

  /** What was returned and is not settled. */
  private final Set<Position> unsettled = new HashSet<>();

  /** The entries of those among them that came in chunks. */
  private final Set<Position> unsettledChunks = new HashSet<>();

  private final DeliveryReader reader;
  private final ChunkPins pins;
  private final SkippedTopics skipped;
  private final BatchProgress batches = new BatchProgress();

  private boolean suspended;
  private boolean drained;

  /**
   * @param ticker nanoseconds that only grow
   */
  PulsarReceiver(PulsarSourceConfig config, LongSupplier ticker) {
    super(config, TERMS);
    this.ticker = ticker;
    this.clients = config.clients();
    this.reader = config.reader();
    this.pins = new ChunkPins(config);
    this.skipped = new SkippedTopics(config);
    this.settlementBatch =
        Math.min(SETTLEMENT_BATCH, Math.max(1, SourceConfig.MAX_IN_FLIGHT_MESSAGES.of(config) / 4));
  }

  @Override
  protected PulsarSession connect() throws BrokerException {
    config.keys().load();
    PulsarClient client =
        clients.open(builder -> SourceClient.of(builder, config.largestMessage()));
    return new PulsarSession(
        config, clients, client, credit, pins, skipped, new StaleCopies(unsettled), ticker);
  }

  @Override
  protected synchronized void check(PulsarSession opened) throws BrokerException {
    opened.open();
    suspended = false;
    drained = false;
  }

  @Override
  public List<SkippedMatches> skippedMatches() {
    return skipped.current();
  }

  private synchronized Acknowledger acknowledger() throws BrokerException {
    return new Acknowledger(session(), batches, this);
  }

  @Override
  public List<Delivery> receive(int maxMessages, long maxBytes, Duration wait)
      throws BrokerException, InterruptedException {
    List<Delivery> taken = look(maxMessages, maxBytes, !wait.isZero());
    if (taken.isEmpty() && !wait.isZero()) {
      Duration longest = longestWait();
      boolean signalled = session().signal().await(wait.compareTo(longest) < 0 ? wait : longest);
      taken = look(maxMessages, maxBytes, false);
      if (!signalled && taken.isEmpty()) {
        repeatPermits();
      }
    }
    return taken;
  }

  /**
   * Takes what is there.
   *
   * @param asks whether the next message is to give a signal where nothing is
   */
  private synchronized List<Delivery> look(int maxMessages, long maxBytes, boolean asks)
      throws BrokerException {
    suspended = false;
    PulsarSession open = session();
    if (!open.resubscribe(unsettled.size(), ticker.getAsLong())) {
      return List.of();
    }
    open.checkConnection(ticker.getAsLong());
    open.beginTaking();
    List<Delivery> taken = take(maxMessages, maxBytes);
    if (taken.isEmpty() && asks) {
      open.ask(counted());
    }
    return taken;
  }

  /** The messages that keep topics from getting permits, which a paused topic's must not. */
  private int counted() {
    return credit.hasPaused() ? 0 : unsettled.size();
  }

  private synchronized Duration longestWait() throws BrokerException {
    return session().isRotating() ? PermitRotation.RESPONSE_TIME : MAX_WAIT;
  }

  private synchronized void repeatPermits() throws BrokerException {
    if (unsettled.isEmpty()) {
      session().repeatPermits();
    }
  }

  private List<Delivery> take(int maxMessages, long maxBytes) throws BrokerException {
    List<Delivery> deliveries = new ArrayList<>();
    ChunkAssembler chunks = session().chunks();
    StaleCopies stale = session().staleCopies();
    long now = ticker.getAsLong();
    long left = maxBytes;
    while (deliveries.size() < maxMessages && left > 0) {
      Delivery delivery = chunks.poll();
      if (delivery == null) {
        Taken next = chunks.isBlocked() ? null : next(deliveries.isEmpty());
        if (next == null) {
          break;
        }
        if (assemble(next, chunks)) {
          credit.received(next.source(), next.message().size(), false, now);
          // Chunks that complete nothing must not keep this call going for long.
          left -= chunks.hasReady() ? 0 : next.message().size();
          continue;
        }
        delivery = reader.delivery(next);
      }
      AckHandle handle = AckHandle.of(delivery);
      credit.received(handle.source(), delivery.size(), delivery.isRedelivered(), now);
      if (!stale.drops(handle.position())
          && !batches.drops(handle, session())
          && unsettled.add(handle.position())) {
        handle.chunks().forEach(id -> unsettledChunks.add(Position.of(id)));
        deliveries.add(delivery);
        left -= delivery.body().length;
      }
    }
    session().allow(counted(), ticker.getAsLong());
    return deliveries;
  }

  /**
   * Gives a chunk to the assembler, unless its message is in flight.
   *
   * @return false for anything else, and for a chunk that is still encrypted
   */
  private boolean assemble(Taken taken, ChunkAssembler chunks) {
    Message<byte[]> message = taken.message();
    EntryNote note = EntryNote.of(message);
    if (note == null
        || note.kind() != EntryNote.Kind.CHUNK
        || message.getEncryptionCtx().isPresent()) {
      return false;
    }
    if (!unsettledChunks.contains(Position.of(message.getMessageId()))) {
      chunks.add(taken, note);
    }
    return true;
  }

  /** A failure must wait until what was taken before it has been handed over. */
  private @Nullable Taken next(boolean first) throws BrokerException {
    try {
      return session().take(counted());
    } catch (BrokerException e) {
      if (first) {
        throw e;
      }
      return null;
    }
  }

  @Override
  public synchronized void suspend() throws BrokerException {
    session().pause();
    if (session().isOnlyReader()) {
      return;
    }
    suspended = true;
    // Before a reconnect, new consumers would only offer what is unsettled to others.
    if (!unsettled.isEmpty() && !needsReconnect() && session().mayGetMore(unsettled.size())) {
      session().renewSubscriptions();
    }
    leaveIfIdle();
  }

  private synchronized void leaveIfIdle() throws BrokerException {
    if (suspended && !drained && unsettled.isEmpty() && session().isSubscribed()) {
      session().leave();
    }
  }

  /** Nothing needs to be handed back by name: all of it goes back when the consumers close. */
  @Override
  public synchronized List<Delivery> drain(Duration wait) throws BrokerException {
    drained = true;
    session().pause();
    return List.of();
  }

  @Override
  public long epoch() {
    return ONLY_EPOCH;
  }

  @Override
  public int settlementBatch() {
    return settlementBatch;
  }

  /** With more, a producer's batch could count as gone while a part of it has no answer yet. */
  @Override
  public int settlementThreads() {
    return 1;
  }

  @Override
  public List<Unsettled> accept(List<Delivery> deliveries) throws BrokerException {
    List<Unsettled> failed;
    try {
      failed = acknowledger().acknowledge(deliveries);
    } finally {
      forget(deliveries);
    }
    release(failed.stream().map(Unsettled::delivery).toList());
    return failed;
  }

  /** By default a cluster knows whole batches of a producer only. */
  @Override
  public synchronized boolean isGoneForGood(Delivery settled) {
    return batches.isComplete(AckHandle.of(settled).position());
  }

  /** {@inheritDoc} Here to the topic beside, see {@link DeadLetterNames}. */
  @Override
  public List<Unsettled> reject(List<Delivery> deliveries, String reason) throws BrokerException {
    List<Delivery> copied = new ArrayList<>();
    List<Unsettled> failed = acknowledger().copy(deliveries, reason, copied);
    List<Unsettled> unacknowledged = acknowledger().acknowledge(copied);
    unacknowledged.forEach(one -> copied.remove(one.delivery()));
    failed.addAll(unacknowledged);
    forget(copied);
    leaveIfIdle();
    return failed;
  }

  /** The cluster would deliver a message without a copy again in a tenth of a second, for ever. */
  @Override
  public boolean keepsUnrejected() {
    return true;
  }

  @Override
  public synchronized List<Unsettled> release(List<Delivery> deliveries) throws BrokerException {
    forget(deliveries);
    if (!drained) {
      acknowledger().release(deliveries);
      leaveIfIdle();
    }
    return List.of();
  }

  private synchronized void forget(List<Delivery> deliveries) {
    for (Delivery delivery : deliveries) {
      AckHandle handle = AckHandle.of(delivery);
      unsettled.remove(handle.position());
      handle.chunks().forEach(id -> unsettledChunks.remove(Position.of(id)));
    }
  }
}
