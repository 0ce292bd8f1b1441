package com.babelqueue.connect.source.redis;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.metrics.SkipReason;
import com.babelqueue.connect.broker.model.dialect.JobIdLists;
import com.babelqueue.connect.broker.redis.RedisConnections;
import com.babelqueue.connect.broker.redis.RedisQueueType;
import com.babelqueue.connect.broker.redis.RedisSurvey;
import com.babelqueue.connect.broker.survey.QueueSurvey;
import com.babelqueue.connect.config.EnumSetting;
import com.babelqueue.connect.config.WildcardPattern;
import com.babelqueue.connect.source.QueueListing;
import com.babelqueue.connect.source.SourceConfig;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds queues among a server's keys. Redis deletes empty lists, so a list is found only while it
 * has messages, or this connector has unsettled messages from it. Stateless.
 */
final class RedisQueueListing implements QueueListing {
  /** Matches other consumers' processing lists and Laravel's notification lists (RED-2, 9, 10). */
  private static final Pattern SIDE_LISTS =
      Pattern.compile(".+(:processing|:notify)", Pattern.DOTALL);

  /** Matches the default name of dead-letter lists, which other consumers may use. */
  private static final Pattern DEAD_LETTERS = Pattern.compile(".+\\.dlq", Pattern.DOTALL);

  /** Matches BullMQ's other lists of job ids, whose names an ordinary list may have too. */
  private static final Pattern BULLMQ_STATE = Pattern.compile("(.+):(active|paused)");

  private static final String EVENTS = ":events";
  private static final String ANY = "*";
  private static final String NUMBER = "[0-9]+";

  @Override
  public String setting() {
    return RedisSourceConfig.QUEUES.key();
  }

  @Override
  public boolean showsEmptyQueues() {
    return false;
  }

  /** True only for streams: unlike a list, an empty stream keeps its key. */
  @Override
  public boolean dropsMissingQueuesLater(SourceConfig config) {
    return ((RedisSourceConfig) config).readsStreams();
  }

  @Override
  public Collection<String> list(
      SourceConfig config, String pattern, BiConsumer<String, SkipReason> skipped)
      throws BrokerException {
    RedisSourceConfig redis = (RedisSourceConfig) config;
    RedisConnections connections =
        new RedisConnections(redis.redis(), redis.clientName() + "-search");
    Set<String> keys = connections.queues(glob(pattern));
    String template = RedisSourceConfig.PROCESSING_LIST.of(redis);
    String processing = template.replace(ListTemplate.QUEUE, pattern);
    if (!new WildcardPattern(pattern).matches(processing)) {
      keys.addAll(
          connections.queues(
              glob(
                  processing
                      .replace(ListTemplate.CONNECTOR, redis.connectorName())
                      .replace(ListTemplate.READER, ANY))));
    }
    Pattern own = lists(template, Pattern.quote(redis.connectorName()));
    Pattern others = lists(template, ".+");
    Pattern deadLetters = lists(RedisSourceConfig.DEAD_LETTER_LIST.of(redis), ".+");
    Predicate<String> holdsJobIds =
        redis.readsStreams() ? key -> false : jobIdLists(connections, keys);
    Set<String> queues = new HashSet<>();
    for (String key : keys) {
      Matcher received = own.matcher(key);
      boolean isOwn = received.matches();
      if (!isOwn && others.matcher(key).matches()) {
        continue;
      }
      String queue = isOwn ? received.group(1) : key;
      if (!isOwn && SIDE_LISTS.matcher(key).matches()) {
        skipped.accept(key, SkipReason.INTERNAL);
      } else if (holdsJobIds.test(queue)) {
        skipped.accept(queue, SkipReason.JOB_IDS);
      } else if (DEAD_LETTERS.matcher(queue).matches() || deadLetters.matcher(queue).matches()) {
        skipped.accept(queue, SkipReason.DEAD_LETTERS);
      } else {
        queues.add(queue);
      }
    }
    return queues;
  }

  /**
   * Returns a test for lists of job ids. Under a prefix of the user's, only a BullMQ queue's event
   * stream tells its lists from others.
   */
  private static Predicate<String> jobIdLists(RedisConnections connections, Set<String> keys)
      throws BrokerException {
    Set<String> streams =
        keys.stream().anyMatch(BULLMQ_STATE.asMatchPredicate())
            ? connections.queues(ANY + EVENTS, RedisQueueType.STREAM, Long.MAX_VALUE)
            : Set.of();
    return key -> {
      Matcher state = BULLMQ_STATE.matcher(key);
      return JobIdLists.looksLikeOne(key)
          || (state.matches() && streams.contains(state.group(1) + EVENTS));
    };
  }

  /**
   * Adds to the survey the matching keys of the wrong type (list or stream), which {@link #list}
   * omits.
   */
  @Override
  public void explain(SourceConfig parsed, List<String> patterns, QueueSurvey survey) {
    RedisSourceConfig config = (RedisSourceConfig) parsed;
    RedisConnections connections =
        new RedisConnections(config.redis(), config.clientName() + "-search");
    RedisQueueType other = config.readsStreams() ? RedisQueueType.LIST : RedisQueueType.STREAM;
    String reason =
        "it is a %1$s; to read it, set redis.queue.type=%1$s".formatted(EnumSetting.text(other));
    for (String pattern : patterns) {
      survey.attempt(
          "matching keys of the other queue type",
          () ->
              connections.queues(glob(pattern), other, RedisSurvey.MAX_SCANNED_KEYS).stream()
                  .sorted()
                  .forEach(name -> survey.skip(name, SkipReason.OTHER_TYPE, reason)));
    }
  }

  /**
   * Returns a regex that matches a template's list names; its first group captures the queue's
   * name.
   */
  private static Pattern lists(String template, String connector) {
    String quoted = Pattern.quote(template);
    return Pattern.compile(
        quoted
            .replace(ListTemplate.QUEUE, "\\E(.+)\\Q")
            .replace(ListTemplate.CONNECTOR, "\\E" + connector + "\\Q")
            .replace(ListTemplate.READER, "\\E" + NUMBER + "\\Q"),
        Pattern.DOTALL);
  }

  /** Converts a wildcard to a SCAN pattern, in which only the star stays special. */
  private static String glob(String pattern) {
    return pattern.replaceAll("[\\\\?\\[\\]]", "\\\\$0");
  }
}
