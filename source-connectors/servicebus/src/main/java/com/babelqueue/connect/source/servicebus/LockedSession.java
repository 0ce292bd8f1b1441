package com.babelqueue.connect.source.servicebus;

import java.time.Clock;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

/**
 * An accepted Service Bus session. Renews the session's lock, and reports when the session may be
 * released in favour of another (yield). Closing its link requeues its unsettled messages, in order
 * and without raising their delivery count. Owned by the engine's thread.
 */
final class LockedSession implements CreditedLink {
  /** How long a session with credit must stay silent to count as empty. */
  private static final Duration QUIET = Duration.ofMillis(100);

  /** A busy session's time slice, long enough to make the cost of switching sessions negligible. */
  private static final Duration TIME_SLICE = Duration.ofSeconds(3);

  /**
   * How long a yielding session still takes messages that it has already requested, so that Service
   * Bus does not bill them twice. The SDK cannot revoke credit, so without this limit a trickle of
   * messages could keep the session locked for minutes.
   */
  private static final Duration LAST_MESSAGES = Duration.ofSeconds(1);

  /**
   * The minimum time between lock renewals, even if the local clock is wrong. It is also the wait
   * after a failed renewal.
   */
  private static final Duration MIN_RENEWAL_INTERVAL = Duration.ofMillis(500);

  private final ServiceBusSourceConfig config;
  private final LinkWindows windows;
  private final Clock clock;
  private final MessageStream stream;
  private final Disposable renewal;

  /** When the session was accepted. All times here are ticker values. */
  private final long acceptedAt;

  /** When the session was last seen busy. */
  private long busyAt;

  /** The value of {@link MessageStream#delivered()} at {@link #busyAt}. */
  private long deliveredBefore;

  /** When the session began to yield; null before that. */
  private @Nullable Long yieldedAt;

  /**
   * Opens the stream of a newly accepted session with {@code open}, and starts renewing its lock.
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
   * Renews the session's lock in the background while the link is open, even while no messages
   * arrive or the engine is not polling.
   */
  private Disposable keepLocked(MessageStream link) {
    return Mono.defer(link.client()::renewSessionLock)
        .map(until -> lockDuration(until).dividedBy(2))
        .onErrorReturn(MIN_RENEWAL_INTERVAL)
        .flatMap(half ->
            Mono.delay(half.compareTo(MIN_RENEWAL_INTERVAL) < 0 ? MIN_RENEWAL_INTERVAL : half))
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

  /**
   * Never revokes credit: revoking closes the link, which would end the session's lock, and an idle
   * session is released soon anyway.
   */
  @Override
  public boolean revokeCredit() {
    return false;
  }

  /**
   * Updates the session's activity, and stops taking messages {@link #LAST_MESSAGES} after the
   * session began to yield.
   */
  void advance(long now) {
    if (stream.isBusy() || stream.delivered() != deliveredBefore) {
      deliveredBefore = stream.delivered();
      busyAt = now;
    }
    if (yieldedAt != null && now - yieldedAt >= LAST_MESSAGES.toNanos()) {
      stream.stopTaking();
    }
    windows.check(this);
  }

  /** Whether this session is blocked by a message that the engine holds back. */
  boolean isPaused() {
    return stream.isPaused();
  }

  /**
   * Whether the session may yield because it is idle. A session that has delivered no message yet
   * waits for the idle timeout: its first message may be slow, and empty sessions must not be
   * accepted in a tight loop.
   */
  boolean isQuiet(long now) {
    return config.quietSessionsYield()
        && stream.delivered() > 0
        && !stream.isBusy()
        && stream.hasWaitedFor(QUIET, now);
  }

  /** Whether the session may yield because it still delivers after a whole time slice. */
  boolean hasHadItsTurn(long now) {
    return stream.delivered() > 0
        && stream.deliveredAt() - acceptedAt >= TIME_SLICE.toNanos()
        && now - stream.deliveredAt() < TIME_SLICE.toNanos();
  }

  /** Starts to yield: this session gets no more credit, and ends once its messages are settled. */
  void yieldSlot(long now) {
    yieldedAt = now;
    windows.remove(this);
  }

  boolean isYielding() {
    return yieldedAt != null;
  }

  boolean isOver(long now) {
    return !stream.isOpen()
        || (isYielding() && !stream.isBusy())
        || now - busyAt >= ServiceBusSourceConfig.SESSION_IDLE.of(config).toNanos();
  }

  /** Releases the session, and with it the messages that the engine has not taken. */
  void release() {
    renewal.dispose();
    stream.leave();
    windows.remove(this);
  }

  /**
   * Closes the session on the thread that closes the connection. Does not touch the {@code
   * CreditAllocator}, which the next connection may already be using.
   */
  void close() {
    renewal.dispose();
    stream.close();
  }
}
