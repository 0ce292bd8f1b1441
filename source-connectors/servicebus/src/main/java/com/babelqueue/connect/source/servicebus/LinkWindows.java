package com.babelqueue.connect.source.servicebus;

import com.babelqueue.connect.source.SourceConfig;
import com.babelqueue.connect.source.flow.CreditAllocator;
import com.babelqueue.connect.source.flow.CreditAllocator.Grant;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Grants one connection's links the credit that the {@link CreditAllocator} assigns, within the
 * engine's free capacity. Owned by the engine's thread.
 */
final class LinkWindows {

  private static final int SESSION_PARTS = 4;

  private final CreditAllocator<CreditedLink> allocator;
  private final Inbox inbox;
  private final long maxInFlightBytes;

  /** The SDK's limit of messages in transit on one link. */
  private final int maxOutstanding;

  private final Set<CreditedLink> links = new HashSet<>();

  /**
   * The links that may have less credit than their window, in round-robin order; idle links are
   * excluded.
   */
  private final Set<CreditedLink> lacking = new LinkedHashSet<>();

  LinkWindows(ServiceBusSourceConfig config, CreditAllocator<CreditedLink> allocator, Inbox inbox) {
    this.inbox = inbox;
    this.maxInFlightBytes = SourceConfig.MAX_IN_FLIGHT_BYTES.of(config);
    this.maxOutstanding = config.maxOutstanding();
    this.allocator = allocator;
    allocator.restart(List.of());
  }

  void add(CreditedLink link) {
    links.add(link);
    allocator.add(link);
  }

  void remove(CreditedLink link) {
    links.remove(link);
    lacking.remove(link);
    allocator.remove(link);
  }

  /** Whether a link is waiting for credit, so that {@link #grant} must run again soon. */
  boolean hasWaiting() {
    return allocator.hasWaiting();
  }

  /**
   * Makes the next {@link #grant} check a link's credit, since the link may have been reopened
   * without any.
   */
  void check(CreditedLink link) {
    if (links.contains(link)) {
      lacking.add(link);
    }
  }

  /** Records that the engine has taken a message of this link. */
  void received(CreditedLink link, int bytes, boolean redelivered, long now) {
    allocator.received(link, bytes, redelivered, now);
    check(link);
  }

  /** Adjusts the windows and refills their credit, within the engine's free capacity. */
  void grant(int freeMessages, long freeBytes, long now) {
    if (freeMessages <= 0) {
      return;
    }
    double freePart = Math.min(1, (double) freeBytes / maxInFlightBytes);
    int slots = Math.min(freeMessages, Math.max(1, (int) (allocator.capacity() * freePart)));
    for (Grant<CreditedLink> grant :
        allocator.due(Math.max(0, allocator.safeCapacity() - slots), now)) {
      CreditedLink link = grant.queue();
      MessageStream stream = link.stream();
      if (grant.window() > 0) {
        allocator.granted(link, grant.window(), now);
        lacking.add(link);
      } else if (stream == null || stream.outstanding() == 0 || link.revokeCredit()) {
        allocator.ended(link);
      }
    }
    fill(slots - Math.max(0, inbox.expected() - (allocator.isMany() ? links.size() : 0)), now);
  }

  private void fill(int free, long now) {
    for (CreditedLink link : List.copyOf(lacking)) {
      MessageStream stream = link.stream();
      if (stream == null || !stream.isReady()) {
        lacking.remove(link);
        continue;
      }
      if (stream.isPaused()
          || (allocator.hasPaused() && allocator.isPaused(stream.entity().toString()))) {
        continue;
      }
      int expected = inbox.expected(stream);
      int missing =
          Math.min(window(link, stream) - expected, maxOutstanding - stream.outstanding());
      // Each link may always get one message, so that the first links cannot starve the others.
      int count = Math.min(missing, Math.max(free, expected == 0 ? 1 : 0));
      if (count > 0) {
        inbox.ask(stream, count, now);
        free -= count;
      }
      if (count > 0 || missing <= 0) {
        lacking.remove(link);
      }
      if (count < missing) {
        lacking.add(link);
      }
    }
  }

  /**
   * Returns a link's window. A session's window is capped, because if the engine holds back one
   * message, the session's other messages wait and occupy capacity.
   */
  private int window(CreditedLink link, MessageStream stream) {
    int window = allocator.window(link);
    return stream.isSession()
        ? Math.min(window, Math.max(1, allocator.capacity() / SESSION_PARTS))
        : window;
  }
}
