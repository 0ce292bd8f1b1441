package com.babelqueue.connect.source.servicebus;

import com.azure.messaging.servicebus.ServiceBusReceiverAsyncClient;
import com.azure.messaging.servicebus.ServiceBusSessionReceiverAsyncClient;
import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.servicebus.EntityPath;
import com.babelqueue.connect.broker.servicebus.ServiceBusClients;
import com.babelqueue.connect.broker.servicebus.ServiceBusFailures;
import com.babelqueue.connect.broker.servicebus.internal.SdkInternals;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.scheduler.Schedulers;

/**
 * Reads an entity with sessions: a few sessions at once, each on its own link, in rotation.
 *
 * <p>Only an accept (a request to lock the next available session) shows whether another session
 * waits, and Service Bus does not say which session it will return. So at the limit of concurrent
 * sessions, another session is accepted before an old session is released. The old session is
 * released only if that accept returns a session.
 *
 * <p>At most one accept is in progress, since more would multiply the requests of an idle source.
 * Owned by the engine's thread; the SDK's threads pass accepted sessions through {@link #accepted}.
 */
final class SessionSource implements EntitySource {
  /**
   * The wait before the next accept, after Service Bus ended an accept early without granting a
   * session.
   */
  private static final Duration NEXT_ACCEPT = Duration.ofSeconds(1);

  private final EntityPath entity;
  private final ServiceBusSourceConfig config;
  private final ServiceBusSessionReceiverAsyncClient acceptor;
  private final Inbox inbox;
  private final LinkWindows windows;
  private final Clock clock;
  private final LongSupplier ticker;
  private final EntityPause entityPause;

  /** The locked sessions, in the order in which they were accepted. */
  private final List<LockedSession> sessions = new ArrayList<>();

  /** The outcome of the latest accept; set by an SDK thread, taken by the engine's. */
  private final AtomicReference<Accepted> accepted = new AtomicReference<>();

  /** The accept in progress; null without one. */
  private @Nullable Disposable accepting;

  /** The ticker's value when the latest accept was sent. */
  private long askedAt;

  /**
   * Whether Service Bus has ever reported "no session" within {@link #usualLimit}. If so, that time
   * limit applies to later accepts.
   */
  private boolean punctual;

  private Duration pause = Duration.ZERO;

  /** Whether receiving is suspended; written by the engine's thread, read by the SDK's. */
  private volatile boolean suspended;

  SessionSource(
      EntityPath entity,
      ServiceBusSourceConfig config,
      ServiceBusSessionReceiverAsyncClient acceptor,
      Inbox inbox,
      LinkWindows windows,
      EntityPause entityPause,
      Clock clock,
      LongSupplier ticker) {
    this.entity = entity;
    this.entityPause = entityPause;
    this.config = config;
    this.acceptor = acceptor;
    this.inbox = inbox;
    this.windows = windows;
    this.clock = clock;
    this.ticker = ticker;
  }

  @Override
  public void advance() throws BrokerException {
    suspended = false;
    collect();
    long now = ticker.getAsLong();
    requireResponse(now);
    sessions.forEach(session -> session.advance(now));
    release(session -> session.isOver(now));
    for (long excess = inSlots().count() - config.concurrentSessions(); excess > 0; excess--) {
      nextToYield(now).ifPresent(session -> session.yieldSlot(now));
    }
    // Releasing a session waits for the broker's response, so the next accept starts first if
    // possible.
    acceptIfWanted(now);
    release(session -> session.isOver(now));
    acceptIfWanted(now);
    entityPause.reads(!sessions.isEmpty());
  }

  /**
   * Fails if an accept is overdue; Service Bus normally responds even if no session is available.
   * The failure makes the task settle its messages and reconnect, since the SDK cannot close the
   * accept's link, which could still lock a session that nobody reads.
   */
  private void requireResponse(long now) throws BrokerException {
    Duration limit =
        punctual
            ? usualLimit()
            : config.settings().operationTimeout().plus(ServiceBusClients.SESSION_WAIT_MARGIN);
    if (accepting != null && accepted.get() == null && now - askedAt > limit.toNanos()) {
      throw BrokerException.unavailable(
          "accepting a session of %s failed: Service Bus did not respond within %d s"
              .formatted(entity, limit.toSeconds()),
          null);
    }
  }

  /**
   * Returns how long an accept should take at most: its requested wait plus the time to open a
   * link.
   */
  private Duration usualLimit() {
    Duration margin =
        Collections.min(List.of(entityPause.linkTimeout(), ServiceBusClients.SESSION_WAIT_MARGIN));
    return config.settings().operationTimeout().plus(margin);
  }

  /**
   * Whether {@code advance} must be called again soon, since no event signals that a session is
   * quiet, or its last message settled.
   */
  @Override
  public boolean isDueSoon() {
    return sessions.stream().anyMatch(LockedSession::isYielding)
        || (accepting == null
            && config.quietSessionsYield()
            && inSlots().count() >= config.concurrentSessions());
  }

  private Stream<LockedSession> inSlots() {
    return sessions.stream().filter(session -> !session.isPaused() && !session.isYielding());
  }

  private Optional<LockedSession> nextToYield(long now) {
    return inSlots()
        .filter(session -> session.isQuiet(now))
        .findFirst()
        .or(() -> inSlots().filter(session -> session.hasHadItsTurn(now)).findFirst());
  }

  private boolean wantsAnother(long now) {
    long taken = inSlots().count();
    int slots = config.concurrentSessions();
    if (taken < slots) {
      return sessions.size() < ServiceBusSourceConfig.MAX_SESSIONS_PER_ENTITY;
    }
    // Limit the yielding sessions, which would pile up while Kafka stalls.
    long unreleased =
        sessions.stream().filter(session -> session.isYielding() && !session.isPaused()).count();
    return taken == slots
        && unreleased < slots
        && sessions.size() <= ServiceBusSourceConfig.MAX_SESSIONS_PER_ENTITY
        && nextToYield(now).isPresent();
  }

  private void release(Predicate<LockedSession> which) {
    for (LockedSession session : sessions.stream().filter(which).toList()) {
      session.release();
      sessions.remove(session);
    }
  }

  private void acceptIfWanted(long now) {
    if (accepting != null || !entityPause.isOver() || !wantsAnother(now)) {
      return;
    }
    askedAt = now + pause.toNanos();
    accepting =
        SdkInternals.acceptOnce(acceptor)
            .delaySubscription(pause)
            .map(client -> new Accepted(client, null, false))
            .defaultIfEmpty(Accepted.NO_SESSION)
            .subscribe(this::onAccepted, cause -> onAccepted(new Accepted(null, cause, false)));
  }

  /** Stores the outcome of an accept, on an SDK thread. */
  private void onAccepted(Accepted result) {
    accepted.set(result);
    if (suspended) {
      releaseUncollected();
    }
    inbox.signalChange();
  }

  /**
   * Releases an accepted session that is no longer wanted, since nothing would renew its lock. Any
   * thread may call it.
   */
  private void releaseUncollected() {
    Accepted result = accepted.get();
    if (result != null
        && result.client() != null
        && accepted.compareAndSet(result, Accepted.NOTHING)) {
      Schedulers.boundedElastic().schedule(result.client()::close);
    }
  }

  private void collect() throws BrokerException {
    Accepted result = accepted.getAndSet(null);
    if (result == null) {
      return;
    }
    accepting = null;
    punctual |= result.timedOut() && ticker.getAsLong() - askedAt < usualLimit().toNanos();
    boolean noSession = ServiceBusFailures.isWithoutSession(result.failure());
    pause = noSession ? NEXT_ACCEPT : Duration.ZERO;
    if (result.failure() != null && !noSession) {
      entityPause.begin("accepting a session of", result.failure());
    }
    ServiceBusReceiverAsyncClient client = result.client();
    if (client != null) {
      sessions.add(
          new LockedSession(
              link -> MessageStream.open(link, entity, client, inbox, entityPause.linkTimeout()),
              config,
              windows,
              clock,
              ticker.getAsLong()));
    }
  }

  /**
   * Releases the idle sessions. Sessions with unsettled messages stay, since their locks end with
   * their links. An accept in progress also continues, since the SDK cannot cancel it at the
   * broker.
   */
  @Override
  public void suspend() {
    suspended = true;
    releaseUncollected();
    release(session -> !session.stream().isBusy());
  }

  /** Lets the sessions yield, and waits for an accept in progress, which cannot be cancelled. */
  @Override
  public boolean retire() {
    suspend();
    long now = ticker.getAsLong();
    sessions.stream()
        .filter(session -> !session.isYielding())
        .forEach(session -> session.yieldSlot(now));
    sessions.forEach(session -> session.advance(now));
    release(session -> session.isOver(now));
    return sessions.isEmpty() && (accepting == null || accepted.get() != null);
  }

  /** Closes all sessions, on the thread that closes the connection or after {@link #retire}. */
  @Override
  public void close() {
    if (accepting != null) {
      accepting.dispose();
      accepting = null;
    }
    Accepted late = accepted.getAndSet(null);
    if (late != null && late.client() != null) {
      late.client().close();
    }
    sessions.forEach(LockedSession::close);
    acceptor.close();
  }

  /** The outcome of an accept: a session's client, a failure, a timeout, or nothing. */
  private record Accepted(
      @Nullable ServiceBusReceiverAsyncClient client,
      @Nullable Throwable failure,
      boolean timedOut) {
    static final Accepted NOTHING = new Accepted(null, null, false);
    static final Accepted NO_SESSION = new Accepted(null, null, true);
  }
}
