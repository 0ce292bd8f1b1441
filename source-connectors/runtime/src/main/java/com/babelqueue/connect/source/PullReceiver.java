package com.babelqueue.connect.source;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.source.flow.ByteBudget;
import com.babelqueue.connect.source.flow.PullCredit;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Adapts a thread-safe client that blocks in its receive call (long polling) to {@link Receiver}:
 * threads of its own pull, so that waiting for messages never delays a settlement, and pulling the
 * next batch overlaps with settling the last. A queue has one, and more while its pulls come back
 * full and there are slots for further ones, as far as {@link #extraPulls} allows.
 *
 * <p>Where the broker can say of many queues at once which have messages, {@link #pullThreads} may
 * be fewer than there are queues. They take turns with those that have some, and one more thread
 * looks at all others together, so that an idle queue costs neither a thread nor a connection. The
 * same goes for threads where the client has a {@link #longPoll}.
 *
 * <p>A pull is made only against an allowance that {@link #receive} grants from the engine's free
 * slots, so the bound on deliveries in flight holds for the pull threads too. {@link #suspend()}
 * takes the allowance away; a pull that is under way then still ends in the buffer.
 *
 * <p>Subclasses implement {@link #connect}, {@link #pull}, {@link #pullBatch} and {@link
 * #disconnect}; {@code pull} and {@link #filled} run on pull threads, everything else on the
 * engine's.
 *
 * @param <C> the broker's own settings
 */
public abstract class PullReceiver<C extends SourceConfig> extends QueueReceiver<C> {

  private final String threadName;
  private final ByteBudget budget;

  /** That of the last connection; replaced by the engine's thread, read by any. */
  private volatile PullCredit credit;

  /** Null while closed; owned by the engine's thread. */
  private @Nullable PullThreads threads;

  /**
   * @param config the task's settings
   * @param threadName the prefix of the pull threads' names
   */
  protected PullReceiver(C config, String threadName) {
    super(config);
    this.threadName = threadName;
    this.budget = new ByteBudget(SourceConfig.MAX_IN_FLIGHT_BYTES.of(config));
    this.credit = new PullCredit(1, budget);
  }

  /** Counts what was pulled and not yet received by the engine. */
  protected final ByteBudget budget() {
    return budget;
  }

  /**
   * Connects and checks that every queue exists.
   *
   * @throws BrokerException when the broker cannot be reached or refuses the settings
   */
  protected abstract void connect() throws BrokerException;

  /**
   * Asks the broker once for messages of a queue and waits for them. Called on a pull thread, and
   * by no two at once for the same queue unless {@link #extraPulls} allows it.
   *
   * @param max the most messages to ask for, from 1 to {@link #pullBatch()}
   * @param wait how long to wait for the first message at the most: not at all while other queues
   *     want the slots or the thread that are kept for this pull, and the longer, the longer the
   *     queue has been empty; a subclass may shorten it
   * @return what came, in the broker's order; empty when nothing did
   * @throws BrokerException on an outage or a misconfiguration
   * @throws InterruptedException when the receiver is being closed
   */
  protected abstract List<Delivery> pull(String queue, int max, Duration wait)
      throws BrokerException, InterruptedException;

  /** The most messages that one pull may ask for. */
  protected abstract int pullBatch();

  /**
   * How many pulls may be under way beyond one for each queue. None, by default: several at once
   * would cost a queue its order.
   */
  protected int extraPulls() {
    return 0;
  }

  /**
   * How many threads pull. One for each queue, by default; fewer need {@link #filled} or {@link
   * #longPoll}.
   */
  protected int pullThreads() {
    return config.queues().size();
  }

  /**
   * Asks the broker which of many queues have messages, without taking any and without a wait. Each
   * queue is pulled from now and then all the same, so a message that this cannot see comes late,
   * but comes.
   *
   * @throws BrokerException on an outage; what is wrong with one queue is for its next pull to say
   */
  protected Set<String> filled(List<String> idle) throws BrokerException {
    return Set.copyOf(idle);
  }

  /**
   * How empty queues are waited for without a thread, until the next disconnect; by default null,
   * for no way.
   */
  protected @Nullable LongPoll longPoll() {
    return null;
  }

  /**
   * Hears what the engine has from now on; what was pulled beside it when a connection was lost it
   * never got. Engine's thread. Does nothing by default.
   */
  protected void handedOver(List<Delivery> deliveries) {}

  private List<Delivery> handOver(List<Delivery> deliveries) {
    handedOver(deliveries);
    return deliveries;
  }

  /** Closes the client, which ends pulls that are under way; never throws. */
  protected abstract void disconnect();

  @Override
  public final void open() throws BrokerException {
    connect();
    credit = new PullCredit(config.queues().size(), budget);
    threads = new PullThreads(this, config.queues(), credit, threadName);
    threads.start();
  }

  @Override
  public final List<Delivery> receive(int maxMessages, long maxBytes, Duration wait)
      throws BrokerException, InterruptedException {
    return handOver(credit.take(maxMessages, maxBytes, wait));
  }

  @Override
  public boolean readAhead(long bytes) {
    return true;
  }

  @Override
  public long takeRequeued() {
    return budget.takeRequeued();
  }

  /** Each pull is answered, or fails. */
  @Override
  public final boolean mayBeStalled() {
    return false;
  }

  @Override
  public final void wakeup() {
    credit.signal().wakeup();
  }

  @Override
  public final void suspend() {
    credit.suspend();
  }

  @Override
  public void pauseQueues(Set<String> queues) {
    if (threads != null) {
      threads.pause(queues);
    }
  }

  @Override
  public final List<Delivery> late() throws BrokerException {
    return handOver(credit.takeBuffered(Integer.MAX_VALUE));
  }

  @Override
  public final List<Delivery> drain(Duration wait) throws BrokerException, InterruptedException {
    return handOver(credit.drain(wait));
  }

  @Override
  public final void close() {
    credit.close();
    PullThreads ending = threads;
    threads = null;
    if (ending == null) {
      disconnect();
    } else {
      ending.end(this::disconnect);
    }
  }

  /** A pull that keeps no thread waiting. */
  @FunctionalInterface
  protected interface LongPoll {
    /**
     * Begins what {@link PullReceiver#pull} does, and may fail with the same {@link
     * BrokerException}.
     */
    CompletableFuture<List<Delivery>> begin(String queue, int max, Duration wait);
  }
}
