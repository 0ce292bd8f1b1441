package com.babelqueue.connect.source.mapping;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.kafka.KafkaAdmin;
import com.babelqueue.connect.broker.kafka.KafkaSettings;
import com.babelqueue.connect.broker.kafka.WorkerVersion;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.broker.model.SourceTopics;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.broker.rules.ProducerSettings;
import com.babelqueue.connect.broker.rules.TopicLimits;
import com.babelqueue.connect.broker.rules.TopicRules;
import com.babelqueue.connect.broker.settings.PluginFindings;
import com.babelqueue.connect.config.AllowedNames;
import com.babelqueue.connect.config.TopicTemplate;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.source.SourceConfig;
import com.babelqueue.connect.source.SourceConfig.PoisonPolicy;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;

/**
 * Validates a source's topic settings: the destination topic, the rules for dynamic routing, and
 * collisions between existing topics and the names that {@code RouteByUrn} may choose. Stateless.
 */
public final class SourceTopicRules {
  private static final Pattern ROUTES = Pattern.compile("transforms\\..+\\.topics\\.allowed");

  private static final EscapingLogger LOG = EscapingLogger.of(SourceTopicRules.class);

  private SourceTopicRules() {}

  /**
   * Reports unsafe dynamic routing: no list of allowed topics, or a policy that lets one message
   * fail the task.
   */
  public static void settings(SourceConfig config, BiConsumer<String, String> problems) {
    config.messageFormat().checkTemplates(config, problems);
    if (!config.messagesChooseTopics()) {
      return;
    }
    if (config.getList(SourceConfig.TOPIC_ALLOWED).isEmpty()) {
      problems.accept(
          SourceConfig.TOPIC_ALLOWED,
          "must list the allowed topics, since "
              + SourceConfig.TOPIC
              + " takes part of the topic name from the message; give names or patterns such as orders.*");
    }
    if (config.poisonPolicy() == PoisonPolicy.FAIL) {
      problems.accept(
          SourceConfig.POISON_POLICY.key(),
          "must not be fail where "
              + SourceConfig.TOPIC
              + " takes part of the topic name from the message, since one message with a bad topic would stop the task; choose another policy");
    }
  }

  /** Reports producer overrides that could lose a message or fail the task. */
  public static void producer(SourceConfig config, BiConsumer<String, String> problems) {
    ConnectorSettings settings = ConnectorSettings.of(config);
    String acks = ProducerSettings.PREFIX + "acks";
    if (settings.is(acks, "0")) {
      problems.accept(
          SourceConfig.TOPIC.key(),
          "cannot be written with "
              + acks
              + "=0: a message would leave its queue before Kafka has its record; use acks=all");
    }
    String largest = ProducerSettings.PREFIX + "max.request.size";
    // Connect itself reports a value that is not a number.
    long bytes = settings.number(largest, Integer.MAX_VALUE).orElse(Integer.MAX_VALUE);
    if (bytes < SourceConfig.MAX_RECORD_BYTES.of(config)) {
      problems.accept(
          SourceConfig.MAX_RECORD_BYTES.key(),
          "must be at most " + largest + "=" + bytes + ", or a larger message stops the task");
    }
  }

  /**
   * Checks the topics in Kafka, if {@code kafka.bootstrap.servers} is set.
   *
   * @throws BrokerException naming the Kafka-related setting at fault
   * @throws InterruptedException at the timeout
   */
  public static void run(SourceConfig config) throws BrokerException, InterruptedException {
    if (!config.kafka().isPresent()) {
      return;
    }

    try (KafkaAdmin topics = KafkaAdmin.open(config.kafka(), config.connectorName() + "-check")) {
      Set<String> existing = topics.topics();
      checkRoutes(config, existing);
      if (new SourceTopics(ConnectorSettings.of(config)).canBeLookedUp()) {
        checkBatchSize(config, topics, existing, WorkerVersion.current());
      }
      TopicRules.ofSource(ConnectorSettings.of(config), List.of()).validate(topics::factsForWriter);
    } catch (BrokerException e) {
      throw e.blaming(KafkaSettings.BOOTSTRAP_SERVERS);
    }
  }

  /**
   * Refuses a producer batch size above a topic's limit, which would stall a task with a backlog.
   * On Kafka 4.2 or later, or if just some messages are affected, it warns instead.
   *
   * @param worker the version of the worker's Kafka client
   */
  static void checkBatchSize(
      SourceConfig config, KafkaAdmin kafka, Set<String> existing, String worker)
      throws BrokerException, InterruptedException {
    ConnectorSettings settings = ConnectorSettings.of(config);
    if (!settings.has(ProducerSettings.BATCH_SIZE)) {
      return;
    }
    Set<String> certain = new HashSet<>();
    Set<String> written =
        new HashSet<>(new SourceTopics(settings).deadLetters(config.deliveryQueues()));
    written.retainAll(existing);
    if (config.messagesChooseTopics()) {
      existing.stream().filter(config.allowedTopics()::allow).forEach(written::add);
    } else {
      config.deliveryQueues().forEach(queue -> certain.add(config.topic().render(queue)));
    }
    written.addAll(certain);
    if (settings.has("topic.creation.groups")) {
      // A topic creation group may give a new topic another limit. So topics
      // that do not exist yet cause only a warning.
      certain.retainAll(existing);
    }
    List<TopicLimits> limits;
    try {
      limits = TopicLimits.read(kafka, settings, written);
    } catch (BrokerException e) {
      LOG.warn(
          "Cannot compare {} with the topics' limits: {}",
          ProducerSettings.BATCH_SIZE,
          e.getMessage());
      return;
    }
    ProducerSettings rule = ProducerSettings.of(settings, config.deliveryQueues(), limits);
    Optional<Finding> fault = rule.aboveLimit();
    if (WorkerVersion.isBefore42(worker)
        && limits.stream()
            .anyMatch(limit -> certain.contains(limit.topic()) && rule.exceeds(limit))) {
      throw BrokerException.misconfigured(
          ProducerSettings.BATCH_SIZE, fault.orElseThrow().line(), null);
    }
    fault.ifPresent(found -> PluginFindings.report(config, found));
  }

  /**
   * Refuses allowed topics whose names could collide with an existing topic (dots versus
   * underscores), since nothing checks a routed record before Connect's producer gets it.
   */
  private static void checkRoutes(SourceConfig config, Set<String> existing)
      throws BrokerException {
    for (Map.Entry<String, String> setting : config.originalsStrings().entrySet()) {
      if (ROUTES.matcher(setting.getKey()).matches()) {
        List<String> allowed = List.of(setting.getValue().split(",", -1));
        Optional<String> blocking = AllowedNames.of(allowed, List.of()).blocking(existing);
        if (blocking.isPresent()) {
          throw BrokerException.misconfigured(
              setting.getKey(),
              "lets messages choose a topic that differs from the existing "
                  + blocking.get()
                  + " only in dots and underscores, and Kafka refuses to create such a topic; allow only names that cannot collide with that topic",
              null);
        }
      }
    }
  }

  /**
   * Reports queues whose names give an illegal topic name: as an error if that affects all queues,
   * otherwise as a warning.
   */
  public static void queueNames(SourceConfig config, BiConsumer<String, String> problems) {
    if (SourceConfig.TOPIC_SANITIZE.of(config) || config.queuesSetting().endsWith(".pattern")) {
      return;
    }
    List<String> illegal =
        config.deliveryQueues().stream()
            .filter(queue ->
                !TopicTemplate.isLegal(
                    String.valueOf(
                        config
                            .topic()
                            .render(variable ->
                                variable.equals(SourceConfig.VARIABLE_QUEUE) ? queue : "x"))))
            .toList();
    String cause = "gives no legal topic name for the queues " + illegal;
    String remedy = "set " + SourceConfig.TOPIC_SANITIZE + "=true";
    if (illegal.size() == config.queues().size()) {
      problems.accept(Keys.KAFKA_TOPIC, cause + "; " + remedy);
    } else if (!illegal.isEmpty()) {
      PluginFindings.report(
          config, Finding.warning(Keys.KAFKA_TOPIC, Keys.KAFKA_TOPIC + " " + cause, remedy));
    }
  }
}
