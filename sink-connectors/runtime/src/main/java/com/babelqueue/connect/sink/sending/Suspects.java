package com.babelqueue.connect.sink.sending;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.logging.EscapingLogger;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Singles out a message with which the connection ends each time, such as one that the client
 * writes and the broker cannot decode. After a lost connection one message goes alone; one that has
 * ended it twice that way steps aside. As soon as another has its answer, which tells an outage
 * from a message at fault, it has a last chance. Owned by the task's thread.
 */
final class Suspects {
  private static final EscapingLogger LOG = EscapingLogger.of(Suspects.class);

  private static final int ENDINGS = 2;

  private final List<PendingMessage> aside = new ArrayList<>();

  /** Whether no outage, but a client that did not expect what it was given, ends the connection. */
  private boolean clientFailed;

  /** Perhaps for what one message holds, and then the others must not suffer. */
  BrokerException clientFailed(Throwable cause) {
    clientFailed = true;
    LOG.debug("The client failed", cause);
    return BrokerException.outage(
        "the client failed unexpectedly (" + cause.getClass().getSimpleName() + ")", cause);
  }

  /**
   * Judges a message that was in flight alone when the connection ended.
   *
   * @param othersWait whether there is another one to try
   */
  Verdict judge(PendingMessage alone, boolean othersWait) {
    alone.endings++;
    boolean certain = clientFailed && alone.endings >= ENDINGS;
    clientFailed = false;
    if (alone.hasLastChance || certain) {
      return Verdict.AT_FAULT;
    }
    if (alone.endings < ENDINGS || !othersWait) {
      return Verdict.AGAIN;
    }
    aside.add(alone);
    alone.overtaken = true;
    return Verdict.ASIDE;
  }

  boolean hasClientFailed() {
    return clientFailed;
  }

  boolean isEmpty() {
    return aside.isEmpty();
  }

  /**
   * Gives back those that stepped aside.
   *
   * @param proven whether the connection has been seen to work, so that this is their last chance
   */
  List<PendingMessage> release(boolean proven) {
    List<PendingMessage> released = List.copyOf(aside);
    aside.clear();
    released.forEach(pending -> pending.hasLastChance = proven);
    return released;
  }

  /** Takes out those that satisfy a condition. */
  List<PendingMessage> remove(Predicate<PendingMessage> condition) {
    // Asked for each message that was sent.
    if (aside.isEmpty()) {
      return List.of();
    }
    List<PendingMessage> removed = aside.stream().filter(condition).toList();
    aside.removeAll(removed);
    return removed;
  }

  /** What is to happen to a message. */
  enum Verdict {
    /** It is sent again like any other. */
    AGAIN,
    /** It waits here. */
    ASIDE,
    /** It is never sent again. */
    AT_FAULT
  }
}
