package com.babelqueue.connect.source.rabbitmq;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.rabbitmq.RabbitMqConnections;
import com.babelqueue.connect.broker.rabbitmq.RabbitMqFailures;
import com.babelqueue.connect.broker.settings.TaskSettings;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.QueueReceiver;
import com.babelqueue.connect.source.Receiver;
import com.babelqueue.connect.source.SourceConfig;
import com.babelqueue.connect.source.flow.CreditAllocator;
import com.babelqueue.connect.source.flow.CreditTerms;
import com.babelqueue.connect.source.flow.PrefetchBuffer;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ShutdownSignalException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads streams from where Connect has stored that they were read (SOURCE-12).
 *
 * <p>A stream keeps its messages whoever reads them. So an acknowledgement only lets the broker
 * push more, and is sent as soon as the engine has the message; a new connection goes on behind the
 * last one of those, and what the engine has stays good.
 *
 * <p>Threads as {@link Receiver} says.
 */
final class StreamReceiver extends QueueReceiver<RabbitMqSourceConfig> {
  /** Bounds the farewell, in ms. */
  private static final int CLOSE_TIMEOUT_MS = 2_000;

  private final RabbitMqConnections connections;
  private final Function<List<String>, Map<String, Long>> stored;
  private final LongSupplier ticker;
  private final BrokerLimits limits = new BrokerLimits();

  /** Where each stream goes on, or the settings have it begin; owned by the engine's thread. */
  private final Map<String, Object> next = new HashMap<>();

  /**
   * Only for its capacity, which streams share evenly: an idle one keeps nothing from the others,
   * since messages are acknowledged as they are taken. Owned by the engine's thread, like the next.
   */
  private final CreditAllocator<String> allocator;

  private final List<QueueConsumer> consumers = new ArrayList<>();

  private @Nullable Connection connection;
  private @Nullable QueueChannels channels;

  /** What the present consumers may have on their way; zero while there are none. */
  private int credit;

  /** Whether the queues have been found to be streams. */
  private boolean inspected;

  /** Ticker value of the moment when reading began; null before. */
  private @Nullable Long begun;

  /** The present channels'; replaced by the engine's thread, read by any. */
  private volatile PrefetchBuffer<Delivery> buffer;

  /**
   * @param stored finds the offset of the next message of each stream that was read before
   * @param ticker nanoseconds that only grow
   */
  StreamReceiver(
      RabbitMqSourceConfig config,
      Function<List<String>, Map<String, Long>> stored,
      LongSupplier ticker) {
    super(config);
    this.stored = stored;
    this.ticker = ticker;
    this.connections = new RabbitMqConnections(config.broker(), TaskSettings.name(config));
    this.allocator = CreditAllocator.of(config, CreditTerms.refilledOnSettlement());
    this.buffer = new PrefetchBuffer<>(allocator.budget());
    read(config);
  }

  @Override
  public void read(SourceConfig other) {
    super.read(other);

    Map<String, Object> before = Map.copyOf(next);
    next.clear();
    Object start = Objects.requireNonNull(config.streamStart());
    config.queues().forEach(queue -> next.put(queue, start));
    next.putAll(stored.apply(config.queues()));
    before.forEach(next::replace);
  }

  /** RabbitMQ serves a stream only on nodes that have a replica of it, so all are tried. */
  @Override
  public void open() throws BrokerException {
    for (int untried = connections.nodes() - 1; ; untried--) {
      try {
        openOnOneNode();
        return;
      } catch (BrokerException e) {
        if (untried == 0 || !RabbitMqFailures.lacksReplica(e)) {
          throw e;
        }
        close();
        connections.preferNextNode();
      }
    }
  }

  private void openOnOneNode() throws BrokerException {
    Connection opened = connections.open();
    connection = opened;
    QueueInspection inspection = new QueueInspection(config, connections.failures(), opened);
    if (!inspected) {
      inspection.run(config.queues());
      inspected = true;
    }
    inspection.requireSame(positions());
    consume(opened);
  }

  /** Where to go on with streams that were read before. */
  private Map<String, Long> positions() {
    Map<String, Long> read = new HashMap<>();
    next.forEach(
        (queue, place) -> {
          if (place instanceof Long number && !place.equals(config.streamStart())) {
            read.put(queue, number);
          }
        });
    return read;
  }

  /** Begins on new channels, since a prefetch is fixed once a consumer has begun. */
  private void consume(Connection opened) throws BrokerException {
    RabbitMqFailures failures = connections.failures();
    List<String> queues = config.queues();
    long now = ticker.getAsLong();
    buffer.close();
    // One of each stream, or some would only be read again and again.
    allocator.budget().alwaysAdmit(queues.size());
    consumers.clear();
    PrefetchBuffer<Delivery> pushed = new PrefetchBuffer<>(allocator.budget());
    buffer = pushed;
    if (channels != null) {
      channels.close(failures);
    }
    QueueChannels fresh =
        new QueueChannels(
            opened,
            queues,
            limits,
            failures,
            signal -> pushed.signal().fail(failures.closed(signal)));
    channels = fresh;
    credit = Math.max(queues.size(), capacity());
    Map<String, Integer> windows = new HashMap<>();
    for (String queue : queues) {
      windows.put(queue, (credit + consumers.size()) / queues.size());
      consumers.add(
          new QueueConsumer(
              fresh.of(queue), queue, epoch(), pushed, from(queue, now), DeliveryLimit.NONE));
    }
    fresh.forEach(
        consumers,
        QueueConsumer::queue,
        consumer -> begin(consumer, Objects.requireNonNull(windows.get(consumer.queue()))));
    begun = begun == null ? (Long) now : begun;
  }

  /** Any thread, but one at a time for each channel. */
  private void begin(QueueConsumer consumer, int window) throws BrokerException {
    RabbitMqFailures failures = connections.failures();
    Channel channel = consumer.getChannel();
    String setting = RabbitMqSourceConfig.QUEUES.key();
    try {
      config.declarationOf(consumer.queue()).apply(channel, consumer.queue(), setting, failures);
      channel.basicQos(window);
      consumer.begin();
    } catch (IOException | ShutdownSignalException e) {
      throw RabbitMqFailures.withDeliveryHint(failures.stream(consumer.queue(), setting, e));
    }
  }

  private int capacity() {
    return Math.min(allocator.safeCapacity(), limits.unacknowledged());
  }

  /** Where to begin now. */
  private Object from(String queue, long now) {
    Object place = Objects.requireNonNull(next.get(queue));
    return begun == null ? place : StreamStart.again(place, Duration.ofNanos(now - begun));
  }

  @Override
  public List<Delivery> receive(int maxMessages, long maxBytes, Duration wait)
      throws BrokerException, InterruptedException {
    buffer.signal().check();
    if (buffer.size() == 0 && (buffer.hasRefused() || capacity() / 2 >= credit)) {
      // All that was kept is taken, so what was refused or is on its way is simply read again.
      consumers.forEach(this::readAgain);
      consume(Objects.requireNonNull(connection));
    }

    buffer.await(wait);
    buffer.signal().check();
    List<Delivery> taken = buffer.take(maxMessages, maxBytes);
    askForMore(taken);
    long now = ticker.getAsLong();
    // Only now is it sure that the engine gets them.
    for (Delivery delivery : taken) {
      allocator.received(delivery.queue(), delivery.size(), false, now);
      next.put(delivery.queue(), Objects.requireNonNull(delivery.position()) + 1);
    }
    return taken;
  }

  /** The first that was refused of a stream may have been the first of all. */
  private void readAgain(QueueConsumer consumer) {
    Long first = consumer.firstPosition();
    if (first != null && !(next.get(consumer.queue()) instanceof Long)) {
      next.put(consumer.queue(), first);
    }
  }

  /** All before them on their channels were taken too. */
  private void askForMore(List<Delivery> taken) throws BrokerException {
    try {
      for (Map.Entry<Channel, List<Delivery>> on :
          Objects.requireNonNull(channels).group(taken, Delivery::queue).entrySet()) {
        Delivery last = on.getValue().get(on.getValue().size() - 1);
        on.getKey().basicAck(QueueConsumer.tagOf(last), true);
      }
    } catch (IOException | ShutdownSignalException e) {
      throw connections.failures().receiving("cannot ask for more", e);
    }
  }

  /** So that all messages before one that ends the connection are read. */
  @Override
  public void isolate(boolean oneAtATime) {
    allocator.isolate(oneAtATime);
  }

  @Override
  public void wakeup() {
    buffer.signal().wakeup();
  }

  /** The broker pushes no more than the prefetch, and nobody else misses it. */
  @Override
  public void suspend() {}

  /** What no {@link #receive} returned is read again. */
  @Override
  public List<Delivery> drain(Duration wait) {
    return List.of();
  }

  /** Handles are not needed, so none expires. */
  @Override
  public long epoch() {
    return 1;
  }

  @Override
  public int settlementBatch() {
    return 1;
  }

  /** Connect has stored how far the stream was read, or will; the broker need not know. */
  @Override
  public List<Unsettled> accept(List<Delivery> deliveries) {
    return List.of();
  }

  /** Validation refuses the settings that would ask for it. */
  @Override
  public List<Unsettled> reject(List<Delivery> deliveries, String reason) {
    throw new UnsupportedOperationException("nothing is rejected on a stream");
  }

  /** A task that stops hands back what Connect has not stored: it stays in the stream. */
  @Override
  public List<Unsettled> release(List<Delivery> deliveries) {
    return List.of();
  }

  @Override
  public void close() {
    if (connection != null) {
      connection.abort(CLOSE_TIMEOUT_MS);
      limits.learn(connection);
      connection = null;
      channels = null;
    }
  }
}
