package com.babelqueue.connect.source.sqs;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.SideBySide;
import com.babelqueue.connect.broker.sqs.SqsClients;
import com.babelqueue.connect.broker.sqs.SqsFailures;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.source.QueueListing;
import com.babelqueue.connect.source.SourceConfig;
import java.util.Collection;
import java.util.List;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.sqs.model.ListQueuesRequest;

/**
 * Lists the queues of the account and region that the settings lead to. SQS shows a new queue, and
 * still shows a deleted one, for up to a minute. Stateless.
 */
final class SqsQueueListing implements QueueListing {
  /** The most that one call returns. */
  private static final int PAGE = 1_000;

  private static final EscapingLogger LOG = EscapingLogger.of(SqsQueueListing.class);

  @Override
  public String setting() {
    return SqsSourceConfig.QUEUES.key();
  }

  @Override
  public Collection<String> list(SourceConfig config, String pattern) throws BrokerException {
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

  /** A dead-letter queue is one to which the redrive policy of another leads. */
  @Override
  public List<String> withoutDeadLetters(SourceConfig config, List<String> found)
      throws BrokerException {
    try (SqsClients clients = ((SqsSourceConfig) config).open()) {
      return SideBySide.ask(
              found,
              "sqs-queue-search",
              queue -> mayHoldDeadLetters(clients, queue) ? List.<String>of() : List.of(queue))
          .stream()
          .flatMap(List::stream)
          .toList();
    }
  }

  /** One that cannot be asked is left out, and keeps no other from being found. */
  private static boolean mayHoldDeadLetters(SqsClients clients, String queue)
      throws BrokerException {
    try {
      String url = clients.sqs().getQueueUrl(request -> request.queueName(queue)).queueUrl();
      return !clients
          .sqs()
          .listDeadLetterSourceQueues(request -> request.queueUrl(url).maxResults(1))
          .queueUrls()
          .isEmpty();
    } catch (SdkException e) {
      BrokerException failure =
          clients.failure("checking whether queue " + queue + " holds dead letters", e);
      if (!failure.isOfPlace()) {
        throw failure;
      }
      if (!SqsFailures.isMissingQueue(e)) {
        LOG.warn("Queue {} matches a pattern and is skipped: {}", queue, failure.getMessage());
      }
      return true;
    }
  }
}
