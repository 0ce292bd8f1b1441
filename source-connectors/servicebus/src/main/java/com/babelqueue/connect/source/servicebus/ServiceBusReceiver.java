package com.babelqueue.connect.source.servicebus;

import static com.babelqueue.connect.source.Receiver.connected;

import com.azure.messaging.servicebus.ServiceBusReceivedMessage;
import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.LogContext;
import com.babelqueue.connect.broker.servicebus.DeliveryLimits;
import com.babelqueue.connect.broker.servicebus.EntityPath;
import com.babelqueue.connect.broker.servicebus.ServiceBusClients;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.QueueReceiver;
import com.babelqueue.connect.source.flow.ByteBudget;
import com.babelqueue.connect.source.flow.CreditAllocator;
import com.babelqueue.connect.source.servicebus.Inbox.Arrival;
import java.time.Clock;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Receives from Service Bus in peek-lock mode, on a link per entity or per session, and settles by
 * lock token (ASB-2).
 *
 * <p><b>Handles.</b> Without sessions a lock token outlives a link that we close, and is then used
 * through the entity's management node. After a lost connection Service Bus may honour it or not,
 * so there is one epoch for ever: settling is tried, and a refused token is an unsettled message. A
 * session's lock ends with its link; each open is an epoch then, and what a link brought that
 * closed in between is reported as unsettled.
 *
 * <p><b>Order.</b> One link keeps the order of a queue or session. A message that is redelivered
 * (lock expired, {@code dropped.records=release}) may follow later ones that were in flight; its
 * {@code bq-attempts} is above 0 then. When a connection is lost, what was on its way stays locked
 * until the lock expires and comes after later messages: only sessions, which begin again at their
 * first unsettled message, keep their order over that.
 *
 * <p><b>Set aside.</b> Scheduled and deferred messages are not delivered to a link, so they stay
 * where they are until they are due or asked for by whoever deferred them.
 *
 * <p>It is no {@code PullReceiver}, for the SDK pushes: see {@link MessageStream}.
 */
final class ServiceBusReceiver extends QueueReceiver<ServiceBusSourceConfig> {
  /** The reason of a native dead letter (ASB-4, GATE-7); the engine's code is its description. */
  private static final String POISON = "poison";

  private static final long ONLY_EPOCH = 0;

  /** A lock of which less is left when the engine sees the message is renewed first. */
  private static final double FRESH = 0.75;

  /** The SDK closes a link in the background, and does not say when the broker has heard of it. */
  private static final Duration LINK_CLOSING = Duration.ofSeconds(1);

  /** So often all entities are checked while none of their links begins or ends. */
  private static final Duration ROUND = Duration.ofMillis(50);

  private static final long CLOSE_MILLIS = 2_000;

  private static final EscapingLogger LOG = EscapingLogger.of(ServiceBusReceiver.class);

  private final Clock clock;
  private final LongSupplier ticker;
  private final ByteBudget budget;
  private final DeliveryLimits limits;

  /** Written by the engine's thread, read by those that settle too; null while closed. */
  private volatile @Nullable Session session;

  /** Owned by the engine's thread. */
  private LockDurations locks;

  /** Owned by the engine's thread. */
  private long epoch = ONLY_EPOCH;

  /** Whether only settlements follow; written by the engine's thread, read by any. */
  private volatile boolean drained;

  /** Owned by the engine's thread. */
  private boolean isolating;

  /** Ticker value at which all entities were checked; owned by the engine's thread. */
  private long advancedAt;

  ServiceBusReceiver(ServiceBusSourceConfig config, Clock clock, LongSupplier ticker) {
    super(config);
    this.clock = clock;
    this.ticker = ticker;
    this.limits = new DeliveryLimits(config.settings());
    this.budget = new ByteBudget(ServiceBusSourceConfig.MAX_IN_FLIGHT_BYTES.of(config));
    this.locks = new LockDurations(config.lockDuration(), clock);
  }

  @Override
  public void open() throws BrokerException {
    if (config.entities().size() > ServiceBusSourceConfig.MOST_ENTITIES) {
      throw BrokerException.misconfigured(
          config.queuesSetting(),
          ServiceBusSourceConfig.tooManyEntities(config.entities().size()),
          null);
    }
    config.settings().tryAddress();
    ServiceBusClients clients = ServiceBusClients.of(config.settings());
    SettlementClients settlementClients =
        new SettlementClients(config, config.entities(), clients, ticker.getAsLong());
    try {
      settlementClients.check();
    } catch (BrokerException e) {
      settlementClients.close();
      throw e;
    } catch (InterruptedException e) {
      settlementClients.close();
      Thread.currentThread().interrupt();
      throw BrokerException.outage("connecting was interrupted", e);
    }
    session = session(clients, settlementClients);
    locks = new LockDurations(config.lockDuration(), clock);
    drained = false;
    if (config.sessionsEnabled()) {
      epoch++;
    }
  }

  private Session session(ServiceBusClients clients, SettlementClients settlementClients) {
    int prefetch = isolating ? 0 : ServiceBusSourceConfig.PREFETCH.of(config);
    Inbox inbox = new Inbox(budget, config.largestMessage(), limits, ticker);
    LinkWindows windows = new LinkWindows(config, budget, inbox);
    windows.isolate(isolating);
    List<EntitySource> sources = new ArrayList<>();
    for (EntityPath entity : config.entities()) {
      if (config.sessionsEnabled()) {
        sources.add(
            new SessionSource(
                entity, config, clients.sessions(entity, prefetch), inbox, windows, clock, ticker));
      } else {
        QueueSource queue =
            new QueueSource(
                entity,
                () -> clients.receiver(entity, prefetch),
                inbox,
                windows,
                new EntityPause(entity, config.failures(), ticker),
                ticker);
        windows.add(queue);
        sources.add(queue);
      }
    }
    return new Session(
        settlementClients,
        sources,
        inbox,
        windows,
        new ServiceBusSettlement(config, settlementClients));
  }

  @Override
  public List<Delivery> receive(int maxMessages, long maxBytes, Duration wait)
      throws BrokerException, InterruptedException {
    Session open = connected(session);
    long end = ticker.getAsLong() + wait.toNanos();
    long left;
    do {
      long now = ticker.getAsLong();
      boolean changed = open.inbox().takeChange();
      left = end - now;
      if (open.inbox().hasOverflowed()) {
        suspendSources(open);
        left = Math.min(left, ROUND.toNanos());
      } else {
        advance(open, changed, now);
        open.windows().grant(maxMessages, maxBytes, now);
        left = open.windows().hasWaiting() ? Math.min(left, CreditAllocator.TURN.toNanos()) : left;
      }
    } while (open.inbox().await(Duration.ofNanos(left)) && left > 0);
    List<Delivery> received = deliveries(open.inbox().take(maxMessages, maxBytes));
    open.settlementClients().listen(!received.isEmpty(), ticker.getAsLong());
    return received;
  }

  /** Not with each call, so that a thousand idle queues cost a busy one no time. */
  private void advance(Session open, boolean changed, long now) throws BrokerException {
    if (changed || now - advancedAt >= ROUND.toNanos()) {
      advancedAt = now;
      for (EntitySource source : open.sources()) {
        source.advance();
      }
    }
  }

  private List<Delivery> deliveries(List<Arrival> taken) throws BrokerException {
    List<Delivery> all = new ArrayList<>(taken.size());
    List<Delivery> stale = new ArrayList<>();
    LinkWindows windows = connected(session).windows();
    long now = ticker.getAsLong();
    for (Arrival arrival : taken) {
      MessageStream stream = arrival.stream();
      locks.observe(stream.entity(), arrival.message().getLockedUntil());
      stream.handOn();
      Delivery delivery = DeliveryFactory.of(arrival, epoch, limits.of(stream.entity()));
      // The SDK loads a body that is too large all the same, so few of them may be in transit.
      windows.received(
          stream.link(),
          Math.max(arrival.size(), delivery.size()),
          delivery.deliveryCount() > 1,
          now);
      all.add(delivery);
      if (isStale(arrival.message())) {
        stale.add(delivery);
      }
    }
    if (!stale.isEmpty()) {
      Set<Delivery> lost =
          connected(session).calls().renew(stale).stream()
              .map(Unsettled::delivery)
              .collect(Collectors.toCollection(HashSet::new));
      settled(lost);
      all.removeAll(lost);
    }
    return all;
  }

  /** The SDK may have kept it for a while; the lock runs since the broker handed it out. */
  private boolean isStale(ServiceBusReceivedMessage message) {
    OffsetDateTime end = message.getLockedUntil();
    return end != null
        && LockDurations.left(clock, end).toNanos() < FRESH * lockDuration().toNanos();
  }

  @Override
  public void wakeup() {
    Session open = session;
    if (open != null) {
      open.inbox().wakeup();
    }
  }

  @Override
  public void suspend() throws BrokerException {
    Session open = connected(session);
    suspendSources(open);
    try {
      open.inbox().awaitQuiet(MessageStream.QUIET, MessageStream.QUIET);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw BrokerException.outage("suspending was interrupted", e);
    }
    open.sources().forEach(EntitySource::closeWhenQuiet);
  }

  private void suspendSources(Session open) {
    open.sources().forEach(EntitySource::suspend);
    advancedAt = ticker.getAsLong() - ROUND.toNanos();
  }

  /** Messages that were in transit when the engine stopped receiving. */
  @Override
  public List<Delivery> late() throws BrokerException {
    connected(session).sources().forEach(EntitySource::closeWhenQuiet);
    return deliveries(connected(session).inbox().take(Integer.MAX_VALUE, Long.MAX_VALUE));
  }

  /** Not while messages may be in transit: they would stay locked, and come behind later ones. */
  @Override
  public boolean needsReconnect() {
    Session open = session;
    return open != null
        && open.inbox().hasOverflowed()
        && open.inbox().isEmpty()
        && (config.sessionsEnabled() || !open.inbox().hasCreditOut());
  }

  /** What is in transit is waited for, since it would stay locked until its lock expires. */
  @Override
  public List<Delivery> drain(Duration wait) throws BrokerException, InterruptedException {
    Session open = connected(session);
    open.inbox().awaitQuiet(MessageStream.QUIET, wait);
    boolean hadCredit = open.inbox().hasCreditOut();
    open.sources().forEach(EntitySource::drain);
    // What is abandoned sooner may be sent to a link that is being closed, and stay locked.
    if (!config.sessionsEnabled() && (hadCredit || open.inbox().hasOverflowed())) {
      Thread.sleep((open.inbox().hasOverflowed() ? LINK_CLOSING : MessageStream.QUIET).toMillis());
    }
    drained = true;
    requeueRefused(open);
    return late();
  }

  /** Those of a session are free, uncounted, with the end of its link. */
  private void requeueRefused(Session open) throws BrokerException {
    List<LockedMessage> refused = open.inbox().takeRefused();
    budget.requeued(refused.size());
    if (!refused.isEmpty() && !config.sessionsEnabled()) {
      open.calls()
          .abandon(
              refused.stream()
                  .map(
                      lock ->
                          Delivery.read(
                              lock.stream().entity().toString(), lock, epoch, empty -> {}))
                  .toList());
    }
  }

  @Override
  public long takeRequeued() {
    return budget.takeRequeued();
  }

  @Override
  public void isolate(boolean oneAtATime) {
    isolating = oneAtATime;
    Session open = session;
    if (open != null) {
      open.windows().isolate(oneAtATime);
    }
  }

  @Override
  public long epoch() {
    return epoch;
  }

  @Override
  public int settlementBatch() {
    return config.settledByACall();
  }

  @Override
  public int settlementThreads() {
    return config.settleThreads();
  }

  @Override
  public List<Unsettled> accept(List<Delivery> deliveries) throws BrokerException {
    try {
      return connected(session).calls().complete(deliveries);
    } finally {
      settled(deliveries);
    }
  }

  @Override
  public List<Unsettled> reject(List<Delivery> deliveries, String reason) throws BrokerException {
    try {
      return connected(session).calls().deadLetter(deliveries, POISON, reason);
    } finally {
      settled(deliveries);
    }
  }

  /**
   * Abandons, which counts as a delivery. Messages of a session that ends with this task are free,
   * uncounted, when its link closes.
   */
  @Override
  public List<Unsettled> release(List<Delivery> deliveries) throws BrokerException {
    if (drained && config.sessionsEnabled()) {
      return List.of();
    }
    try {
      return connected(session).calls().abandon(deliveries);
    } finally {
      settled(deliveries);
    }
  }

  private static void settled(Iterable<Delivery> deliveries) {
    deliveries.forEach(delivery -> LockedMessage.of(delivery).stream().settle());
  }

  @Override
  public Duration lockDuration() {
    return locks.shortest();
  }

  @Override
  public List<Unsettled> renew(List<Delivery> deliveries) throws BrokerException {
    return connected(session).calls().renew(deliveries);
  }

  /** Closing waits for the broker's answers; where there is no broker, not for long. */
  @Override
  public void close() {
    Session closing = session;
    session = null;
    if (closing == null) {
      return;
    }
    closing.inbox().close();
    Thread closer =
        LogContext.thread(
            closing::close, "servicebus-close-" + config.connectorName() + "-" + config.taskId());
    closer.start();
    try {
      closer.join(CLOSE_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    if (closer.isAlive()) {
      LOG.debug("{} still waits for the broker and is left to end by itself", closer.getName());
    }
  }

  /** What lives between an open and a close. */
  private record Session(
      SettlementClients settlementClients,
      List<EntitySource> sources,
      Inbox inbox,
      LinkWindows windows,
      ServiceBusSettlement calls) {
    void close() {
      try {
        sources.forEach(EntitySource::close);
        settlementClients.close();
      } catch (RuntimeException e) {
        LOG.debug("A client could not be closed in order", e);
      }
    }
  }
}
