package com.babelqueue.connect.sink.servicebus;

import com.azure.messaging.servicebus.ServiceBusException;
import com.azure.messaging.servicebus.ServiceBusMessageBatch;
import com.babelqueue.connect.broker.servicebus.ServiceBusFailures;
import com.babelqueue.connect.broker.servicebus.internal.SdkInternals;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.sink.GroupedSends;
import com.babelqueue.connect.sink.Send;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/**
 * Fills and sends one batch of messages that share an ordering group (session, partition key or
 * Kafka partition). A group has one batch in flight at a time: the SDK keeps no order among sends
 * that wait for credit, and retries a failed send after later sends. The SDK's calls are
 * asynchronous; all else runs on the session's thread.
 */
final class BatchSend {
  private static final EscapingLogger LOG = EscapingLogger.of(BatchSend.class);

  /**
   * The most messages in a batch. The Standard tier refuses more, and the link does not announce
   * that limit.
   */
  private static final int MAX_MESSAGES = 4_500;

  /**
   * The pause before a throttled batch is retried. The Standard tier grants new credits each
   * second.
   */
  private static final Duration THROTTLED_PAUSE = Duration.ofMillis(500);

  /**
   * How many times a throttled batch is retried before the engine backs off and restarts with one
   * message.
   */
  private static final int THROTTLED_REPEATS = 6;

  final EntityLink entity;
  final GroupedSends<Outgoing>.Group group;

  /** The batch's messages; empty until the entity's link is open. */
  final List<Outgoing> messages = new ArrayList<>();

  private final SendSession session;
  private final int maxBytes;

  /**
   * Creates an empty batch.
   *
   * @param group the claimed group, which supplies the messages
   * @param maxBytes the approximate size limit
   */
  BatchSend(
      SendSession session, EntityLink entity, GroupedSends<Outgoing>.Group group, int maxBytes) {
    this.session = session;
    this.entity = entity;
    this.group = group;
    this.maxBytes = maxBytes;
  }

  /** Starts the send, connecting if needed. The entity's link determines the maximum batch size. */
  void start() {
    entity
        .client
        .createMessageBatch()
        .subscribe(
            batch -> session.run(() -> send(batch)),
            failure -> session.run(() -> session.linkFailed(this, failure)));
  }

  private void send(ServiceBusMessageBatch batch) {
    fill(batch);
    if (messages.isEmpty()) {
      session.done(this);
      return;
    }
    Send newest = messages.get(messages.size() - 1).send();
    Mono.defer(() -> entity.client.sendMessages(batch))
        .retryWhen(
            Retry.fixedDelay(THROTTLED_REPEATS, THROTTLED_PAUSE)
                .filter(failure -> ServiceBusFailures.isThrottling(failure) && newest.throttled()))
        .subscribe(
            nothing -> {},
            failure -> session.run(() -> session.failed(this, failure)),
            () -> session.run(this::sent));
  }

  private void sent() {
    messages.forEach(outgoing -> outgoing.send().sent());
    SplitBatch split = messages.get(0).split();
    if (split != null) {
      split.sentTo(entity);
    }
    session.done(this);
  }

  /** Returns the batch's messages to their group, to be sent one by one. */
  void split(boolean mayPartitionById) {
    SplitBatch split = new SplitBatch(messages.size(), mayPartitionById);
    group.putBack(messages.stream().map(outgoing -> outgoing.alone(split)).toList());
  }

  private void fill(ServiceBusMessageBatch batch) {
    // Do not count the bytes that the SDK reserves in an empty batch: on a link for large messages,
    // those bytes alone exceed maxBytes.
    long limit = (long) batch.getSizeInBytes() + maxBytes;
    for (Outgoing next = group.peek(); next != null; next = group.peek()) {
      boolean first = messages.isEmpty();
      boolean ownPartition = entity.partitionsById && next.hasNoKey();
      if (!first
          && (ownPartition
              || messages.size() == MAX_MESSAGES
              || batch.getSizeInBytes() + next.size() > limit)) {
        return;
      }
      if (ownPartition && next.message().getMessageId() == null) {
        next.message().setMessageId(next.send().message().deduplicationId());
      }
      Fit fit = tryAdd(batch, next);
      if (fit == Fit.TOO_LARGE && !first) {
        return;
      }
      group.remove();
      if (fit == Fit.NEVER) {
        next.send().rejected("invalid_message", "the SDK cannot encode the message");
        continue;
      }
      messages.add(next);
      if (fit == Fit.TOO_LARGE) {
        SdkInternals.setOnlyMessage(batch, next.message());
      }
      if (next.split() != null || ownPartition || fit == Fit.TOO_LARGE) {
        return;
      }
    }
  }

  private static Fit tryAdd(ServiceBusMessageBatch batch, Outgoing outgoing) {
    try {
      return batch.tryAddMessage(outgoing.message()) ? Fit.FITS : Fit.TOO_LARGE;
    } catch (ServiceBusException e) {
      // The message is larger than any batch.
      return Fit.TOO_LARGE;
    } catch (RuntimeException e) {
      LOG.warn(
          "The record at {} is rejected, since the Service Bus SDK cannot encode it",
          outgoing.send().message().location(),
          e);
      return Fit.NEVER;
    }
  }

  /** The result of adding a message to a batch; NEVER means that the SDK cannot encode it. */
  private enum Fit {
    FITS,
    TOO_LARGE,
    NEVER
  }
}
