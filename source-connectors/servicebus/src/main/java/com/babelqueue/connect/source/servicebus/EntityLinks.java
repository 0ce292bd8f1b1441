package com.babelqueue.connect.source.servicebus;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.client.LogContext;
import com.babelqueue.connect.broker.servicebus.DeliveryLimits;
import com.babelqueue.connect.broker.servicebus.EntityPath;
import com.babelqueue.connect.broker.servicebus.ServiceBusClients;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.source.PushReceiver;
import com.babelqueue.connect.source.UnreadableQueues;
import com.babelqueue.connect.source.flow.CreditAllocator;
import com.babelqueue.connect.source.flow.WakeupSignal;
import com.babelqueue.connect.source.servicebus.Inbox.Arrival;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One connection and its AMQP links to all entities (queues and subscriptions). Opens the links
 * while the engine receives, and takes their messages. Owned by the engine's thread, except for
 * {@link #calls} and {@link #signal}.
 */
final class EntityLinks implements PushReceiver.Session {
  /**
   * The time allowed for a link to close. The SDK closes links in the background, and does not
   * report when the broker has seen the close.
   */
  private static final Duration LINK_CLOSING = Duration.ofSeconds(1);

  /**
   * The interval between checks of all entities. A link that opens or ends triggers an earlier
   * check.
   */
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(50);

  private static final long CLOSE_MILLIS = 2_000;
  private static final EscapingLogger LOG = EscapingLogger.of(EntityLinks.class);

  private final ServiceBusSourceConfig config;
  private final ServiceBusClients clients;
  private final CreditAllocator<CreditedLink> credit;
  private final UnreadableQueues unreadable;
  private final Clock clock;
  private final LongSupplier ticker;
  private final SettlementClients settlementClients;
  private final ServiceBusSettlement calls;
  private final Inbox inbox;
  private final LinkWindows windows;
  private final Map<EntityPath, EntitySource> sources = new LinkedHashMap<>();

  /** The entities that are no longer read, until their links have closed. */
  private final Map<EntityPath, EntitySource> retiring = new HashMap<>();

  /** See {@link #noted}. */
  private @Nullable EntityPath failed;

  /** The ticker's value when all entities were last checked. */
  private long advancedAt;

  /** Whether an entity needs another check soon; see {@link EntitySource#isDueSoon}. */
  private boolean dueSoon;

  EntityLinks(
      ServiceBusSourceConfig config,
      CreditAllocator<CreditedLink> credit,
      DeliveryLimits limits,
      UnreadableQueues unreadable,
      Clock clock,
      LongSupplier ticker)
      throws BrokerException {
    this.clients = ServiceBusClients.of(config.settings());
    this.credit = credit;
    this.unreadable = unreadable;
    this.clock = clock;
    this.config = config;
    this.ticker = ticker;
    this.settlementClients =
        new SettlementClients(config, config.entities(), clients, ticker.getAsLong());
    this.inbox = new Inbox(credit.budget(), config.largestMessage(), limits, ticker);
    this.calls = new ServiceBusSettlement(config, settlementClients, inbox::arrivals);
    this.windows = new LinkWindows(config, credit, inbox);
    config.entities().forEach(this::add);
  }

  private void add(EntityPath entity) {
    int prefetch = credit.isIsolated() ? 0 : ServiceBusSourceConfig.PREFETCH.of(config);
    EntityPause pause =
        new EntityPause(entity, config.failures(), unreadable, clients.linkTimeout(), ticker);
    if (config.sessionsEnabled()) {
      sources.put(
          entity,
          new SessionSource(
              entity,
              config,
              clients.sessions(entity, prefetch),
              inbox,
              windows,
              pause,
              clock,
              ticker));
    } else {
      QueueSource queue =
          new QueueSource(
              entity, () -> clients.receiver(entity, prefetch), inbox, windows, pause, ticker);
      windows.add(queue);
      sources.put(entity, queue);
    }
  }

  /**
   * Reads these entities from now on, and leaves the links of the others open.
   *
   * @return false if that takes a new connection: an entity returns while it is still retiring, or
   *     the connection has served too many, since the SDK keeps an AMQP session for each
   */
  boolean switchTo(List<EntityPath> entities) {
    Set<EntityPath> kept = Set.copyOf(entities);
    List<EntityPath> added =
        entities.stream().filter(entity -> !sources.containsKey(entity)).toList();
    if (added.stream().anyMatch(retiring::containsKey)
        || settlementClients.countWith(added) > ServiceBusSourceConfig.MAX_ENTITIES) {
      return false;
    }
    settlementClients.read(entities);
    added.forEach(this::add);
    List.copyOf(sources.keySet()).stream()
        .filter(entity -> !kept.contains(entity))
        .forEach(this::drop);
    closeRetired();
    inbox.signalChange();
    return true;
  }

  @Override
  public @Nullable String dropFailedQueue() {
    EntityPath entity = failed;
    failed = null;
    List<EntityPath> others =
        sources.keySet().stream().filter(other -> !other.equals(entity)).toList();
    return entity != null && !others.isEmpty() && switchTo(others) ? entity.toString() : null;
  }

  private void drop(EntityPath entity) {
    retiring.put(entity, Objects.requireNonNull(sources.remove(entity)));
    unreadable.remove(entity.toString());
  }

  private void closeRetired() {
    for (Iterator<EntitySource> each = retiring.values().iterator(); each.hasNext(); ) {
      EntitySource source = each.next();
      if (source.retire()) {
        source.close();
        each.remove();
      }
    }
  }

  /**
   * Notes the entity for {@link #dropFailedQueue} if it is missing or forbidden, and returns the
   * failure.
   */
  private BrokerException noted(EntityPath entity, BrokerException failure) {
    failed = failure.isOfPlace() && !failure.isRetriable() ? entity : null;
    return failure;
  }

  void check() throws BrokerException, InterruptedException {
    settlementClients.check();
  }

  /** Checks that the connection is alive; see {@link SettlementClients#listen}. */
  void listen(boolean received) throws BrokerException, InterruptedException {
    try {
      settlementClients.listen(received, ticker.getAsLong());
    } catch (BrokerException e) {
      throw noted(settlementClients.probed(), e);
    }
  }

  ServiceBusSettlement calls() {
    return calls;
  }

  LinkWindows windows() {
    return windows;
  }

  @Override
  public WakeupSignal signal() {
    return inbox.signal();
  }

  /**
   * Grants credit up to these limits, waits for the first message, and returns what has arrived.
   */
  List<Arrival> take(int maxMessages, long maxBytes, Duration wait)
      throws BrokerException, InterruptedException {
    long end = ticker.getAsLong() + wait.toNanos();
    long left;
    do {
      long now = ticker.getAsLong();
      boolean changed = inbox.takeChange();
      left = end - now;
      if (inbox.hasOverflowed()) {
        suspendSources();
        left = Math.min(left, CHECK_INTERVAL.toNanos());
      } else {
        advance(changed, now);
        windows.grant(maxMessages, maxBytes, now);
        left = windows.hasWaiting() ? Math.min(left, CreditAllocator.TURN.toNanos()) : left;
        left = dueSoon ? Math.min(left, advancedAt + CHECK_INTERVAL.toNanos() - now) : left;
      }
    } while (inbox.await(Duration.ofNanos(left)) && left > 0);
    return inbox.take(maxMessages, maxBytes);
  }

  /**
   * Checks all entities, but only after a link changed or the check interval passed, so that a
   * thousand idle queues do not slow a busy queue.
   */
  private void advance(boolean changed, long now) throws BrokerException {
    if (changed || now - advancedAt >= CHECK_INTERVAL.toNanos()) {
      advancedAt = now;
      closeRetired();
      dueSoon = false;
      for (Map.Entry<EntityPath, EntitySource> source : sources.entrySet()) {
        try {
          source.getValue().advance();
        } catch (BrokerException e) {
          throw noted(source.getKey(), e);
        }
        dueSoon |= source.getValue().isDueSoon();
      }
    }
  }

  /** Revokes the unused credit of links that have nothing in transit. */
  void suspend() throws BrokerException {
    suspendSources();
    try {
      inbox.awaitQuiet(MessageStream.QUIET, MessageStream.QUIET);
    } catch (InterruptedException e) {
      throw BrokerException.interrupted("suspending", e);
    }
    sources.values().forEach(EntitySource::closeWhenQuiet);
  }

  private void suspendSources() {
    sources.values().forEach(EntitySource::suspend);
    advancedAt = ticker.getAsLong() - CHECK_INTERVAL.toNanos();
  }

  /** Takes all messages that have arrived, without granting credit. */
  List<Arrival> takeLate() {
    closeRetired();
    sources.values().forEach(EntitySource::closeWhenQuiet);
    return inbox.take(Integer.MAX_VALUE, Long.MAX_VALUE);
  }

  /**
   * Whether the messages that exceeded the byte budget may be requeued now. Requeuing too early
   * would leave messages in transit locked, and out of order.
   */
  @Override
  public boolean mayRequeueOverflow() {
    return inbox.isEmpty() && (config.sessionsEnabled() || !inbox.hasCreditOut());
  }

  /**
   * Waits for messages in transit, which would otherwise stay locked until their locks expire, and
   * then revokes credit. Sessions with unsettled messages keep their links.
   *
   * @return the locks of the messages that exceeded the byte budget
   */
  List<LockedMessage> drain(Duration wait) throws BrokerException, InterruptedException {
    inbox.awaitQuiet(MessageStream.QUIET, wait);
    boolean hadCredit = inbox.hasCreditOut();
    sources.values().forEach(EntitySource::drain);
    // Wait for the links to close, or an abandoned message may be redelivered to a closing link and
    // stay locked.
    if (!config.sessionsEnabled() && (hadCredit || inbox.hasOverflowed())) {
      Thread.sleep((inbox.hasOverflowed() ? LINK_CLOSING : MessageStream.QUIET).toMillis());
    }
    return inbox.takeRefused();
  }

  /**
   * Closes the clients on another thread, waiting at most two seconds for the broker's responses.
   */
  @Override
  public void close() {
    inbox.close();
    Thread closer =
        LogContext.thread(
            this::closeClients,
            "servicebus-close-" + config.connectorName() + "-" + config.taskId());
    closer.start();
    try {
      closer.join(CLOSE_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    if (closer.isAlive()) {
      LOG.debug(
          "{} is still waiting for the broker and continues in the background", closer.getName());
    }
  }

  private void closeClients() {
    try {
      sources.values().forEach(EntitySource::close);
      retiring.values().forEach(EntitySource::close);
      settlementClients.close();
    } catch (RuntimeException e) {
      LOG.debug("A Service Bus client did not close cleanly", e);
    }
  }
}
