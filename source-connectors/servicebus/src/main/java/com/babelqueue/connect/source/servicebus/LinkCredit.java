package com.babelqueue.connect.source.servicebus;

import java.time.Duration;
import java.util.List;
import java.util.function.IntSupplier;

/**
 * Deals free slots out to links. What a link was asked for is kept for it until it comes, so links
 * that bring nothing get next to nothing: one message where there are many of them, which then
 * takes no slot from the others. Owned by the engine's thread.
 */
final class LinkCredit {
  /** A link that has brought nothing for so long is idle. */
  private static final Duration IDLE = Duration.ofSeconds(1);

  /** The part of the free slots that is kept for idle links, all together. */
  private static final int FOR_IDLE_LINKS = 4;

  /** So long idle links may go unseen while others are busy. */
  static final Duration ROUND = Duration.ofMillis(50);

  /** To look at so many links for every few messages costs nothing. */
  private static final int FEW = 16;

  /** The most that one link can be asked for. */
  private final int most;

  /** The links that were busy at the last deal to all; empty where there are few links anyway. */
  private List<? extends Link> busyLinks = List.of();

  /** The slots that the others had then. */
  private int keptForIdle;

  /** Ticker value of that deal. */
  private long dealtAt;

  /** Which link is asked first next time. */
  private int turn;

  /**
   * @param most what the SDK can buffer for one link
   */
  LinkCredit(int most) {
    this.most = most;
  }

  /**
   * Asks links for messages.
   *
   * @param slots free slots, those included that messages take which are on their way or buffered
   * @param buffered how many messages wait to be taken
   * @param now ticker value
   */
  void deal(List<? extends Link> links, int slots, IntSupplier buffered, long now) {
    keptForIdle = share(links, slots, buffered, now);
    long since = now - IDLE.toNanos();
    busyLinks =
        links.size() <= FEW
            ? List.of()
            : links.stream().filter(link -> link.hasBrought(since)).toList();
    dealtAt = now;
  }

  /**
   * The same for the links that were busy a moment ago, so that a thousand idle ones cost them no
   * time.
   *
   * @return false when it is time to {@link #deal} to all instead
   */
  boolean dealToBusy(int slots, IntSupplier buffered, long now) {
    if (busyLinks.isEmpty()
        || now - dealtAt >= ROUND.toNanos()
        || !busyLinks.stream().allMatch(Link::isReady)) {
      return false;
    }
    share(busyLinks, slots - keptForIdle, buffered, now);
    return true;
  }

  /** Returns the slots that idle links have. */
  private int share(List<? extends Link> links, int slots, IntSupplier buffered, long now) {
    if (slots <= 0) {
      return 0;
    }
    long since = now - IDLE.toNanos();
    int busy = (int) links.stream().filter(link -> link.hasBrought(since)).count();
    int idleParts = FOR_IDLE_LINKS * Math.max(1, links.size() - busy);
    int ofIdle = slots / idleParts;
    int room = slots;
    for (Link link : links) {
      room -= kept(link, ofIdle == 0 && !link.hasBrought(since));
    }
    // Last, so that a message that comes in between is counted twice and not left out.
    room -= buffered.getAsInt();
    turn++;
    for (int i = 0; i < links.size(); i++) {
      Link link = links.get((i + turn) % links.size());
      boolean idle = !link.hasBrought(since);
      // A link's first message may have come since they were counted.
      int parts = idle ? idleParts : Math.max(1, busy);
      int share = Math.max(1, Math.min(Math.min(most, slots / parts), link.fitting(parts)));
      int wanted = Math.min(share - link.outstanding(), Math.max(1, room));
      // One message may come of each: who is asked first must not keep the others out for ever.
      if (wanted > 0 && (room > 0 || (link.outstanding() == 0 && !link.isWaitedFor()))) {
        link.ask(wanted, now);
        room -= idle && ofIdle == 0 ? wanted - 1 : wanted;
      }
    }
    if (room <= 0) {
      // One at a time, since each costs a few round trips. What comes to a link that is gone stays
      // locked for long, so none is taken back that messages may be on their way to.
      links.stream()
          .filter(link -> !link.hasBrought(since) && !link.wasAsked(since))
          .filter(link -> link.outstanding() > Math.max(1, ofIdle))
          .findFirst()
          .ifPresent(Link::takeBack);
    }
    return links.stream()
        .filter(link -> !link.hasBrought(since))
        .mapToInt(link -> kept(link, ofIdle == 0))
        .sum();
  }

  private static int kept(Link link, boolean oneIsFree) {
    return Math.max(0, link.outstanding() - (oneIsFree ? 1 : 0));
  }

  /** A link to an entity or session. */
  interface Link {

    /** Whether it can be given credit: a request made earlier, or after its end, would get lost. */
    boolean isReady();

    /** How many messages like its last ones fit into one of so many parts of the free bytes. */
    int fitting(int parts);

    /** How many messages it was asked for that have not come. */
    int outstanding();

    /** Whether a message has come since then, a ticker value. */
    boolean hasBrought(long since);

    /** Whether messages that it brought have still to be taken. */
    boolean isWaitedFor();

    /** Whether it was asked for messages since then, a ticker value. */
    boolean wasAsked(long since);

    /** Asks for more at this ticker value. */
    void ask(int count, long now);

    /** Takes back what it was asked for, if that is possible. */
    void takeBack();
  }
}
