package com.babelqueue.connect.source.rabbitmq;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.metrics.SkipReason;
import com.babelqueue.connect.broker.rabbitmq.ManagementApi;
import com.babelqueue.connect.broker.survey.QueueSurvey;
import com.babelqueue.connect.source.QueueListing;
import com.babelqueue.connect.source.SourceConfig;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Finds the queues of a virtual host through RabbitMQ's management plugin. Stateless. */
final class RabbitMqQueueListing implements QueueListing {
  /**
   * Matches the names of a sink's delay queues, whose messages must stay unread until they expire
   * into the target queue.
   */
  private static final Pattern DELAY_QUEUE = Pattern.compile(".+\\.delay\\.[0-9]+", Pattern.DOTALL);

  private static final Pattern DELAY_SUFFIX = Pattern.compile("(\\.quorum)?\\.delay\\.[0-9]+");

  @Override
  public String setting() {
    return RabbitMqSourceConfig.QUEUES.key();
  }

  @Override
  public Collection<String> list(
      SourceConfig config, String pattern, BiConsumer<String, SkipReason> skipped)
      throws BrokerException {
    List<String> names = new ArrayList<>();
    for (JsonNode queue : open(config).queues(pattern.substring(0, pattern.indexOf('*')))) {
      String name = queue.path("name").asText();
      if (queue.path("exclusive").asBoolean() || queue.path("auto_delete").asBoolean()) {
        skipped.accept(name, SkipReason.TEMPORARY);
      } else if (!DELAY_QUEUE.matcher(name).matches()) {
        names.add(name);
      } else if (!isOurDelayQueue(queue)) {
        skipped.accept(name, SkipReason.INTERNAL);
      }
    }
    return names;
  }

  /**
   * Whether a sink created this delay queue. Every version of the sink names a delay queue after
   * the queue into which its messages expire.
   */
  private static boolean isOurDelayQueue(JsonNode queue) {
    String name = queue.path("name").asText();
    String target = deadLetter(queue, "routing-key");
    return "".equals(deadLetter(queue, "exchange"))
        && target != null
        && name.startsWith(target)
        && DELAY_SUFFIX.matcher(name.substring(target.length())).matches();
  }

  @Override
  public List<String> withoutDeadLetters(SourceConfig config, List<String> found)
      throws BrokerException {
    ManagementApi management = open(config);
    Set<String> deadLetterQueues = origins(management, management.queues("")).keySet();
    return found.stream().filter(queue -> !deadLetterQueues.contains(queue)).toList();
  }

  /**
   * Adds to the survey why matches are skipped. Names the queue that feeds each dead-letter queue,
   * since a work queue that receives delayed retries also looks like a dead-letter queue.
   */
  @Override
  public void explain(SourceConfig config, List<String> patterns, QueueSurvey survey) {
    survey.attempt(
        "the matching queues' types, and which queues dead-letter into them",
        () -> {
          ManagementApi management = open(config);
          List<JsonNode> all = management.queues("");
          boolean streams = ((RabbitMqSourceConfig) config).readsLogs();
          Set<String> read = Set.copyOf(survey.names(null));
          for (JsonNode queue : all) {
            // Skip a queue of the wrong type (stream or not), since a task could not read it.
            if (read.contains(queue.path("name").asText())
                && queue.has("type")
                && queue.path("type").asText().equals("stream") != streams) {
              survey.skip(
                  queue.path("name").asText(),
                  SkipReason.OTHER_TYPE,
                  streams
                      ? "it is not a stream, and rabbitmq.stream.offset is set"
                      : "it is a stream, which needs rabbitmq.stream.offset");
            }
          }
          List<String> skipped = survey.names(SkipReason.DEAD_LETTERS);
          Map<String, String> origins = skipped.isEmpty() ? Map.of() : origins(management, all);
          for (String name : skipped.stream().filter(origins::containsKey).toList()) {
            survey.skip(
                name,
                SkipReason.DEAD_LETTERS,
                "it gets the dead letters of "
                    + origins.get(name)
                    + "; to read it, list it by name or set queues.include.dead.letters=true");
          }
        });
  }

  /** Maps each dead-letter queue to one queue that dead-letters into it. */
  private static Map<String, String> origins(ManagementApi management, List<JsonNode> all)
      throws BrokerException {
    Map<String, String> origins = new HashMap<>();
    Set<String> exchanges = new HashSet<>();
    for (JsonNode queue : management.withPolicies(all)) {
      String name = queue.path("name").asText();
      String exchange = isOurDelayQueue(queue) ? null : deadLetter(queue, "exchange");
      String key = deadLetter(queue, "routing-key");
      if ("".equals(exchange) && key != null) {
        origins.putIfAbsent(key, name);
      } else if (exchange != null && !exchange.isEmpty() && exchanges.add(exchange)) {
        management.queuesOf(exchange).forEach(bound -> origins.putIfAbsent(bound, name));
      }
    }
    return origins;
  }

  /**
   * Returns a dead-letter setting from a queue's arguments, or else its policy; null if in neither.
   */
  private static @Nullable String deadLetter(JsonNode queue, String what) {
    String argument = queue.path("arguments").path("x-dead-letter-" + what).textValue();
    return argument == null
        ? queue.path(ManagementApi.POLICY).path("dead-letter-" + what).textValue()
        : argument;
  }

  private static ManagementApi open(SourceConfig config) throws BrokerException {
    RabbitMqSourceConfig rabbitMq = (RabbitMqSourceConfig) config;
    String url = RabbitMqSourceConfig.MANAGEMENT_URL.of(rabbitMq);
    if (url == null) {
      throw BrokerException.misconfigured(
          RabbitMqSourceConfig.MANAGEMENT_URL.key(),
          "must be set to the management plugin's URL when rabbitmq.queues has a wildcard, since AMQP cannot list queues",
          null);
    }
    return new ManagementApi(rabbitMq.broker(), RabbitMqSourceConfig.MANAGEMENT_URL.key(), url);
  }
}
