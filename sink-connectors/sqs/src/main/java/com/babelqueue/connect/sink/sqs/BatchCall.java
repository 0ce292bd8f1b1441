package com.babelqueue.connect.sink.sqs;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.sqs.ResolvedQueue;
import com.babelqueue.connect.broker.sqs.SqsClients;
import com.babelqueue.connect.broker.sqs.SqsFailures;
import com.babelqueue.connect.broker.sqs.SqsSettings;
import com.babelqueue.connect.broker.sqs.internal.BatchResult;
import com.babelqueue.connect.broker.sqs.internal.SendEntry;
import com.babelqueue.connect.sink.GroupedSends;
import com.babelqueue.connect.sink.SinkConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import software.amazon.awssdk.core.exception.ApiCallTimeoutException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.sqs.model.BatchResultErrorEntry;

/**
 * Sends up to ten messages of a queue in one call, and reports each outcome. Thread-safe.
 *
 * <p>Rejections quote only SQS's error code, since SQS's error texts may repeat the message's
 * content.
 */
final class BatchCall {
  /** The dead-letter reasons, by SQS error code. Any other code is used as the reason itself. */
  private static final Map<String, String> REASONS =
      Map.of(
          "MessageTooLong", "too_large",
          "BatchRequestTooLong", "too_large",
          "AWS.SimpleQueueService.BatchRequestTooLong", "too_large",
          "InvalidMessageContents", "illegal_characters");

  /** The bytes from which a call can time out because the link is slow. */
  private static final int LARGE = 32 * 1024;

  /** A large call that takes less than the limit divided by this shows that the link is fast. */
  private static final int PROMPT_DIVISOR = 8;

  private final SqsClients clients;
  private final Destinations destinations;
  private final Duration limit;
  private final LongSupplier ticker;

  /**
   * The multiplier of the limit for each queue whose large calls have timed out. SQS may have
   * stored those messages, and over a slow link it would otherwise get them again for ever.
   */
  private final Map<String, Integer> timeoutFactors = new ConcurrentHashMap<>();

  /**
   * @param limit the timeout of a call
   */
  BatchCall(SqsClients clients, Destinations destinations, Duration limit, LongSupplier ticker) {
    this.limit = limit;
    this.ticker = ticker;
    this.clients = clients;
    this.destinations = destinations;
  }

  /**
   * Sends messages and reports their outcomes, except for those that must be resent.
   *
   * @param batch messages of one queue
   * @return the messages to resend, with the reason, in order
   * @throws BrokerException if the call failed and no message is at fault; some messages may
   *     already have an outcome
   */
  List<Resend> send(List<BatchEntry> batch) throws BrokerException {
    ResolvedQueue queue = batch.get(0).queue();
    try {
      return report(batch, call(queue, batch));
    } catch (ApiCallTimeoutException e) {
      throw SqsFailures.timedOut(
          "sending to queue " + queue.name(),
          SinkConfig.SEND_TIMEOUT + " and " + SqsSettings.REQUEST_TIMEOUT,
          e);
    } catch (SdkException e) {
      if (SqsFailures.isMissingQueue(e) && destinations.forget(queue)) {
        boolean surely = destinations.isSurelyMissing(batch.get(0).send());
        batch.forEach(entry -> Destinations.reportMissing(entry.send(), surely));
        return List.of();
      }
      String throttling = SqsFailures.throttling(e);
      if (throttling != null) {
        return batch.stream().map(entry -> new Resend(entry, throttling)).toList();
      }
      String fault = SqsFailures.contentFault(e);
      if (fault == null) {
        BrokerException failure = clients.failure("sending to queue " + queue.name(), e);
        if (failure.isRetriable() || !failure.isOfPlace() || !destinations.forget(queue)) {
          throw failure;
        }
        batch.forEach(entry -> entry.send().unroutable(SqsSender.FORBIDDEN, failure.getMessage()));
        return List.of();
      }
      if (batch.size() > 1) {
        return oneByOne(batch);
      }
      reject(batch.get(0), fault);
      return List.of();
    }
  }

  private BatchResult call(ResolvedQueue queue, List<BatchEntry> batch) {
    List<SendEntry> entries = new ArrayList<>(batch.size());
    for (int i = 0; i < batch.size(); i++) {
      BatchEntry entry = batch.get(i);
      entries.add(new SendEntry(entry.request().id(Integer.toString(i)).build(), entry.body()));
    }
    if (batch.stream().mapToInt(BatchEntry::bytes).sum() < LARGE) {
      return clients.direct().send(queue.url(), entries, limit);
    }
    int factor = timeoutFactors.getOrDefault(queue.url(), 1);
    long begun = ticker.getAsLong();
    try {
      BatchResult result = clients.direct().send(queue.url(), entries, limit.multipliedBy(factor));
      if (ticker.getAsLong() - begun < limit.toNanos() / PROMPT_DIVISOR) {
        timeoutFactors.remove(queue.url());
      }
      return result;
    } catch (ApiCallTimeoutException e) {
      timeoutFactors.put(queue.url(), Math.min(SqsSettings.MAX_TIMEOUT_MULTIPLE, 2 * factor));
      throw e;
    }
  }

  /**
   * Resends a batch's messages singly, after SQS refused the whole batch because of one message.
   */
  private List<Resend> oneByOne(List<BatchEntry> batch) throws BrokerException {
    List<Resend> again = new ArrayList<>();
    Set<String> groups = new HashSet<>();
    for (BatchEntry entry : batch) {
      if (entry.queue().fifo() && groups.contains(entry.group())) {
        again.add(new Resend(entry, GroupedSends.FOLLOWS));
        continue;
      }
      List<Resend> failed = send(List.of(entry));
      failed.forEach(resend -> groups.add(resend.entry().group()));
      again.addAll(failed);
    }
    return again;
  }

  private static List<Resend> report(List<BatchEntry> batch, BatchResult response) {
    Map<String, BatchResultErrorEntry> failed =
        response.failed().stream()
            .collect(Collectors.toMap(BatchResultErrorEntry::id, Function.identity()));
    List<Resend> again = new ArrayList<>();
    for (int i = 0; i < batch.size(); i++) {
      BatchEntry entry = batch.get(i);
      String id = Integer.toString(i);
      BatchResultErrorEntry failure = failed.get(id);
      if (response.successful().contains(id)) {
        entry.send().sent();
      } else if (failure == null) {
        again.add(new Resend(entry, "SQS returned no result for the message"));
      } else if (Boolean.TRUE.equals(failure.senderFault())
          && !SqsFailures.isOfQueue(failure.code())) {
        reject(entry, failure.code());
      } else {
        again.add(new Resend(entry, failure.code()));
      }
    }
    return again;
  }

  private static void reject(BatchEntry entry, String code) {
    entry.send().rejected(REASONS.getOrDefault(code, code), "SQS refused the message with " + code);
  }

  /**
   * A message to resend.
   *
   * @param reason SQS's error code, or another reason for the resend
   */
  record Resend(BatchEntry entry, String reason) {
    /**
     * Reports the failure to the engine. A KMS key error is reported as unroutable, so that it is
     * not retried for ever.
     */
    void report() {
      if (SqsFailures.isOfQueue(reason) && !SqsFailures.isThrottling(reason)) {
        entry
            .send()
            .unroutable(
                SqsSender.FORBIDDEN,
                "SQS cannot use the KMS key of queue "
                    + entry.queue().name()
                    + " ("
                    + reason
                    + "); enable the key and grant kms:GenerateDataKey and kms:Decrypt on the key");
      } else {
        entry.send().retry(reason);
      }
    }
  }
}
