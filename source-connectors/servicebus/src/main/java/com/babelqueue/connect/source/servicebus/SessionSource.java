package com.babelqueue.connect.source.servicebus;

import com.azure.messaging.servicebus.ServiceBusReceiverAsyncClient;
import com.azure.messaging.servicebus.ServiceBusSessionReceiverAsyncClient;
import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.servicebus.EntityPath;
import com.babelqueue.connect.broker.servicebus.ServiceBusFailures;
import java.time.Clock;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * An entity with sessions: a few of them are read at once, each on a link of its own. Owned by the
 * engine's thread.
 */
final class SessionSource implements EntitySource {
  private final EntityPath entity;
  private final ServiceBusSourceConfig config;
  private final ServiceBusSessionReceiverAsyncClient acceptor;
  private final Inbox inbox;
  private final LinkWindows windows;
  private final Clock clock;
  private final LongSupplier ticker;
  private final EntityPause entityPause;
  private final List<SessionSlot> slots = new ArrayList<>();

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
    int paused = (int) slots.stream().filter(SessionSlot::isPaused).count();
    int wanted =
        Math.min(ServiceBusSourceConfig.MOST_SESSIONS, config.concurrentSessions() + paused);
    while (slots.size() < wanted) {
      slots.add(new SessionSlot());
    }
    int free =
        wanted
            - (int)
                slots.stream()
                    .filter(slot -> slot.stream() != null || slot.accepting != null)
                    .count();
    boolean accepting = false;
    for (SessionSlot slot : slots) {
      boolean used = slot.stream() != null || slot.accepting != null;
      slot.advance(!accepting && (used ? free >= 0 : free > 0));
      accepting |= slot.accepting != null;
      entityPause.reads(slot.stream() != null);
    }
  }

  /** Sessions with unsettled messages stay, since their locks end with their links. */
  @Override
  public void suspend() {
    slots.forEach(SessionSlot::suspend);
  }

  @Override
  public void close() {
    slots.forEach(SessionSlot::close);
    acceptor.close();
  }

  /**
   * Holds one session at a time: it accepts the next one that has messages, reads it until it has
   * been idle for long enough and all is settled, and then leaves it for another.
   *
   * <p>Owned by the engine's thread; the SDK's threads bring accepted sessions through {@link
   * #accepted}.
   */
  private final class SessionSlot implements CreditedLink {
    /** Between two renewals, whatever this machine's clock says, and after one that failed. */
    private static final Duration SHORTEST_PAUSE = Duration.ofMillis(500);

    /** Before a session is asked for again where Service Bus gave none and did not say why. */
    private static final Duration NEXT_ACCEPT = Duration.ofSeconds(1);

    /** Filled by an SDK thread, emptied by the engine's. */
    private final AtomicReference<Accepted> accepted = new AtomicReference<>();

    /** Null unless a session is waited for. */
    private @Nullable Disposable accepting;

    /** Before the next accept. */
    private Duration pause = Duration.ZERO;

    /** Null unless a session is held. */
    private @Nullable MessageStream stream;

    /** Renews the lock of the session that is held. */
    private Disposable renewal = Disposables.disposed();

    /** Written by the engine's thread, read by the SDK's. */
    private volatile boolean suspended;

    /** Ticker value at which the session was last seen with something to do. */
    private long busyAt;

    /** What {@link MessageStream#handedOn()} was then. */
    private long handedOnBefore;

    @Override
    public @Nullable MessageStream stream() {
      return stream;
    }

    boolean isPaused() {
      return stream != null && stream.isPaused();
    }

    /** Its lock would end with its link, and an idle session is left soon anyway. */
    @Override
    public boolean takeBack() {
      return false;
    }

    /**
     * Takes the next step.
     *
     * @param mayAccept whether a new session may be asked for; one slot after the other does, since
     *     idle ones that all ask only make traffic
     */
    void advance(boolean mayAccept) throws BrokerException {
      suspended = false;
      collect();
      if (stream != null && (!stream.isOpen() || isOver(stream))) {
        leave(stream);
      }
      if (stream == null && accepting == null && mayAccept && entityPause.isOver()) {
        accepting =
            acceptor
                .acceptNextSession()
                .delaySubscription(pause)
                .subscribe(
                    client -> bring(new Accepted(client, null)),
                    cause -> bring(new Accepted(null, cause)));
      }
      if (stream != null) {
        windows.check(this);
      }
    }

    /** An SDK thread brings the outcome; a session that nobody wants any more is free at once. */
    private void bring(Accepted result) {
      if (suspended && result.client() != null) {
        Schedulers.boundedElastic().schedule(result.client()::close);
        accepted.set(Accepted.NOTHING);
      } else {
        accepted.set(result);
      }
      inbox.signalChange();
    }

    private void collect() throws BrokerException {
      Accepted result = accepted.getAndSet(null);
      if (result == null) {
        return;
      }
      accepting = null;
      boolean inVain = ServiceBusFailures.isWithoutSession(result.failure());
      pause = inVain ? NEXT_ACCEPT : Duration.ZERO;
      if (result.failure() != null && !inVain) {
        entityPause.begin("accepting a session of", result.failure());
      }
      if (result.client() == null) {
        return;
      }
      stream = MessageStream.open(this, entity, result.client(), inbox, entityPause.linkTimeout());
      windows.add(this);
      renewal = keepLocked(result.client(), stream);
      busyAt = ticker.getAsLong();
    }

    /**
     * The lock belongs to the session: it has to hold while messages are settled quickly, while
     * none comes, and while nobody calls this, as long as the link lives.
     */
    private Disposable keepLocked(ServiceBusReceiverAsyncClient session, MessageStream link) {
      return Mono.defer(session::renewSessionLock)
          .map(until -> lockDuration(until).dividedBy(2))
          .onErrorReturn(SHORTEST_PAUSE)
          .flatMap(half -> Mono.delay(half.compareTo(SHORTEST_PAUSE) < 0 ? SHORTEST_PAUSE : half))
          .repeat(link::isOpen)
          .subscribe();
    }

    private Duration lockDuration(OffsetDateTime until) {
      Duration configured = config.lockDuration();
      return configured.isZero() ? LockDurations.left(clock, until) : configured;
    }

    private boolean isOver(MessageStream held) {
      long now = ticker.getAsLong();
      if (held.isBusy() || held.handedOn() != handedOnBefore) {
        busyAt = now;
        handedOnBefore = held.handedOn();
      }
      return now - busyAt >= ServiceBusSourceConfig.SESSION_IDLE.of(config).toNanos();
    }

    /** An accept under way stays so, for the SDK cannot take it back from the broker. */
    void suspend() {
      suspended = true;
      if (stream != null && !stream.isBusy()) {
        leave(stream);
      }
    }

    /** What it brought and nobody took is free again with the session. */
    private void leave(MessageStream held) {
      renewal.dispose();
      held.leave();
      windows.remove(this);
      stream = null;
    }

    /** On the thread that closes the connection. */
    void close() {
      if (accepting != null) {
        accepting.dispose();
        accepting = null;
      }
      Accepted late = accepted.getAndSet(null);
      if (late != null && late.client() != null) {
        late.client().close();
      }
      // The allocator may belong to the next connection by now.
      renewal.dispose();
      if (stream != null) {
        stream.close();
      }
    }

    /** The outcome of an accept: a client, why there is none, or nothing to tell. */
    private record Accepted(
        @Nullable ServiceBusReceiverAsyncClient client, @Nullable Throwable failure) {
      static final Accepted NOTHING = new Accepted(null, null);
    }
  }
}
