package com.babelqueue.connect.source.sqs;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.metrics.SkipReason;
import com.babelqueue.connect.broker.sqs.SqsClients;
import com.babelqueue.connect.broker.sqs.SqsFailures;
import com.babelqueue.connect.config.WildcardPattern;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.source.QueueListing;
import com.babelqueue.connect.source.SourceConfig;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.sqs.model.ListQueuesRequest;

/**
 * Lists the queues of the configured account and region. SQS may take a minute to list a new queue,
 * or drop a deleted one. Stateless.
 */
final class SqsQueueListing implements QueueListing {
  private static final int PAGE = 1_000;

  private static final EscapingLogger LOG = EscapingLogger.of(SqsQueueListing.class);

  @Override
  public String setting() {
    return SqsSourceConfig.QUEUES.key();
  }

  @Override
  public Collection<String> list(
      SourceConfig config, String pattern, BiConsumer<String, SkipReason> skipped)
      throws BrokerException {
    ListQueuesRequest request =
        ListQueuesRequest.builder()
            .queueNamePrefix(pattern.substring(0, pattern.indexOf('*')))
            .maxResults(PAGE)
            .build();
    try (SqsClients clients = ((SqsSourceConfig) config).open()) {
      try {
        return clients.sqs().listQueuesPaginator(request).queueUrls().stream()
            .map(url -> url.substring(url.lastIndexOf('/') + 1))
            .toList();
      } catch (SdkException e) {
        throw clients.failure("listing queues", e);
      }
    }
  }

  /** Matches a URL or ARN by its name only, since a listing covers one account and region. */
  @Override
  public Predicate<String> matcher(String entry) {
    return new WildcardPattern(entry.replaceFirst("^https?://.*/|^arn:.*:", ""))::matches;
  }

  /** Removes the queues that are the target of another queue's redrive policy. */
  @Override
  public List<String> withoutDeadLetters(
      SourceConfig config, List<String> found, BiConsumer<String, SkipReason> skipped)
      throws BrokerException {
    Map<String, SkipReason> reasons = new ConcurrentHashMap<>();
    Map<String, Boolean> ordinary = new HashMap<>();
    try (SqsClients clients = ((SqsSourceConfig) config).open()) {
      ordinary.putAll(
          EachQueue.ask(found, EachQueue.QUICKLY, queue -> isOrdinary(clients, queue, reasons))
              .answers());
    } catch (BrokerException e) {
      // The listing has just worked, so it is no outage if all of these queues fail.
      if (!e.isRetriable()) {
        throw e;
      }
    }
    found.stream()
        .filter(queue -> !ordinary.containsKey(queue))
        .forEach(queue -> reasons.put(queue, SkipReason.UNAVAILABLE));
    reasons.forEach(skipped);
    return found.stream().filter(queue -> ordinary.getOrDefault(queue, false)).toList();
  }

  /** Whether a queue is not a dead-letter queue. Returns false for a missing or forbidden queue. */
  private static boolean isOrdinary(
      SqsClients clients, String queue, Map<String, SkipReason> reasons) throws BrokerException {
    try {
      String url = clients.sqs().getQueueUrl(request -> request.queueName(queue)).queueUrl();
      boolean ordinary =
          clients
              .sqs()
              .listDeadLetterSourceQueues(request -> request.queueUrl(url).maxResults(1))
              .queueUrls()
              .isEmpty();
      if (!ordinary) {
        reasons.put(queue, SkipReason.DEAD_LETTERS);
      }
      return ordinary;
    } catch (SdkException e) {
      BrokerException failure =
          clients.failure("checking whether queue " + queue + " holds dead letters", e);
      if (!failure.isOfPlace()) {
        throw failure;
      }
      if (!SqsFailures.isMissingQueue(e)) {
        LOG.debug("Queue {} cannot be checked: {}", queue, failure.getMessage());
        reasons.put(queue, SkipReason.UNCHECKED);
      }
      return false;
    }
  }
}
