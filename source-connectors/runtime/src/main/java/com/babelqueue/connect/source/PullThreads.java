package com.babelqueue.connect.source;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.CallPool;
import com.babelqueue.connect.broker.Causes;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.source.flow.PullCredit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Who pulls from which queue of a {@link PullReceiver}, between an open and a close. Each pull that
 * ends has the next one begun. Thread-safe.
 */
final class PullThreads {
  /** A stop sits such a wait out. */
  static final Duration SHORT_WAIT = Duration.ofSeconds(1);

  private static final EscapingLogger LOG = EscapingLogger.of(PullThreads.class);

  /** Each pull in vain makes the next one wait twice as long, up to about half a minute. */
  private static final int MOST_DOUBLINGS = 5;

  /** A thread that overstays is left to end by itself. */
  private static final long END_SECONDS = 2;

  /** Between two looks at idle queues; a thousand of them make it four times as long. */
  private static final int PAUSE_MILLIS = 50;

  private final PullReceiver<?> receiver;
  private final List<String> queues;
  private final PullCredit credit;
  private final String name;
  private final boolean takesTurns;
  private final int mostExtra;
  private final int batch;
  private final PullReceiver.@Nullable LongPoll longPoll;
  private final ExecutorService threads;

  /** Begins the long polls, or looks at all idle queues together. */
  private final ExecutorService forIdle;

  /** How many pulls there are beyond one for each queue. */
  private final AtomicInteger extra = new AtomicInteger();

  /** Queues whose last pull brought nothing, on their way to {@link #watch}. */
  private final BlockingQueue<String> emptied = new LinkedBlockingQueue<>();

  /** What deliveries call the {@link #queues}. */
  private final List<String> deliveryQueues;

  /** By those names. Written by the engine's thread, under this. */
  private volatile Set<String> paused = Set.of();

  /** The pulls that wait for their queue to be resumed; guarded by this. */
  private final List<QueuePulls> parked = new ArrayList<>();

  PullThreads(PullReceiver<?> receiver, List<String> queues, PullCredit credit, String name) {
    this.receiver = receiver;
    this.queues = queues;
    this.deliveryQueues = receiver.config.deliveryQueues();
    this.credit = credit;
    this.name = name;
    this.takesTurns = receiver.pullThreads() < queues.size();
    this.mostExtra = receiver.extraPulls();
    this.batch = receiver.pullBatch();
    this.longPoll = receiver.longPoll();
    this.threads = CallPool.of(Math.max(1, receiver.pullThreads() + mostExtra), name);
    this.forIdle = CallPool.of(1, name + "-idle");
  }

  void start() {
    // Nothing is known of a queue yet, so it begins as an empty one.
    if (watches()) {
      emptied.addAll(queues);
      run(forIdle, this::watch);
    } else {
      queues.forEach(queue -> begin(new QueuePulls(queue), 1));
    }
  }

  /** See {@link Receiver#pauseQueues}. */
  synchronized void pause(Set<String> names) {
    if (!names.equals(paused)) {
      paused = names;
      parked.forEach(pulls -> begin(pulls, 0));
      parked.clear();
    }
  }

  /** Ends the pull of a paused queue before it asks, and returns its credit. */
  private boolean parks(QueuePulls pulls, int slots) {
    if (paused.isEmpty()) {
      return false;
    }
    synchronized (this) {
      if (!paused.contains(deliveryQueues.get(queues.indexOf(pulls.queue())))) {
        return false;
      }
      parked.add(pulls);
    }
    credit.complete(slots, List.of());
    return true;
  }

  private boolean watches() {
    return takesTurns && longPoll == null;
  }

  /**
   * @param inVain how many pulls in a row have brought nothing
   */
  private void begin(QueuePulls pulls, int inVain) {
    PullReceiver.LongPoll poll = longPoll;
    if (inVain > 0 && poll != null) {
      run(forIdle, () -> await(poll, pulls, inVain));
    } else {
      run(threads, () -> pull(pulls, inVain));
    }
  }

  private void run(ExecutorService on, Work work) {
    on.execute(() -> reporting(work));
  }

  private void reporting(Work work) {
    try {
      work.run();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (BrokerException | RuntimeException | Error e) {
      credit.signal().fail(e);
    }
  }

  private void pull(QueuePulls pulls, int first) throws BrokerException, InterruptedException {
    for (int inVain = first; ; inVain = 0) {
      int slots = inVain == 0 ? credit.acquire(batch) : credit.acquireForEmptyQueue(batch);
      if (slots == PullCredit.CLOSED || parks(pulls, slots)) {
        return;
      }
      boolean othersWait = takesTurns || (inVain == 0 && credit.waiting() > 0);
      Duration wait = othersWait ? Duration.ZERO : patience(inVain);
      List<Delivery> got = List.of();
      try {
        got = receiver.pull(pulls.queue(), Math.max(1, slots), wait);
      } finally {
        credit.complete(slots, got);
      }
      if (!continues(pulls, slots, got.size())) {
        return;
      }
      // A queue with messages keeps its thread unless others need it: a switch costs a wakeup.
      if (takesTurns || got.isEmpty()) {
        beginNext(pulls, inVain, got.size());
        return;
      }
    }
  }

  private void await(PullReceiver.LongPoll poll, QueuePulls pulls, int inVain)
      throws InterruptedException {
    int slots = credit.acquireForEmptyQueue(batch);
    if (slots == PullCredit.CLOSED || parks(pulls, slots)) {
      return;
    }
    // Short waits are for a quiet stop; of many queues each would be paid for many times.
    Duration wait = patience(takesTurns ? MOST_DOUBLINGS + 1 : inVain);
    Future<?> unused =
        poll.begin(pulls.queue(), Math.max(1, slots), wait)
            .whenComplete(
                (got, failure) ->
                    reporting(
                        () -> {
                          credit.complete(slots, failure == null ? got : List.of());
                          if (failure != null) {
                            throw Causes.find(failure, BrokerException.class)
                                .orElseThrow(() -> new IllegalStateException(failure));
                          }
                          if (continues(pulls, slots, got.size())) {
                            beginNext(pulls, inVain, got.size());
                          }
                        }));
  }

  /** Adds a pull where they come back full; returns false where this one is one too many. */
  private boolean continues(QueuePulls pulls, int slots, int got) {
    if (got >= batch) {
      // There is more, and where slots are left for it, the calls are what holds it up.
      if (credit.hasSpareCredit()
          && extra.getAndUpdate(count -> Math.min(mostExtra, count + 1)) < mostExtra) {
        pulls.count().incrementAndGet();
        begin(pulls, 0);
      }
    } else if (got <= slots / 2
        && pulls.count().getAndUpdate(count -> Math.max(1, count - 1)) > 1) {
      extra.decrementAndGet();
      return false;
    }
    return true;
  }

  private void beginNext(QueuePulls pulls, int inVain, int got) {
    if (got == 0 && watches()) {
      emptied.add(pulls.queue());
    } else {
      begin(pulls, got == 0 ? Math.min(inVain, MOST_DOUBLINGS) + 1 : 0);
    }
  }

  /** Polls the empty queues together, and resumes the pulls of those that have messages again. */
  private void watch() throws BrokerException, InterruptedException {
    Set<String> idle = new LinkedHashSet<>();
    while (credit.acquireForEmptyQueue(0) != PullCredit.CLOSED) {
      emptied.drainTo(idle);
      Set<String> filled = Set.of();
      try {
        filled = receiver.filled(List.copyOf(idle));
      } finally {
        credit.complete(0, List.of());
      }
      idle.removeAll(filled);
      filled.forEach(queue -> begin(new QueuePulls(queue), 0));
      if (credit.waiting() == 0 && !idle.isEmpty()) {
        String longestIdle = idle.iterator().next();
        idle.remove(longestIdle);
        begin(new QueuePulls(longestIdle), 1);
      }
      Thread.sleep(PAUSE_MILLIS * (1_000L + 3L * idle.size()) / 1_000);
    }
  }

  private static Duration patience(int inVain) {
    return SHORT_WAIT.multipliedBy(1L << Math.min(Math.max(0, inVain - 1), MOST_DOUBLINGS));
  }

  /**
   * Ends all threads, and waits for that for a moment.
   *
   * @param disconnect not every client's blocked call heeds an interrupt; none outlives its
   *     connection
   */
  void end(Runnable disconnect) {
    threads.shutdownNow();
    forIdle.shutdownNow();
    disconnect.run();
    try {
      if (!threads.awaitTermination(END_SECONDS, TimeUnit.SECONDS)
          || !forIdle.awaitTermination(END_SECONDS, TimeUnit.SECONDS)) {
        LOG.warn("Threads {}-* have not ended yet and are left to end by themselves", name);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * The pulls of a queue.
   *
   * @param count how many there are, at least one
   */
  private record QueuePulls(String queue, AtomicInteger count) {
    QueuePulls(String queue) {
      this(queue, new AtomicInteger(1));
    }
  }

  /** What a pull thread does. */
  @FunctionalInterface
  private interface Work {
    void run() throws BrokerException, InterruptedException;
  }
}
