package com.babelqueue.connect.source.rabbitmq;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.rabbitmq.RabbitMqFailures;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.flow.CreditAllocator;
import com.babelqueue.connect.source.flow.CreditAllocator.Grant;
import com.babelqueue.connect.source.flow.PrefetchBuffer;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.DefaultConsumer;
import com.rabbitmq.client.Envelope;
import com.rabbitmq.client.ShutdownSignalException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The consumers of a connection, one per queue, with prefetch windows from the {@link
 * CreditAllocator}. AMQP fixes the prefetch when a consumer starts, so changing a window replaces
 * the consumer. A quorum queue requeues what is in transit to a cancelled consumer, out of order
 * and with a raised delivery count. So a consumer is replaced only when it is idle or its window is
 * full.
 *
 * <p>Cancelling a consumer has side effects on two kinds of queue (SOURCE-19). On a
 * single-active-consumer queue, the consumer is therefore kept. On a queue that may be auto-delete,
 * the new consumer starts before the old one ends. While such a queue has no window, a
 * <b>placeholder</b> consumer with a prefetch of one prevents its deletion.
 *
 * <p>Waiting for each consumer's response would cost a round trip per queue. So normally only a
 * channel's first consumer is registered with the client; the others, in {@link #unregistered}, use
 * no-wait. The registered consumer is cancelled last, and the response confirms that all have
 * ended.
 *
 * <p>Owned by the engine's thread.
 */
final class ChannelConsumers {

  /** The time within which a broker delivers the messages that new credit allows. */
  static final Duration CREDIT_SPENT = Duration.ofSeconds(2);

  /** The longest wait from the broker's cancel response to the consumer's last callback. */
  private static final Duration CANCEL_WAIT = Duration.ofSeconds(5);

  /** Limits the backoff of {@link #awaitUsedUp} to nearly a minute. */
  private static final int MAX_BACKOFF_DOUBLINGS = 8;

  /** The longest wait for the remaining channels' responses after one channel has responded. */
  private static final Duration RESPONSE_WAIT = Duration.ofSeconds(30);

  /** The arguments of a consumer to which a classic queue of RabbitMQ 3 sends nothing. */
  private static final Map<String, Object> NO_CREDIT =
      Map.of("x-credit", Map.of("credit", 0L, "drain", false));

  /** The tag of the consumer that only joins and leaves; see {@link #cancel}. */
  private static final String PASSING_TAG = "babelqueue-passing";

  private final QueueChannels channels;
  private final long epoch;
  private final PrefetchBuffer<Delivery> buffer;
  private final CreditAllocator<String> credit;
  private final InspectedQueues inspected;
  private final RabbitMqFailures failures;
  private final Map<String, Running> running = new HashMap<>();

  /**
   * The consumers started with no-wait, by tag. Includes ended consumers, which may still get
   * deliveries. The client's threads read it.
   */
  private final Map<String, QueueConsumer> unregistered = new ConcurrentHashMap<>();

  /** The tag of each queue's last ended consumer, which stays in {@link #unregistered}. */
  private final Map<String, String> endedTags = new HashMap<>();

  /**
   * The placeholder consumers that discard their one message's body without acknowledging it; see
   * {@link QueueConsumer#park}.
   */
  private final Set<Running> parked = new HashSet<>();

  /** The consumers that the broker has cancelled. The client's threads add to it. */
  private final Queue<QueueConsumer> cancelled = new ConcurrentLinkedQueue<>();

  /** The queues that are no longer read, and whose messages may be among the {@link #orphans}. */
  private final Set<String> dropped = new HashSet<>();

  /** The queues for {@link #takeReplaced}, whose caller's thread removes them. */
  private final Set<String> replaced = ConcurrentHashMap.newKeySet();

  private long tags;

  /**
   * The prefetch that each channel's next consumer gets. Written by the thread that starts the
   * consumer.
   */
  private final Map<Channel, Integer> prefetch = new ConcurrentHashMap<>();

  /** The number of buffered or unsettled messages of consumers that have ended. */
  private int orphans;

  /** When the broker last got credit, by {@link System#nanoTime}. */
  private long creditAt;

  /**
   * How long the broker's last response took, in ns. Written by the thread that sent the request.
   */
  private volatile long roundTrip;

  /**
   * The number of consecutive timeouts of {@link #awaitUsedUp}. Each doubles the backoff, since
   * waiting delays messages.
   */
  private int timedOutWaits;

  private long awaitFrom = System.nanoTime();

  private long starvedCheckedAt = awaitFrom;

  ChannelConsumers(
      QueueChannels channels,
      long epoch,
      PrefetchBuffer<Delivery> buffer,
      CreditAllocator<String> credit,
      InspectedQueues inspected,
      RabbitMqFailures failures) {
    this.channels = channels;
    this.epoch = epoch;
    this.buffer = buffer;
    this.credit = credit;
    this.inspected = inspected;
    this.failures = failures;
    listenOnChannels();
  }

  private void listenOnChannels() {
    channels.all().stream()
        .filter(channel -> channel.getDefaultConsumer() == null)
        .forEach(channel -> channel.setDefaultConsumer(new Unregistered(channel)));
  }

  /** Returns a consumer that the broker has cancelled; null if there is none. */
  @Nullable QueueConsumer firstCancelled() {
    return cancelled.peek();
  }

  /**
   * Adds queues, which get their consumers from {@link #adjust}.
   *
   * @return false if that takes a new connection. It does for a dropped queue whose messages may be
   *     unsettled, since their acknowledgements could settle those of a new queue of that name
   */
  boolean add(List<String> queues) throws BrokerException {
    if (orphans == 0) {
      for (String queue : dropped) {
        channels.forget(queue);
        unregistered.values().removeIf(consumer -> consumer.queue().equals(queue));
        endedTags.remove(queue);
      }
      dropped.clear();
    }
    if (queues.stream().anyMatch(dropped::contains) || !channels.add(queues)) {
      return false;
    }
    listenOnChannels();
    queues.forEach(credit::add);
    return true;
  }

  /**
   * Stops reading a queue. Its buffered and unsettled messages stay valid.
   *
   * @return false if the queue still has a consumer. Cancelling that could block the channel, since
   *     the queue may be dropped for not responding
   */
  boolean drop(String queue) {
    Running consumer = running.get(queue);
    if (consumer != null) {
      if (!cancelled.contains(consumer.consumer)) {
        return false;
      }
      orphans += delivered(consumer);
      parked.remove(consumer);
      running.remove(queue);
    }
    cancelled.removeIf(ended -> ended.queue().equals(queue));
    replaced.remove(queue);
    credit.remove(queue);
    channels.drop(queue);
    dropped.add(queue);
    return true;
  }

  /**
   * Returns the queues whose consumer was replaced since the last call. A quorum queue counts a
   * cancelled consumer until its messages are settled. Any thread.
   */
  Set<String> takeReplaced() {
    Set<String> taken = Set.copyOf(replaced);
    replaced.removeAll(taken);
    return taken;
  }

  /** Whether {@link #suspend} would stop any consumer. */
  boolean areRunning() {
    return running.values().stream().anyMatch(this::endsInPause);
  }

  private boolean endsInPause(Running consumer) {
    return !consumer.placeholder && !inspected.of(consumer.queue()).singleActiveConsumer();
  }

  /**
   * Whether a new consumer must start before the old one ends: the queue may be auto-delete, and
   * its channel allows another consumer.
   */
  boolean mustOverlap(String queue) {
    return inspected.of(queue).mayAutoDelete() && channels.haveSpareConsumer();
  }

  /** Whether the queue has a consumer whose window is not filled by unsettled messages. */
  boolean hasCredit(String queue) {
    Running consumer = running.get(queue);
    return consumer != null
        && consumer.unsettled < consumer.window
        && !consumer.consumer.hasDropped();
  }

  /** Whether the broker has received no credit for this long. */
  boolean gaveNoCreditFor(Duration time) {
    return System.nanoTime() - creditAt >= time.toNanos();
  }

  /**
   * Applies the allocator's window changes where currently safe, by starting, replacing or
   * cancelling consumers.
   *
   * @param mayStart whether queues without a consumer get one
   */
  void adjust(boolean mayStart) throws BrokerException, InterruptedException {
    reportStarved();
    List<Grant<String>> together = new ArrayList<>();
    for (Grant<String> grant : credit.due(orphans, System.nanoTime())) {
      Running old = running.get(grant.queue());
      Running active = old == null || old.placeholder ? null : old;
      if (active != null && grant.pressing()) {
        awaitUsedUp(active);
      }
      if (buffer.hasRefused() || (active == null ? !mayStart : !isSafeToEnd(active, grant))) {
        continue;
      }
      if (old == null && !credit.takesTurns()) {
        together.add(grant);
      } else if (old == null) {
        start(List.of(grant));
      } else if (old.placeholder && (grant.window() == 1 || old.consumer.isParked())) {
        granted(old);
      } else {
        replace(List.of(old), grant.window());
      }
    }
    if (!together.isEmpty() && !buffer.hasRefused()) {
      start(together);
    }
    unpark();
  }

  /**
   * Replaces each consumer whose window is full of messages that the engine holds. Its window may
   * be unable to grow, since those messages make the estimated capacity small.
   */
  void passHeld(List<Delivery> held) throws BrokerException, InterruptedException {
    Map<Running, Integer> counts = new HashMap<>();
    for (Delivery delivery : held) {
      Running consumer = consumerOf(delivery);
      if (consumer != null
          && counts.merge(consumer, 1, Integer::sum) == consumer.window
          && !consumer.placeholder
          && !buffer.hasRefused()
          && credit.mayRenew(consumer.queue(), orphans)) {
        replace(List.of(consumer), 1);
        credit.starved(consumer.queue());
      }
    }
  }

  /** Resumes each parked consumer that has a window again. */
  private void unpark() throws BrokerException {
    try {
      for (Running waiting : parked) {
        if (!waiting.placeholder) {
          waiting.consumer.unpark(channels.tagsOn(waiting.consumer.getChannel()));
        }
      }
    } catch (IOException | ShutdownSignalException e) {
      throw failures.receiving("cannot requeue a message", e);
    }
    parked.removeIf(waiting -> !waiting.consumer.isParked());
  }

  /**
   * Waits until the consumer has reached its prefetch limit. With a backlog that takes one round
   * trip, since nothing is acknowledged meanwhile.
   */
  private void awaitUsedUp(Running consumer) throws BrokerException, InterruptedException {
    if (System.nanoTime() - awaitFrom < 0 || delivered(consumer) >= consumer.window) {
      return;
    }
    Duration limit = Duration.ofNanos(Math.min(2 * roundTrip, CreditAllocator.TURN.toNanos()));
    boolean usedUp =
        buffer.signal().awaitIgnoringWakeups(() -> delivered(consumer) >= consumer.window, limit);
    buffer.signal().check();
    timedOutWaits = usedUp ? 0 : Math.min(timedOutWaits + 1, MAX_BACKOFF_DOUBLINGS);
    awaitFrom = System.nanoTime() + (usedUp ? 0 : CreditAllocator.TURN.toNanos() << timedOutWaits);
  }

  /**
   * Tells the allocator which queues' windows stay full of unsettled messages. Windows normally
   * grow with throughput, so these windows would otherwise never grow.
   */
  private void reportStarved() {
    long now = System.nanoTime();
    if (running.size() < 2 || now - starvedCheckedAt < CREDIT_SPENT.toNanos()) {
      return;
    }
    starvedCheckedAt = now;
    for (Running active : running.values()) {
      if (!active.placeholder
          && active.unsettled >= active.window
          && now - active.creditAt >= CREDIT_SPENT.toNanos()) {
        credit.starved(active.queue());
      }
    }
  }

  private int delivered(Running consumer) {
    return consumer.unsettled + buffer.count(delivery -> consumerOf(delivery) == consumer);
  }

  private boolean isSafeToEnd(Running consumer, Grant<String> grant) {
    int delivered = delivered(consumer);
    return delivered >= consumer.window
        || (grant.window() == 0
            && delivered == 0
            && System.nanoTime() - consumer.creditAt >= CREDIT_SPENT.toNanos());
  }

  /** The highest value that {@link PrefetchBuffer#arrivals} can reach while nothing is settled. */
  long lastArrival() {
    long open =
        running.values().stream().mapToLong(active -> active.window - active.unsettled).sum();
    // Lock the buffer, so that no message arrives between the two counts.
    synchronized (buffer) {
      return open + buffer.arrivals() - buffer.count(delivery -> consumerOf(delivery) != null);
    }
  }

  /** Returns the running consumer that received a delivery; null if that consumer has ended. */
  private @Nullable Running consumerOf(Delivery delivery) {
    Running consumer = running.get(delivery.queue());
    return consumer != null && consumer.consumer.received(delivery) ? consumer : null;
  }

  private void start(List<Grant<String>> grants) throws BrokerException {
    Set<Channel> inUse = new HashSet<>();
    running.keySet().forEach(queue -> inUse.add(channels.of(queue)));
    List<Running> started = new ArrayList<>();
    for (Grant<String> grant : grants) {
      // When queues get credit in turns, register every consumer: waiting for its response lets
      // earlier consumers' deliveries arrive first.
      boolean registered = inUse.add(channels.of(grant.queue())) || credit.takesTurns();
      started.add(create(grant.queue(), grant.window(), registered));
    }
    channels.forEach(started, Running::queue, this::begin);
    started.forEach(this::granted);
  }

  /**
   * Starts a placeholder consumer on each queue that may be auto-delete, so that closing the
   * previous connection does not delete the queue.
   */
  void startPlaceholders(List<String> queues) throws BrokerException {
    List<Running> started =
        queues.stream().filter(this::mustOverlap).map(queue -> create(queue, 1, true)).toList();
    started.forEach(consumer -> asPlaceholder(consumer, true));
    channels.forEach(started, Running::queue, this::begin);
    started.forEach(consumer -> running.put(consumer.queue(), consumer));
  }

  private Running create(String queue, int window, boolean registered) {
    QueueConsumer consumer =
        new QueueConsumer(
            channels.of(queue), queue, epoch, buffer, null, inspected.of(queue).limit());
    consumer.onCancel(() -> {
      cancelled.add(consumer);
      buffer.signal().wakeup();
    });
    String tag = registered ? null : "babelqueue-" + ++tags;
    if (tag != null) {
      unregistered.put(tag, consumer);
    }
    return new Running(consumer, window, tag);
  }

  private void asPlaceholder(Running consumer, boolean park) {
    consumer.placeholder = true;
    if (park) {
      consumer.consumer.park();
      parked.add(consumer);
    }
  }

  /** Records that a consumer is running with its granted window. */
  private void granted(Running consumer) {
    creditAt = System.nanoTime();
    running.put(consumer.queue(), consumer);
    consumer.placeholder = false;
    consumer.creditAt = creditAt;
    credit.granted(consumer.queue(), consumer.window, creditAt);
  }

  /**
   * Sets the prefetch and starts a consumer. May run on any thread, but not concurrently for one
   * channel.
   */
  private void begin(Running active) throws BrokerException {
    Channel channel = active.consumer.getChannel();
    try {
      if (active.window != prefetchOf(channel)) {
        long asked = System.nanoTime();
        channel.basicQos(active.window);
        roundTrip = System.nanoTime() - asked;
        prefetch.put(channel, active.window);
      }
      if (active.tag == null) {
        active.consumer.begin();
      } else {
        active.consumer.begin(active.tag);
      }
    } catch (IOException | ShutdownSignalException e) {
      throw RabbitMqFailures.withDeliveryHint(
          failures.queue(active.queue(), RabbitMqSourceConfig.QUEUES.key(), e));
    }
  }

  private int prefetchOf(Channel channel) {
    return prefetch.getOrDefault(channel, 0);
  }

  /**
   * Waits until the broker has handled everything sent on these channels; it handles each channel's
   * frames in order. Takes one round trip in total.
   */
  void awaitBroker(Collection<Channel> used) throws IOException, BrokerException {
    List<CompletableFuture<?>> responses = new ArrayList<>();
    for (Channel channel : used) {
      if (responses.size() == used.size() - 1) {
        channel.basicQos(prefetchOf(channel));
      } else {
        responses.add(
            channel.asyncCompletableRpc(
                new AMQP.Basic.Qos.Builder().prefetchCount(prefetchOf(channel)).build()));
      }
    }
    try {
      CompletableFuture.allOf(responses.toArray(CompletableFuture<?>[]::new))
          .get(RESPONSE_WAIT.toNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException | TimeoutException e) {
      throw failures.receiving("cannot acknowledge", e);
    } catch (InterruptedException e) {
      throw BrokerException.interrupted("acknowledging", e);
    }
  }

  /** Revokes the queues' windows for a pause. Afterwards, every pushed message is in the buffer. */
  void suspend() throws BrokerException, InterruptedException {
    replace(
        running.values().stream()
            .filter(this::endsInPause)
            .sorted(Comparator.comparing(active -> active.consumer.isRegistered()))
            .toList(),
        0);
  }

  /**
   * Replaces these consumers with consumers that have this prefetch window; a window of zero
   * revokes their credit.
   */
  private void replace(List<Running> old, int window) throws BrokerException, InterruptedException {
    List<Running> ending = new ArrayList<>();
    for (Running consumer : old) {
      replaced.add(consumer.queue());
      if (mustOverlap(consumer.queue())) {
        consumer.next =
            window == 0 && consumer.window == 1
                ? consumer
                : create(consumer.queue(), Math.max(1, window), consumer.tag == null);
        // When queues get credit in turns, the buffer cannot hold one message per queue, so the
        // placeholder must drop its message.
        asPlaceholder(consumer.next, window == 0 && credit.takesTurns());
      }
      if (consumer.next != consumer) {
        ending.add(consumer);
      }
    }
    channels.forEach(ending, Running::queue, this::cancel);
    for (Running consumer : ending) {
      if (!consumer.consumer.awaitEnd(CANCEL_WAIT)) {
        throw failures.inUse("consuming queue " + consumer.queue() + " did not stop", null);
      }
    }
    for (Running consumer : ending) {
      orphans += delivered(consumer);
      parked.remove(consumer);
      running.compute(consumer.queue(), (queue, ended) -> consumer.next);
      if (consumer.tag != null) {
        unregistered.remove(
            Objects.requireNonNullElse(endedTags.put(consumer.queue(), consumer.tag), ""));
      }
    }
    if (running.isEmpty()) {
      credit.endedAll();
    }
    for (Running consumer : old) {
      credit.ended(consumer.queue());
      if (window > 0 && consumer.next != null) {
        granted(consumer.next);
      } else if (window > 0) {
        start(List.of(new Grant<>(consumer.queue(), window, false)));
      }
    }
  }

  /**
   * Cancels a consumer and starts its successor, if any, so that the queue always has a consumer.
   * Threading is as for {@link #begin}.
   *
   * <p>The successor normally starts first. But if the queue has a single active consumer, RabbitMQ
   * 3 gives the successor only new messages, until a consumer joins or a channel closes. So there,
   * a consumer without credit bridges the gap on a channel of its own, whose closing starts the
   * deliveries in order.
   *
   * <p>A task with several channels builds no bridges. One after the other they would take seconds,
   * and in parallel they could exceed a channel quota, which closes the connection. That consumer
   * then only joins and leaves, and a message that is published just before can overtake others.
   */
  private void cancel(Running active) throws BrokerException {
    Channel channel = active.consumer.getChannel();
    Running next = active.next;
    boolean stalls = next != null && QueueProperties.isVersion3(channel.getConnection());
    try {
      Channel bridge =
          stalls && channels.all().size() == 1 ? channel.getConnection().createChannel() : null;
      if (next != null && bridge != null) {
        bridge.basicConsume(active.queue(), false, NO_CREDIT, new DefaultConsumer(bridge));
        active.consumer.end();
        begin(next);
        awaitBroker(List.of(channel));
        bridge.abort();
        return;
      }
      if (next != null) {
        begin(next);
      }
      active.consumer.end();
      if (stalls) {
        channel.asyncRpc(
            new AMQP.Basic.Consume.Builder()
                .queue(active.queue())
                .consumerTag(PASSING_TAG)
                .arguments(NO_CREDIT)
                .nowait()
                .build());
        channel.asyncRpc(new AMQP.Basic.Cancel.Builder().consumerTag(PASSING_TAG).nowait().build());
      }
    } catch (IOException | ShutdownSignalException e) {
      throw failures.receiving("cannot stop consuming queue " + active.queue(), e);
    }
  }

  /** Counts these deliveries as unacknowledged. */
  void taken(List<Delivery> deliveries) {
    long now = System.nanoTime();
    for (Delivery delivery : deliveries) {
      credit.received(delivery.queue(), delivery.size(), delivery.isRedelivered(), now);
      Running consumer = consumerOf(delivery);
      if (consumer != null) {
        consumer.unsettled++;
      }
    }
  }

  void settled(List<Delivery> deliveries) {
    creditAt = System.nanoTime();
    for (Delivery delivery : deliveries) {
      Running consumer = consumerOf(delivery);
      if (consumer == null) {
        orphans = Math.max(0, orphans - 1);
      } else {
        consumer.unsettled--;
        consumer.creditAt = creditAt;
      }
    }
  }

  private static final class Running {
    final QueueConsumer consumer;
    final int window;

    /** The consumer tag; null if the client registers the consumer. */
    final @Nullable String tag;

    /** The number of this consumer's messages that the engine has taken and not settled. */
    int unsettled;

    long creditAt;

    /**
     * Whether this consumer only keeps its queue from being deleted, and has no window from the
     * allocator.
     */
    boolean placeholder;

    /**
     * The successor that starts before this consumer ends; null unless the queue may be
     * auto-delete.
     */
    @Nullable Running next;

    Running(QueueConsumer consumer, int window, @Nullable String tag) {
      this.consumer = consumer;
      this.window = window;
      this.tag = tag;
    }

    String queue() {
      return consumer.queue();
    }
  }

  /** Dispatches callbacks to the unregistered consumers, on the client's threads. */
  private final class Unregistered extends DefaultConsumer {
    Unregistered(Channel channel) {
      super(channel);
    }

    @Override
    public void handleDelivery(
        String tag, Envelope envelope, AMQP.BasicProperties properties, byte[] body) {
      Objects.requireNonNull(unregistered.get(tag)).handleDelivery(tag, envelope, properties, body);
    }

    @Override
    public void handleCancel(String tag) {
      Objects.requireNonNull(unregistered.get(tag)).handleCancel(tag);
    }
  }
}
