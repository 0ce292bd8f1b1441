package com.babelqueue.connect.sink.reinject;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.kafka.KafkaAdmin;
import com.babelqueue.connect.broker.kafka.RetryTopic;
import com.babelqueue.connect.broker.retry.Backoff;
import com.babelqueue.connect.logging.ConnectErrors;
import com.babelqueue.connect.logging.EscapingLogger;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.connect.errors.ConnectException;
import org.jspecify.annotations.Nullable;

/**
 * Prepares the retry topics when the connector starts: creates missing topics if allowed, and warns
 * of topics with CreateTime timestamps, whose delays depend on producers' clocks (TIER-2).
 * Stateless.
 */
final class RetryTopicSetup {
  private static final EscapingLogger LOG = EscapingLogger.of(RetryTopicSetup.class);

  /** The maximum number of setup retries; the delay doubles each time. */
  private static final int MAX_RETRIES = 9;

  private RetryTopicSetup() {}

  /**
   * Runs the setup, in a few seconds per topic. If topics must be created and Kafka does not
   * respond, for example while all its nodes restart, it retries for about two minutes.
   *
   * @throws ConnectException if topics must be created and Kafka refuses, or stays unavailable
   */
  static void run(ReinjectConfig config) {
    Backoff backoff = Backoff.of(config, () -> 0);
    try {
      BrokerException failure = attempt(config);
      while (failure != null && failure.isRetriable() && backoff.failures() < MAX_RETRIES) {
        Thread.sleep(backoff.next().toMillis());
        failure = attempt(config);
      }
      if (failure != null) {
        throw ConnectErrors.fatal(failure.getMessage(), failure);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw ConnectErrors.fatal("Interrupted while checking retry topics", e);
    }
  }

  /**
   * Tries the setup once. Returns a failure only with {@code retry.topics.create}; otherwise logs
   * it and returns null.
   */
  private static @Nullable BrokerException attempt(ReinjectConfig config)
      throws InterruptedException {
    try (KafkaAdmin topics = KafkaAdmin.open(config.kafka(), config.connectorName() + "-setup")) {
      List<String> wanted = new ArrayList<>();
      config.workTopics().forEach(work -> wanted.addAll(config.tiers().topics(work)));
      Set<String> missing = topics.missing(wanted);
      if (config.createsTopics()) {
        create(missing, topics);
      } else if (!missing.isEmpty()) {
        LOG.warn(
            "Connector {}: the retry topics {} do not exist; create them, or set retry.topics.create=true",
            config.connectorName(),
            missing);
      }
      wanted.removeAll(missing);
      check(config, wanted, topics);
    } catch (BrokerException e) {
      if (config.createsTopics()) {
        return e;
      }
      warnOfFailedCheck(config, e);
    }
    return null;
  }

  private static void create(Set<String> missing, KafkaAdmin topics)
      throws BrokerException, InterruptedException {
    for (String topic : missing) {
      String work = RetryTopic.parse(topic).orElseThrow().workTopic();
      Optional<Integer> partitions =
          topics.missing(List.of(work)).isEmpty()
              ? Optional.of(topics.describe(work).partitions().size())
              : Optional.empty();
      topics.createWithLogAppendTime(topic, partitions);
      LOG.info("Created topic {} with message.timestamp.type=LogAppendTime", topic);
    }
  }

  /** Logs warnings about the topics. A failed check does not keep the connector from starting. */
  private static void check(ReinjectConfig config, List<String> retryTopics, KafkaAdmin topics)
      throws InterruptedException {
    try {
      warn(config, topics.withCreateTime(retryTopics), topics.missing(config.workTopics()));
    } catch (BrokerException e) {
      warnOfFailedCheck(config, e);
    }
  }

  private static void warnOfFailedCheck(ReinjectConfig config, BrokerException cause) {
    LOG.warn(
        "Connector {} could not check its retry topics: {}",
        config.connectorName(),
        cause.getMessage());
  }

  private static void warn(
      ReinjectConfig config, List<String> withCreateTime, Set<String> missingWork) {
    if (!missingWork.isEmpty()) {
      LOG.warn(
          "Connector {}: Kafka has no topic {}; retries for that work topic wait until you create it",
          config.connectorName(),
          missingWork);
    }
    if (!withCreateTime.isEmpty()) {
      LOG.warn(
          "Connector {}: topics {} have message.timestamp.type=CreateTime, so how long a record"
              + " waits there depends on the clock of its producer; set LogAppendTime",
          config.connectorName(),
          withCreateTime);
    }
  }
}
