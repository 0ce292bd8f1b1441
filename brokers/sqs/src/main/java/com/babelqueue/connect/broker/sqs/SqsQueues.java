package com.babelqueue.connect.broker.sqs;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.client.ParallelCalls;
import com.babelqueue.connect.broker.survey.QueueFacts;
import com.babelqueue.connect.broker.survey.QueueFacts.Effect;
import com.babelqueue.connect.broker.survey.QueueFacts.State;
import com.babelqueue.connect.broker.survey.QueueSurvey;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.QueueAttributeName;

/** Looks up queues: their URLs, attributes and message counts. Thread-safe. */
public final class SqsQueues {
  private static final QueueAttributeName VISIBLE =
      QueueAttributeName.APPROXIMATE_NUMBER_OF_MESSAGES;
  private static final QueueAttributeName IN_FLIGHT =
      QueueAttributeName.APPROXIMATE_NUMBER_OF_MESSAGES_NOT_VISIBLE;

  /**
   * The size limit assumed for a server that reports none. Every SQS-compatible server accepts this
   * much.
   */
  private static final String DEFAULT_MAX_MESSAGE_BYTES = "262144";

  /** The retention assumed for a server that reports none: four days. */
  private static final String DEFAULT_RETENTION_SECONDS = "345600";

  /** Matches a redrive policy's {@code maxReceiveCount}, which may be a number or a string. */
  private static final Pattern MAX_RECEIVES =
      Pattern.compile("\"maxReceiveCount\"\\s*:\\s*\"?(\\d{1,9})");

  private static final int DEFAULT_MAX_RECEIVES = 10;

  private final SqsClient sqs;
  private final SqsFailures failures;

  /**
   * The URL prefix of each account's queues, so that only an account's first queue needs
   * GetQueueUrl.
   */
  private final Map<String, String> urlPrefixes = new ConcurrentHashMap<>();

  SqsQueues(SqsClient sqs, SqsFailures failures) {
    this.sqs = sqs;
    this.failures = failures;
  }

  /**
   * Looks up a queue.
   *
   * @throws BrokerException if it does not exist, access is denied, or SQS is unreachable
   */
  public ResolvedQueue resolve(SqsQueue queue) throws BrokerException {
    try {
      return attributes(queue);
    } catch (SdkException e) {
      throw failures.of("looking up queue " + queue.name(), e);
    }
  }

  /**
   * Adds to the survey whether each queue exists, and its approximate counts of visible and
   * in-flight messages.
   */
  public void describe(List<String> names, String setting, QueueSurvey survey)
      throws BrokerException {
    ParallelCalls.ask(
        names,
        "sqs-look-up",
        name -> {
          survey.attempt(
              "message counts (needs sqs:GetQueueAttributes)",
              () -> {
                SqsQueue queue = SqsQueue.parse(setting, name);
                Map<QueueAttributeName, String> attributes =
                    attributesIfAllowed(queue, QueueAttributeName.ALL);
                QueueFacts facts = new QueueFacts(name, null);
                if (!attributes.isEmpty() || find(queue).isPresent()) {
                  facts.state = State.EXISTS;
                } else if (isSurelyMissing(queue)) {
                  facts.state = State.MISSING;
                } else {
                  survey.unseen(
                      "whether a queue is missing or forbidden, since SQS gives the same error for both");
                }
                facts.waiting = count(attributes, VISIBLE);
                facts.inFlight = count(attributes, IN_FLIGHT);
                addArguments(queue, attributes, facts);
                survey.add(facts);
              });
          return name;
        });
  }

  private static void addArguments(
      SqsQueue queue, Map<QueueAttributeName, String> attributes, QueueFacts facts) {
    if (queue.fifo()) {
      facts.addArgument(Effect.GROUP_ORDER, "FifoQueue=true");
    }
    // Every queue has a retention. One below the default was chosen to expire messages.
    Long retention = count(attributes, QueueAttributeName.MESSAGE_RETENTION_PERIOD);
    if (retention != null && retention < Long.parseLong(DEFAULT_RETENTION_SECONDS)) {
      facts.addArgument(Effect.TIME_TO_LIVE, "MessageRetentionPeriod=" + retention);
    }
  }

  /**
   * Looks up a queue that need not exist.
   *
   * @throws BrokerException if access is denied or SQS is unreachable
   */
  public Optional<ResolvedQueue> find(SqsQueue queue) throws BrokerException {
    try {
      return Optional.of(attributes(queue));
    } catch (SdkException e) {
      if (SqsFailures.isMissingQueue(e)) {
        return Optional.empty();
      }
      throw failures.of("looking up queue " + queue.name(), e);
    }
  }

  /**
   * Whether a queue that SQS reports as nonexistent is certainly missing. SQS reports the same if
   * the caller lacks permission, so this method lists the account's queues to tell the two cases
   * apart.
   *
   * @throws BrokerException if SQS is unreachable
   */
  public boolean isSurelyMissing(SqsQueue queue) throws BrokerException {
    if (queue.url() != null || queue.account() != null) {
      return false;
    }
    try {
      return sqs
          .listQueuesPaginator(request -> request.queueNamePrefix(queue.name()).maxResults(1_000))
          .queueUrls()
          .stream()
          .noneMatch(url -> url.endsWith("/" + queue.name()));
    } catch (SdkException e) {
      if (SqsFailures.isDenied(e)) {
        return false;
      }
      throw failures.of("listing queues", e);
    }
  }

  /**
   * Returns the approximate number of visible messages, or empty if the queue is missing or
   * forbidden.
   */
  public Optional<Long> depth(SqsQueue queue) throws BrokerException {
    return Optional.ofNullable(count(attributesIfAllowed(queue, VISIBLE, IN_FLIGHT), VISIBLE));
  }

  private static @Nullable Long count(
      Map<QueueAttributeName, String> counts, QueueAttributeName name) {
    return counts.containsKey(name) ? Long.valueOf(counts.get(name)) : null;
  }

  /** Returns these attributes of a queue; none if the queue is missing or forbidden. */
  private Map<QueueAttributeName, String> attributesIfAllowed(
      SqsQueue queue, QueueAttributeName... names) throws BrokerException {
    try {
      String url = queue.url() == null ? lookUp(queue) : queue.url();
      return sqs.getQueueAttributes(request -> request.queueUrl(url).attributeNames(names))
          .attributes();
    } catch (SdkException e) {
      BrokerException failure = failures.of("counting the messages of queue " + queue.name(), e);
      if (failure.isOfPlace()) {
        return Map.of();
      }
      throw failure;
    }
  }

  private ResolvedQueue attributes(SqsQueue queue) {
    String url = queue.url() == null ? lookUp(queue) : queue.url();
    Map<QueueAttributeName, String> attributes =
        sqs.getQueueAttributes(
                request -> request.queueUrl(url).attributeNames(QueueAttributeName.ALL))
            .attributes();
    long visibility =
        Long.parseLong(attributes.getOrDefault(QueueAttributeName.VISIBILITY_TIMEOUT, "30"));
    return new ResolvedQueue(
        queue.name(),
        url,
        queue.fifo(),
        Duration.ofSeconds(visibility),
        maxReceives(attributes.get(QueueAttributeName.REDRIVE_POLICY)),
        Integer.parseInt(
            attributes.getOrDefault(
                QueueAttributeName.MAXIMUM_MESSAGE_SIZE, DEFAULT_MAX_MESSAGE_BYTES)),
        Boolean.parseBoolean(attributes.get(QueueAttributeName.CONTENT_BASED_DEDUPLICATION)),
        "perMessageGroupId".equals(attributes.get(QueueAttributeName.FIFO_THROUGHPUT_LIMIT)),
        Duration.ofSeconds(
            Long.parseLong(
                attributes.getOrDefault(
                    QueueAttributeName.MESSAGE_RETENTION_PERIOD, DEFAULT_RETENTION_SECONDS))));
  }

  private static int maxReceives(@Nullable String redrivePolicy) {
    if (redrivePolicy == null || redrivePolicy.isBlank()) {
      return 0;
    }
    Matcher count = MAX_RECEIVES.matcher(redrivePolicy);
    return count.find() ? Integer.parseInt(count.group(1)) : DEFAULT_MAX_RECEIVES;
  }

  private String lookUp(SqsQueue queue) {
    String account = String.valueOf(queue.account());
    String known = urlPrefixes.get(account);
    if (known != null) {
      return known + queue.name();
    }
    String url =
        sqs.getQueueUrl(ask -> ask.queueName(queue.name()).queueOwnerAWSAccountId(queue.account()))
            .queueUrl();
    if (url.endsWith("/" + queue.name())) {
      urlPrefixes.put(account, url.substring(0, url.lastIndexOf('/') + 1));
    }
    return url;
  }
}
