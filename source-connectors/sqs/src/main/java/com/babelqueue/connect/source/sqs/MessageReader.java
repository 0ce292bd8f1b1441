package com.babelqueue.connect.source.sqs;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.broker.message.MessageProperties;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.broker.sqs.PackedAttribute;
import com.babelqueue.connect.broker.sqs.SqsBinding;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.source.DeliveryBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import software.amazon.awssdk.services.sqs.model.Message;

/**
 * Converts an SQS message to a delivery. Unwraps SNS notifications, and decodes the {@link
 * PackedAttribute}, which holds what SQS cannot carry natively. Thread-safe.
 */
final class MessageReader {
  private static final EscapingLogger LOG = EscapingLogger.of(MessageReader.class);

  /** Whether the warning about S3 pointers was logged. Any receiving thread sets it. */
  private final AtomicBoolean pointersExplained = new AtomicBoolean();

  private final boolean unwrapsSns;
  private final boolean writesMetadata;
  private final long largestMessage;

  /**
   * Creates a reader.
   *
   * @param writesMetadata whether records get the metadata, which includes the trace header
   * @param largestMessage the most bytes that a body may have
   */
  MessageReader(boolean unwrapsSns, boolean writesMetadata, long largestMessage) {
    this.writesMetadata = writesMetadata;
    this.largestMessage = largestMessage;
    this.unwrapsSns = unwrapsSns;
  }

  static MessageReader of(SqsSourceConfig config) {
    return new MessageReader(
        SqsSourceConfig.UNWRAP_SNS.of(config),
        SqsSourceConfig.HEADERS_METADATA.of(config),
        config.largestMessage());
  }

  /**
   * Reads a received message into a delivery.
   *
   * @param fifo whether its queue is a FIFO queue; groups of a standard queue have no order
   */
  void read(Message received, boolean fifo, DeliveryBuilder reading) {
    int deliveryCount = SqsBinding.deliveryCount(received);
    reading
        .messageId(received.messageId())
        .identity(received.messageId())
        .lockedGroup(fifo ? SqsBinding.group(received) : null)
        .deliveryCount(deliveryCount)
        .redelivered(deliveryCount > 1);
    byte[] body = received.body().getBytes(UTF_8);
    if (body.length > largestMessage) {
      reading.tooLarge(body.length).group(SqsBinding.group(received));
      return;
    }
    reading.body(body);
    List<NativeHeader> metadata = new ArrayList<>(SqsBinding.metadata(received));
    Optional<SnsNotification> notification =
        unwrapsSns ? SnsNotification.in(received) : Optional.empty();
    Message message = notification.map(SnsNotification::message).orElse(received);
    if (notification.isPresent()) {
      metadata.addAll(notification.get().metadata());
      reading.body(message.body().getBytes(UTF_8));
    }
    warnOfPointer(message);
    Optional<PackedAttribute.Contents> packed = PackedAttribute.unpack(message);
    packed.ifPresent(contents -> reading.body(contents.body().asByteArrayUnsafe()));
    packed.map(PackedAttribute.Contents::fault).ifPresent(reading::unreadable);
    List<NativeHeader> typed =
        SqsBinding.TRACE.addTo(
            packed.isPresent() ? packed.get().headers() : SqsBinding.typedHeaders(message),
            writesMetadata ? null : SqsBinding.trace(received));
    if (notification.isPresent()) {
      typed = notification.get().withExtras(typed);
    }
    List<NativeHeader> headers = SqsBinding.withoutTypes(typed);
    reading
        .headers(headers)
        .typedHeaders(typed)
        .properties(
            MessageProperties.builder()
                .set(MessageProperty.ID, received.messageId())
                .set(MessageProperty.GROUP, SqsBinding.group(message))
                .set(MessageProperty.TYPE, NativeHeader.valueOf(metadata, SnsNotification.SUBJECT))
                .build())
        .metadata(metadata)
        .group(SqsBinding.group(message))
        .versionField(SqsBinding.versionField(message))
        .attemptsField(SqsBinding.attemptsField(message))
        .overhead(message.receiptHandle().length() + NativeHeader.sizeOf(headers));
  }

  private void warnOfPointer(Message message) {
    if ((message.messageAttributes().containsKey("ExtendedPayloadSize")
            || message.messageAttributes().containsKey("SQSLargePayloadSize"))
        && !pointersExplained.getAndSet(true)) {
      LOG.warn(
          "Message {} comes from the SQS Extended Client: its payload stays in S3, and only the pointer to it reaches Kafka. Keep the S3 objects until consumers have fetched them",
          message.messageId());
    }
  }
}
