package com.babelqueue.connect.source.rabbitmq;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.message.MessageProperties;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.broker.message.NativeText;
import com.babelqueue.connect.broker.rabbitmq.Amqp10Value;
import com.babelqueue.connect.broker.rabbitmq.RabbitMqBinding;
import com.babelqueue.connect.broker.rabbitmq.RabbitMqHeaders;
import com.babelqueue.connect.broker.rabbitmq.RabbitMqMetadata;
import com.babelqueue.connect.broker.rabbitmq.RabbitMqProperties;
import com.babelqueue.connect.broker.rabbitmq.internal.BinaryStrings;
import com.babelqueue.connect.broker.rabbitmq.internal.OversizeBodies;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.DeliveryBuilder;
import com.babelqueue.connect.source.flow.PrefetchBuffer;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.DefaultConsumer;
import com.rabbitmq.client.Envelope;
import com.rabbitmq.client.ShutdownSignalException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Puts the messages that the broker pushes from one queue into the connection's buffer.
 *
 * <p>Called on the client's threads, one call at a time and in wire order.
 */
final class QueueConsumer extends DefaultConsumer {
  /**
   * The name of both the consumer argument for a stream's start position and the header with each
   * message's offset.
   */
  private static final String STREAM_OFFSET = "x-stream-offset";

  /** The approximate heap bytes of a Delivery and its lists. */
  private static final int FIXED_OVERHEAD = 512;

  private final String queue;
  private final long epoch;
  private final PrefetchBuffer<Delivery> buffer;
  private final @Nullable Object streamOffset;
  private final DeliveryLimit limit;
  private final Redeliveries redeliveries;
  private final CountDownLatch ended = new CountDownLatch(1);

  /** See {@link #onCancel}. Written by the engine's thread before consuming begins. */
  private volatile Runnable onCancel;

  /** See {@link #firstPosition()}. Written by the client's thread. */
  private volatile @Nullable Long firstPosition;

  /**
   * Whether this consumer drops its next message; see {@link #park}. Written by the engine's
   * thread.
   */
  private volatile boolean parked;

  /**
   * The tag of the message dropped while parked, or zero. Set by the client's thread, cleared by
   * the engine's.
   */
  private volatile long droppedTag;

  /**
   * The consumer tag; null until consuming begins. Owned by the engine's thread, or a thread that
   * the engine waits for.
   */
  private @Nullable String tag;

  /**
   * Whether this consumer is registered with the client, which then reports its end. Threading is
   * as for {@link #tag}.
   */
  private boolean registered;

  /**
   * @param queue the queue's configured name
   * @param epoch the channel's epoch
   * @param buffer receives the deliveries
   * @param streamOffset where to start in a stream; null for any other queue
   */
  QueueConsumer(
      Channel channel,
      String queue,
      long epoch,
      PrefetchBuffer<Delivery> buffer,
      @Nullable Object streamOffset,
      DeliveryLimit limit) {
    super(channel);
    this.limit = limit;
    this.redeliveries = Redeliveries.of(channel.getConnection());
    this.queue = queue;
    this.epoch = epoch;
    this.buffer = buffer;
    this.streamOffset = streamOffset;
    this.onCancel = () -> buffer.signal().fail(cancellation());
  }

  String queue() {
    return queue;
  }

  /** A delivery's tag, valid on the channel of its queue. */
  static long tagOf(Delivery delivery) {
    return ((Handle) delivery.handle()).tag();
  }

  boolean received(Delivery delivery) {
    return ((Handle) delivery.handle()).consumer() == this;
  }

  /** Starts consuming with the channel's current prefetch. */
  void begin() throws IOException {
    Map<String, Object> arguments =
        streamOffset == null ? Map.of() : Map.of(STREAM_OFFSET, streamOffset);
    tag = getChannel().basicConsume(queue, false, arguments, this);
    registered = true;
  }

  /**
   * Starts consuming without waiting for a response; a refusal closes the channel. The client does
   * not register this consumer, and passes its deliveries to the channel's default consumer.
   */
  void begin(String chosenTag) throws IOException {
    tag = chosenTag;
    getChannel()
        .asyncRpc(new AMQP.Basic.Consume.Builder().queue(queue).consumerTag(tag).nowait().build());
  }

  /**
   * Makes a consumer with a prefetch of one drop its next message's body and leave the message
   * unacknowledged. This is the only way in AMQP 0-9-1 to keep a consumer that has no credit and
   * uses no memory. Use it only on a classic queue, where a requeue keeps the order and does not
   * count towards a delivery limit.
   */
  void park() {
    parked = true;
  }

  boolean isParked() {
    return parked;
  }

  /** Whether this consumer is parked and has dropped a message, and so has no credit. */
  boolean hasDropped() {
    return droppedTag != 0;
  }

  /**
   * Requeues the dropped message, so that the queue's first message arrives next. If no message was
   * dropped yet, the consumer stays parked, since an out-of-order message may be in transit.
   *
   * @param tags the channel's tags
   */
  void unpark(DeliveryTags tags) throws IOException {
    long dropped = droppedTag;
    if (dropped != 0) {
      droppedTag = 0;
      parked = false;
      tags.add(dropped);
      tags.remove(dropped);
      getChannel().basicReject(dropped, true);
    }
  }

  /** Whether the client reports this consumer's end; otherwise {@link #awaitEnd} does not wait. */
  boolean isRegistered() {
    return registered;
  }

  /** Cancels the consumer; {@link #awaitEnd} waits until its deliveries are in the buffer. */
  void end() throws IOException {
    if (registered) {
      getChannel().basicCancel(tag);
    } else {
      getChannel().asyncRpc(new AMQP.Basic.Cancel.Builder().consumerTag(tag).nowait().build());
      ended.countDown();
    }
  }

  @Override
  public void handleDelivery(
      String consumerTag, Envelope envelope, AMQP.BasicProperties properties, byte[] body) {
    if (parked) {
      droppedTag = envelope.getDeliveryTag();
      buffer.signal().wakeup();
      return;
    }
    Delivery delivery =
        Delivery.read(
            queue,
            new Handle(this, envelope.getDeliveryTag()),
            epoch,
            reading -> {
              if (streamOffset != null) {
                Object offset = properties.getHeaders().get(STREAM_OFFSET);
                reading.position((Long) Objects.requireNonNull(offset));
              }
              limit.addTo(reading);
              List<NativeHeader> headers = read(reading, envelope, properties, body, consumerTag);
              reading.deliveryCount(deliveryCount(envelope, headers));
            });
    if (firstPosition == null) {
      firstPosition = delivery.position();
    }
    buffer.offer(queue, delivery, delivery.size(), delivery.isRedelivered());
  }

  /**
   * The stream offset of the first message delivered, even if the buffer refused it; null before
   * the first message, and for non-stream queues.
   */
  @Nullable Long firstPosition() {
    return firstPosition;
  }

  /** Reads the parts of a delivery that do not depend on its queue, and returns the headers. */
  static List<NativeHeader> read(
      DeliveryBuilder reading,
      Envelope envelope,
      AMQP.BasicProperties properties,
      byte[] body,
      String consumerTag) {
    AMQP.BasicProperties described = readBody(reading, properties, body);
    Object id = RabbitMqProperties.messageId(properties);
    reading
        .messageId(id == null ? null : NativeText.of(id))
        .redelivered(envelope.isRedeliver())
        .overhead(FIXED_OVERHEAD)
        .groupBytes(BinaryStrings.of(properties, BinaryStrings.ROUTING_KEY))
        .group(envelope.getRoutingKey().isEmpty() ? null : envelope.getRoutingKey());
    List<NativeHeader> headers = RabbitMqHeaders.read(properties.getHeaders());
    reading
        .headers(headers)
        .metadata(RabbitMqMetadata.of(envelope, described, consumerTag))
        .versionField(NativeHeader.valueOf(headers, RabbitMqBinding.VERSION_HEADER))
        .attemptsField(NativeHeader.valueOf(headers, RabbitMqBinding.ATTEMPTS_HEADER))
        .overhead(FIXED_OVERHEAD + NativeHeader.sizeOf(headers));
    return headers;
  }

  /**
   * Reads the body, decoding an AMQP 1.0 value, and returns the properties that describe the
   * result.
   */
  private static AMQP.BasicProperties readBody(
      DeliveryBuilder reading, AMQP.BasicProperties properties, byte[] body) {
    OptionalLong oversize = OversizeBodies.sizeOf(body);
    if (oversize.isPresent()) {
      reading
          .tooLarge(oversize.getAsLong())
          .properties(RabbitMqProperties.read(properties).build());
      return properties;
    }
    // Set the raw body first, so that the message is complete even if decoding throws.
    reading.body(body).properties(RabbitMqProperties.read(properties).build());
    Optional<Amqp10Value> value = Amqp10Value.of(properties.getType(), body);
    if (value.isEmpty()) {
      return properties;
    }
    byte[] decoded = value.get().bytes();
    if (decoded == null) {
      reading.nullBody();
    } else {
      reading.body(decoded);
    }
    AMQP.BasicProperties described = properties.builder().type(null).build();
    MessageProperties.Builder neutral = RabbitMqProperties.read(described);
    value.get().describe(neutral);
    reading.properties(neutral.build());
    return described;
  }

  /**
   * Reports that the broker has cancelled the consumer: its queue was deleted, or moved to another
   * node.
   */
  @Override
  public void handleCancel(String consumerTag) {
    onCancel.run();
    ended.countDown();
  }

  /** Replaces what the broker's cancellation causes, by default the failure of the buffer. */
  void onCancel(Runnable action) {
    onCancel = action;
  }

  BrokerException cancellation() {
    return BrokerException.unavailable("the broker cancelled the consumer of queue " + queue, null);
  }

  @Override
  public void handleCancelOk(String consumerTag) {
    ended.countDown();
  }

  @Override
  public void handleShutdownSignal(String consumerTag, ShutdownSignalException signal) {
    ended.countDown();
  }

  /**
   * Waits until everything pushed before the consumer ended is in the buffer. The cancel response
   * may overtake deliveries inside the client.
   *
   * @return false on a timeout
   */
  boolean awaitEnd(Duration wait) throws InterruptedException {
    return ended.await(wait.toNanos(), TimeUnit.NANOSECONDS);
  }

  /**
   * Returns a message's delivery count; 0 if unknown. The count header is trusted only on a
   * redelivery, since a republishing client may have copied it.
   */
  private int deliveryCount(Envelope envelope, List<NativeHeader> headers) {
    if (envelope.isRedeliver()) {
      return redeliveries.deliveryCount(headers);
    }
    return limit.count() > 0 ? 1 : 0;
  }

  private record Handle(QueueConsumer consumer, long tag) {}
}
