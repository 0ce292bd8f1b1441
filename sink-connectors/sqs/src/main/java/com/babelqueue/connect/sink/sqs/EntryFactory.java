package com.babelqueue.connect.sink.sqs;

import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.broker.message.NativeText;
import com.babelqueue.connect.broker.sqs.FifoIds;
import com.babelqueue.connect.broker.sqs.PackedAttribute;
import com.babelqueue.connect.broker.sqs.ResolvedQueue;
import com.babelqueue.connect.broker.sqs.SqsBinding;
import com.babelqueue.connect.broker.sqs.SqsProjection;
import com.babelqueue.connect.broker.sqs.SqsText;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.sink.OutboundMessage;
import com.babelqueue.connect.sink.Send;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.sqs.model.MessageSystemAttributeNameForSends;
import software.amazon.awssdk.services.sqs.model.MessageSystemAttributeValue;
import software.amazon.awssdk.services.sqs.model.SendMessageBatchRequestEntry;

/**
 * Converts messages for SQS, and rejects invalid ones before they can fail a batch. Owned by the
 * task thread.
 */
final class EntryFactory {

  static final long MAX_DELAY_SECONDS = 900;

  private static final String DELAY = "delay";

  private static final EscapingLogger LOG = EscapingLogger.of(EntryFactory.class);

  private final SqsSinkConfig config;
  private long droppedHeaders;
  private boolean packingLogged;

  EntryFactory(SqsSinkConfig config) {
    this.config = config;
  }

  /**
   * Converts a message to a batch entry.
   *
   * @return null if the message has been rejected
   */
  @Nullable BatchEntry entry(Send send, ResolvedQueue queue) {
    OutboundMessage message = send.message();
    boolean packs = SqsSinkConfig.PACK.of(config);
    byte[] body =
        SqsText.isLegal(message.body()) ? message.body() : SqsText.ofEscapedJson(message.body());
    boolean encoded = packs && (body == null || (body.length == 0 && message.isRaw()));
    if (encoded) {
      body = PackedAttribute.encode(message.body()).getBytes(StandardCharsets.US_ASCII);
    }
    if (body == null) {
      return reject(
          send,
          "illegal_characters",
          "the body is binary or holds a character that SQS refuses; set "
              + SqsSinkConfig.PACK
              + "=true to send it as Base64");
    }
    if (body.length == 0) {
      return reject(send, "empty_body", "SQS refuses a message without a body");
    }
    SqsProjection projection = project(message, packs, encoded ? message.body() : null);
    if (projection.illegal() != null) {
      return reject(
          send, "illegal_characters", projection.illegal() + " holds a character that SQS refuses");
    }
    int bytes = body.length + projection.size();
    if (bytes > queue.maxMessageBytes() && message.isRaw() && packs) {
      // Drop the id attribute, so that a message from an SQS queue with the same size limit still
      // fits. SQS assigns a new id.
      projection = projection.withoutId();
      bytes = body.length + projection.size();
    }
    if (bytes > queue.maxMessageBytes()) {
      return reject(
          send,
          "too_large",
          "the message has "
              + bytes
              + " bytes with its attributes, more than MaximumMessageSize="
              + queue.maxMessageBytes()
              + " of queue "
              + queue.name());
    }
    SendMessageBatchRequestEntry.Builder request =
        SendMessageBatchRequestEntry.builder().messageAttributes(projection.attributes());
    addTrace(message, request);
    BatchEntry entry =
        queue.fifo()
            ? ordered(send, queue, request, body, bytes)
            : unordered(send, queue, request, body, bytes);
    if (entry != null) {
      count(message, projection);
      warnOfPacking(message, projection.packed(), encoded);
    }
    return entry;
  }

  /**
   * Adds the trace header as a system attribute, which counts towards neither the ten attributes
   * nor the size.
   */
  private static void addTrace(
      OutboundMessage message, SendMessageBatchRequestEntry.Builder request) {
    Object trace = NativeHeader.valueOf(message.headers(), SqsBinding.TRACE.name());
    String text = trace == null ? "" : NativeText.of(trace);
    if (!text.isEmpty()) {
      request.messageSystemAttributes(
          Map.of(
              MessageSystemAttributeNameForSends.AWS_TRACE_HEADER,
              MessageSystemAttributeValue.builder().dataType("String").stringValue(text).build()));
    }
  }

  private SqsProjection project(OutboundMessage message, boolean packs, byte @Nullable [] encoded) {
    List<NativeHeader> headers = SqsBinding.TRACE.removeFrom(message.headers());
    if (!message.isRaw()) {
      return packs
          ? SqsProjection.packed(message.envelope(), headers, encoded)
          : SqsProjection.of(message.envelope(), headers);
    }
    SqsProjection plain = SqsProjection.ofRaw(headers);
    // Do not pack if only the original message id was dropped: SQS allows ten attributes, so
    // bq-packed would displace an attribute that the consumer needs.
    boolean suffices = plain.dropped().isEmpty() || plain.dropsOnlyTheId();
    return !packs || (suffices && encoded == null)
        ? plain
        : SqsProjection.packedRaw(headers, encoded);
  }

  /** Builds an entry for a standard queue, where a group gives fair queuing but no order. */
  private @Nullable BatchEntry unordered(
      Send send,
      ResolvedQueue queue,
      SendMessageBatchRequestEntry.Builder request,
      byte[] body,
      int bytes) {
    Duration delay = send.message().delay();
    if (delay != null && send.message().isDelayed()) {
      long seconds = secondsUp(delay);
      if (seconds > MAX_DELAY_SECONDS) {
        return reject(send, DELAY, "SQS delays a message by at most 900 s, not by " + seconds);
      }
      if (seconds >= queue.retention().toSeconds()) {
        return reject(
            send,
            DELAY,
            "queue "
                + queue.name()
                + " would delete the message before its delay of "
                + seconds
                + " s is over; raise the queue's MessageRetentionPeriod and restart the task");
      }
      request.delaySeconds((int) seconds);
    }
    request.messageGroupId(group(send.message()));
    return new BatchEntry(send, queue, BatchEntry.UNORDERED, request, body, bytes);
  }

  private @Nullable BatchEntry ordered(
      Send send,
      ResolvedQueue queue,
      SendMessageBatchRequestEntry.Builder request,
      byte[] body,
      int bytes) {
    if (send.message().isDelayed()) {
      return reject(send, DELAY, "a FIFO queue cannot delay individual messages");
    }
    String group = Objects.requireNonNullElse(group(send.message()), queue.name());
    request.messageGroupId(group);
    if (send.message().isReplay()) {
      // An explicit id also overrides the queue's content-based deduplication.
      request.messageDeduplicationId(send.message().deduplicationId());
    } else if (!SqsSinkConfig.CONTENT_DEDUPLICATION.of(config)) {
      request.messageDeduplicationId(FifoIds.legal(deduplicationId(send.message())));
    }
    return new BatchEntry(send, queue, group, request, body, bytes);
  }

  /**
   * Returns the configured deduplication id, or {@link OutboundMessage#deduplicationId} if the
   * template has no value.
   */
  private String deduplicationId(OutboundMessage message) {
    String id =
        config.deduplicationId() == null ? null : message.renderId(config.deduplicationId());
    return id == null ? message.deduplicationId() : id;
  }

  /** Returns a message's configured group, or else its original group; null if it has neither. */
  private @Nullable String group(OutboundMessage message) {
    String group = message.renderGroup(config.groupId());
    if (group != null && !group.isEmpty()) {
      return FifoIds.legal(group);
    }
    return message.properties().text(MessageProperty.GROUP);
  }

  private static long secondsUp(Duration delay) {
    return delay.getSeconds() + (delay.getNano() == 0 ? 0 : 1);
  }

  private static @Nullable BatchEntry reject(Send send, String reason, String detail) {
    send.rejected(reason, detail);
    return null;
  }

  private void count(OutboundMessage message, SqsProjection projection) {
    if (droppedHeaders == 0 && !projection.dropped().isEmpty()) {
      SqsProjection.Dropped first = projection.dropped().get(0);
      LOG.warn(
          "Header {} of record {} is dropped because it {}. Further dropped headers are only counted{}",
          first.name(),
          message.location(),
          first.reason(),
          SqsSinkConfig.PACK.of(config)
              ? ""
              : "; set " + SqsSinkConfig.PACK + "=true to keep them");
    }
    droppedHeaders += projection.dropped().size();
  }

  private void warnOfPacking(OutboundMessage message, List<String> headers, boolean encoded) {
    if (packingLogged || (headers.isEmpty() && !encoded)) {
      return;
    }
    packingLogged = true;
    List<String> parts = new ArrayList<>();
    if (encoded) {
      parts.add(message.body().length == 0 ? "the empty body as -" : "the body as Base64");
    }
    if (!headers.isEmpty()) {
      parts.add("the headers " + headers + " in the attribute " + PackedAttribute.NAME);
    }
    LOG.warn(
        "SQS cannot carry record {} unchanged, so the sink sends {}. Only this project's SQS source restores such messages, and further ones are not logged. Leave out unneeded headers with headers.exclude",
        message.location(),
        String.join(", and ", parts));
  }

  long droppedHeaders() {
    return droppedHeaders;
  }
}
