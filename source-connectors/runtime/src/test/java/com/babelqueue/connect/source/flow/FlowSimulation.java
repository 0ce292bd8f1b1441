package com.babelqueue.connect.source.flow;

import com.babelqueue.connect.source.flow.CreditAllocator.Grant;
import com.babelqueue.connect.source.flow.CreditTerms.Refill;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * A broker, a network, an engine and Kafka on a virtual clock, around the real {@link
 * CreditAllocator}, {@link ByteBudget} and {@link PrefetchBuffer}. It only records what happens.
 *
 * <p>The network has no bandwidth limit, so all credit turns into bytes at once. The broker
 * requeues at the head of a queue, and counts each delivery.
 */
final class FlowSimulation {
  static final long MILLI = 1_000_000;
  static final long SECOND = 1_000 * MILLI;

  /** Many times what any workload needs. */
  private static final int MOST_EVENTS = 2_000_000;

  final ByteBudget budget;
  final CreditAllocator<Queue> credit;
  final List<Queue> queues;

  long mostBufferedBytes;
  long mostBufferedBytesBeforeOverflow;
  long mostInFlightBytes;
  int mostUnsettled;
  int mostDeliveries;
  int outOfOrder;
  int overflows;
  int inFlight;

  private final Setup setup;
  final Refill refill;
  private final PriorityQueue<Event> events =
      new PriorityQueue<>(Comparator.comparingLong(Event::at).thenComparingLong(Event::number));

  /** Queues whose credit may have to be topped up. */
  private final Set<Queue> touched = new LinkedHashSet<>();

  private PrefetchBuffer<Message> buffer;
  private long now;
  private long eventCount;
  private long kafkaFreeAt;
  private long timerAt = -1;
  private long inFlightBytes;
  private int orphans;
  private int unsettled;
  private int requested;

  /** Credit and messages on the network. */
  private int inTransit;

  FlowSimulation(Setup setup) {
    this.setup = setup;
    this.refill = setup.terms().refill();
    this.budget = new ByteBudget(setup.maxBytes());
    this.credit = new CreditAllocator<>(setup.maxMessages(), budget, setup.terms());
    this.buffer = new PrefetchBuffer<>(budget);
    this.queues = IntStream.range(0, setup.queues()).mapToObj(i -> new Queue("q" + i)).toList();
    credit.restart(queues);
    at(0, () -> {});
  }

  long now() {
    return now;
  }

  /** Has a producer send messages of these sizes at a time. */
  void publish(long time, Queue queue, int... sizes) {
    queue.expected += sizes.length;
    at(
        time,
        () -> {
          for (int size : sizes) {
            queue.ready.add(new Message(queue, queue.published++, size));
          }
          push(queue);
        });
  }

  /**
   * Gives a queue a backlog of small messages that does not end before {@link Queue#endless} does.
   */
  void flood(long time, Queue queue) {
    at(
        time,
        () -> {
          queue.endless = true;
          push(queue);
        });
  }

  /**
   * Runs until a condition holds; returns false if nothing happens any more, or it takes for ever.
   */
  boolean runUntil(BooleanSupplier done) {
    while (!done.getAsBoolean()) {
      if (events.isEmpty() || eventCount > MOST_EVENTS) {
        return false;
      }
      now = Math.max(now, events.peek().at());
      while (!events.isEmpty() && events.peek().at() <= now) {
        events.poll().action().run();
      }
      step();
    }
    return true;
  }

  private void at(long time, Runnable action) {
    events.add(new Event(time, eventCount++, action));
  }

  private void send(Runnable arrival) {
    inTransit++;
    at(
        now + setup.roundTrip() / 2,
        () -> {
          inTransit--;
          arrival.run();
        });
  }

  // The broker.

  private void push(Queue queue) {
    List<Message> batch = new ArrayList<>();
    for (;
        queue.brokerCredit > 0 && (queue.endless || !queue.ready.isEmpty());
        queue.brokerCredit--) {
      Message message =
          queue.ready.isEmpty() ? new Message(queue, queue.published++, 300) : queue.ready.poll();
      message.consumer = queue.brokerConsumer;
      mostDeliveries = Math.max(mostDeliveries, ++message.deliveries);
      mostUnsettled = Math.max(mostUnsettled, ++unsettled);
      queue.untaken.add(message);
      batch.add(message);
    }
    if (!batch.isEmpty()) {
      send(() -> batch.forEach(this::arrive));
    }
  }

  // The receiver.

  private void arrive(Message message) {
    Queue queue = message.queue;
    if (buffer.offer(queue.name, message, message.size, isCounted(message))) {
      if (message.consumer == queue.consumer) {
        queue.delivered++;
      } else {
        orphans++;
      }
    }
    mostBufferedBytes = Math.max(mostBufferedBytes, buffer.bytes());
    if (overflows == 0) {
      mostBufferedBytesBeforeOverflow = mostBufferedBytes;
    }
  }

  private boolean isCounted(Message message) {
    return message.deliveries > 1 && refill != Refill.ON_TAKE;
  }

  private void step() {
    if (buffer.hasRefused() && buffer.size() == 0) {
      if (inFlight > 0 || inTransit > 0) {
        return;
      }
      reconnect();
    }
    int free = setup.maxMessages() - inFlight - (refill == Refill.ON_TAKE ? reserved() : 0);
    if (free > 0 && inFlightBytes < setup.maxBytes()) {
      buffer.take(free, setup.maxBytes() - inFlightBytes).forEach(this::write);
      if (!buffer.hasRefused()) {
        credit.due(held(), now).forEach(this::apply);
      }
      if (credit.hasWaiting() && timerAt <= now) {
        timerAt = now + CreditAllocator.TURN.toNanos();
        at(timerAt, () -> {});
      }
    }
    for (Iterator<Queue> due = touched.iterator(); due.hasNext() && !isPaced(); due.remove()) {
      topUp(due.next());
    }
  }

  /** Where the allocator lets no queues take turns, the receivers do that in their client's way. */
  private boolean isPaced() {
    return refill == Refill.ON_TAKE
        && budget.safeCredit() < queues.size()
        && inTransit + budget.messages() >= budget.safeCredit();
  }

  private int reserved() {
    return Math.min(credit.reserved(), setup.maxMessages() / 2);
  }

  /** See {@link CreditAllocator#due}. */
  private int held() {
    return switch (refill) {
      case ON_SETTLEMENT -> orphans;
      case ON_TAKE -> 0;
      case ON_REQUEST -> inFlight;
    };
  }

  private void apply(Grant<Queue> grant) {
    Queue queue = grant.queue();
    int window = credit.window(queue);
    if (window > 0 && (grant.window() == 0 || refill == Refill.ON_SETTLEMENT)) {
      boolean idle =
          grant.window() == 0 && queue.delivered == 0 && now - queue.creditAt >= 2 * SECOND;
      if (queue.delivered < queue.open && !idle) {
        if (grant.pressing() && now > queue.withheldUntil + SECOND / 2) {
          queue.withheldUntil = now + setup.roundTrip();
          at(queue.withheldUntil + 1, () -> touched.add(queue));
        }
        return;
      }
      orphans += queue.delivered;
      endConsumer(queue);
      send(() -> queue.brokerCredit = 0);
      credit.ended(queue);
    }
    if (grant.window() > 0) {
      credit.granted(queue, grant.window(), now);
      touched.add(queue);
    }
  }

  private void endConsumer(Queue queue) {
    requested -= queue.open;
    queue.open = 0;
    queue.delivered = 0;
    queue.consumer++;
  }

  private void topUp(Queue queue) {
    int lacking = credit.window(queue) - queue.open;
    int free =
        Math.max(
            queue.open == 0 ? 1 : 0, setup.maxMessages() + queues.size() - inFlight - requested);
    int more = refill == Refill.ON_REQUEST ? Math.min(lacking, free) : lacking;
    if (more > 0 && now > queue.withheldUntil) {
      int consumer = queue.consumer;
      queue.open += more;
      requested += more;
      queue.creditAt = now;
      send(() -> {
        queue.brokerConsumer = consumer;
        queue.brokerCredit += more;
        push(queue);
      });
    }
  }

  private void returnCredit(Message message) {
    Queue queue = message.queue;
    if (message.consumer == queue.consumer) {
      queue.delivered--;
      queue.open--;
      requested--;
      touched.add(queue);
    } else {
      orphans--;
    }
  }

  private void reconnect() {
    overflows++;
    buffer.close();
    buffer = new PrefetchBuffer<>(budget);
    for (Queue queue : queues) {
      while (!queue.untaken.isEmpty()) {
        queue.ready.addFirst(queue.untaken.pollLast());
      }
      queue.brokerCredit = 0;
      endConsumer(queue);
    }
    unsettled = 0;
    orphans = 0;
    credit.restart(queues);
  }

  // The engine and Kafka.

  private void write(Message message) {
    Queue queue = message.queue;
    queue.untaken.remove(message);
    outOfOrder += message.number == queue.written++ ? 0 : 1;
    credit.received(queue, message.size, isCounted(message), now);
    inFlight++;
    inFlightBytes += message.size;
    mostInFlightBytes = Math.max(mostInFlightBytes, inFlightBytes);
    if (refill != Refill.ON_SETTLEMENT) {
      returnCredit(message);
    }
    Kafka kafka = setup.kafka();
    kafkaFreeAt = Math.max(kafkaFreeAt, now) + kafka.perMessage();
    if (kafkaFreeAt >= kafka.stallFrom() && kafkaFreeAt < kafka.stallUntil()) {
      kafkaFreeAt = kafka.stallUntil();
    }
    // Kafka acknowledges in batches.
    at((kafkaFreeAt / kafka.linger() + 1) * kafka.linger(), () -> settle(message));
  }

  private void settle(Message message) {
    inFlight--;
    unsettled--;
    inFlightBytes -= message.size;
    if (refill == Refill.ON_SETTLEMENT) {
      returnCredit(message);
    }
  }

  /** Times are in nanoseconds. */
  record Setup(
      CreditTerms terms, int queues, int maxMessages, long maxBytes, long roundTrip, Kafka kafka) {}

  /** Times are in nanoseconds. */
  record Kafka(long perMessage, long linger, long stallFrom, long stallUntil) {}

  static final class Queue {
    final String name;
    boolean endless;

    /** How many messages {@link #publish} was given, and how many the engine has taken. */
    int expected;

    int written;

    // The broker's side.
    private final Deque<Message> ready = new ArrayDeque<>();
    private final Deque<Message> untaken = new ArrayDeque<>();
    private int published;
    private int brokerCredit;
    private int brokerConsumer;

    // The receiver's side.
    private int consumer;
    private int open;
    private int delivered;
    private long creditAt;

    /** Until then it gets no credit, so that what is in transit arrives. */
    private long withheldUntil = -SECOND;

    Queue(String name) {
      this.name = name;
    }
  }

  private static final class Message {
    final Queue queue;
    final int number;
    final int size;
    int deliveries;
    int consumer;

    Message(Queue queue, int number, int size) {
      this.queue = queue;
      this.number = number;
      this.size = size;
    }
  }

  private record Event(long at, long number, Runnable action) {}
}
