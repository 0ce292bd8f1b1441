package com.babelqueue.connect.source.servicebus;

import java.time.Clock;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

/**
 * One session from its accept to its release: keeps it locked, and tells when it may give way to
 * another. Closing its link returns the messages that the engine has not seen, in their order and
 * without counting a delivery. Owned by the engine's thread.
 */
final class LockedSession implements CreditedLink {
  /** After so long with credit and without a message, a session has no backlog. */
  private static final Duration QUIET = Duration.ofMillis(100);

  /** Long against the round trips that a change of sessions takes. */
  private static final Duration TURN = Duration.ofSeconds(3);

  /**
   * How long a session that gives way still takes the messages for which it has credit. Service Bus
   * would charge for them twice otherwise. The SDK cannot take credit back, so without this limit a
   * trickle of messages could keep the session locked for minutes.
   */
  private static final Duration LAST_MESSAGES = Duration.ofSeconds(1);

  /** Between two renewals, whatever this machine's clock says, and after one that failed. */
  private static final Duration SHORTEST_PAUSE = Duration.ofMillis(500);

  private final ServiceBusSourceConfig config;
  private final LinkWindows windows;
  private final Clock clock;
  private final MessageStream stream;
  private final Disposable renewal;

  /** Ticker value, like all times here. */
  private final long acceptedAt;

  /** When it was last seen with something to do. */
  private long busyAt;

  /** What {@link MessageStream#handedOn()} was then. */
  private long handedOnBefore;

  /** Null unless it gives way. */
  private @Nullable Long gaveWayAt;

  /**
   * @param open opens the stream of the session that was just accepted
   */
  LockedSession(
      Function<CreditedLink, MessageStream> open,
      ServiceBusSourceConfig config,
      LinkWindows windows,
      Clock clock,
      long now) {
    this.config = config;
    this.windows = windows;
    this.clock = clock;
    this.acceptedAt = now;
    this.busyAt = now;
    this.stream = open.apply(this);
    this.renewal = keepLocked(stream);
    windows.add(this);
  }

  /**
   * The lock belongs to the session: it has to hold while messages are settled quickly, while none
   * comes, and while nobody calls this, as long as the link lives.
   */
  private Disposable keepLocked(MessageStream link) {
    return Mono.defer(link.client()::renewSessionLock)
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

  @Override
  public MessageStream stream() {
    return stream;
  }

  /** Its lock would end with its link, and an idle session is released soon anyway. */
  @Override
  public boolean takeBack() {
    return false;
  }

  /** Notes what has happened since the last call. */
  void advance(long now) {
    if (stream.isBusy() || stream.handedOn() != handedOnBefore) {
      handedOnBefore = stream.handedOn();
      busyAt = now;
    }
    if (gaveWayAt != null && now - gaveWayAt >= LAST_MESSAGES.toNanos()) {
      stream.stopTaking();
    }
    windows.check(this);
  }

  /** Whether a held message holds it up. */
  boolean isPaused() {
    return stream.isPaused();
  }

  /**
   * Whether it may give way because it has nothing to do. One that has brought no message yet waits
   * for the idle timeout: its first message may be slow, and empty sessions must not be accepted in
   * a quick loop.
   */
  boolean isQuiet(long now) {
    return config.quietSessionsGiveWay()
        && stream.handedOn() > 0
        && !stream.isBusy()
        && stream.hasWaitedFor(QUIET, now);
  }

  /** Whether it may give way because it still delivers after a whole turn. */
  boolean hasHadItsTurn(long now) {
    return stream.handedOn() > 0
        && stream.handedOnAt() - acceptedAt >= TURN.toNanos()
        && now - stream.handedOnAt() < TURN.toNanos();
  }

  /** Frees its slot. It gets no more credit, and is over once its messages are settled. */
  void giveWay(long now) {
    gaveWayAt = now;
    windows.remove(this);
  }

  boolean isGivingWay() {
    return gaveWayAt != null;
  }

  /** Whether it is time for {@link #release}. */
  boolean isOver(long now) {
    return !stream.isOpen()
        || (isGivingWay() && !stream.isBusy())
        || now - busyAt >= ServiceBusSourceConfig.SESSION_IDLE.of(config).toNanos();
  }

  /** What it brought and nobody took is free again with the session. */
  void release() {
    renewal.dispose();
    stream.leave();
    windows.remove(this);
  }

  /** On the thread that closes the connection; the allocator may belong to the next one by now. */
  void close() {
    renewal.dispose();
    stream.close();
  }
}
