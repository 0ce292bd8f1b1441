package com.babelqueue.connect.source;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.definition.ConfigErrors;
import com.babelqueue.connect.broker.definition.ConnectionKeys;
import com.babelqueue.connect.broker.idempotency.IdempotencySettings;
import com.babelqueue.connect.broker.kafka.KafkaSettings;
import com.babelqueue.connect.broker.metrics.ErrorCounter;
import com.babelqueue.connect.broker.metrics.TaskReport;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.questions.CheckKey;
import com.babelqueue.connect.broker.rules.ConverterRules;
import com.babelqueue.connect.broker.rules.DemandRules;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.broker.rules.SourceSettingRules;
import com.babelqueue.connect.broker.settings.PluginFindings;
import com.babelqueue.connect.broker.settings.TaskSettings;
import com.babelqueue.connect.broker.survey.QueueFacts;
import com.babelqueue.connect.broker.survey.QueueSurvey;
import com.babelqueue.connect.broker.validation.ConnectionCheck;
import com.babelqueue.connect.broker.validation.ConnectionCheck.OtherServer;
import com.babelqueue.connect.broker.validation.SettingsValidation;
import com.babelqueue.connect.config.NameList;
import com.babelqueue.connect.config.PluginVersion;
import com.babelqueue.connect.source.assignment.QueuePatterns;
import com.babelqueue.connect.source.assignment.QueueSearch;
import com.babelqueue.connect.source.assignment.QueueShares;
import com.babelqueue.connect.source.engine.QueueDepths;
import com.babelqueue.connect.source.engine.SourceMetrics;
import com.babelqueue.connect.source.engine.TaskStalls;
import com.babelqueue.connect.source.mapping.SourceTopicRules;
import com.babelqueue.connect.source.offsets.ExactlyOnce;
import com.babelqueue.connect.source.offsets.StoredOffset;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.config.Config;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigValue;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.ConnectorTransactionBoundaries;
import org.apache.kafka.connect.source.ExactlyOnceSupport;
import org.apache.kafka.connect.source.SourceConnector;
import org.jspecify.annotations.Nullable;

/**
 * The base of all source connectors: it validates the settings as a whole and assigns queues to
 * tasks. A broker's connector adds its {@code ConfigDef}, its cross-key checks and a connection
 * test.
 *
 * <p>Called by the worker's threads. Each task also creates an instance, whose queue listing, probe
 * and depth check run on the task's own threads.
 */
public abstract class BridgeSourceConnector extends SourceConnector {

  private static final Duration DEPTH_WAIT = Duration.ofMillis(1_500);

  /** How many of a wildcard's matches stand for all, since asking about each would time out. */
  private static final int SAMPLED_MATCHES = 20;

  private Map<String, String> settings = Map.of();

  /** The parsed settings, with example names in place of each wildcard. */
  private SourceConfig config;

  /**
   * Parses and validates the settings.
   *
   * @throws ConfigException naming the key at fault
   */
  protected abstract SourceConfig configure(Map<String, String> props);

  /**
   * Checks combinations of settings. Called only when every key is valid by itself.
   *
   * @param problems receives one error message for each invalid key
   */
  protected abstract void crossCheck(SourceConfig parsed, ConfigErrors problems);

  /**
   * Connects to the broker and checks that the queues exist. Runs on a separate thread, which is
   * interrupted at the timeout.
   *
   * @throws BrokerException if a setting is wrong or the broker is unreachable
   * @throws InterruptedException at the timeout
   */
  protected abstract void tryConnection(SourceConfig parsed)
      throws BrokerException, InterruptedException;

  /**
   * Refuses a source that rejects messages, but cannot see whether the broker keeps them. Only
   * validation calls this, so a running source goes on. Any thread.
   *
   * @param queues the named queues and some of the wildcards' matches. While nothing matches,
   *     example names stand for the wildcards
   * @throws BrokerException naming the setting with which the user confirms that they are kept
   */
  protected void requireVisibleDeadLetters(SourceConfig parsed, List<String> queues)
      throws BrokerException {}

  /**
   * Asks the broker whether all queues have sessions. Callable from any thread.
   *
   * @return false by default, and if the broker does not say
   */
  protected boolean requiresSessions(SourceConfig parsed) throws BrokerException {
    return false;
  }

  /** The key that holds the broker's address; validation reports an unreachable broker under it. */
  protected abstract String addressSetting();

  /**
   * Returns the address key in use, for brokers that have several; by default {@link
   * #addressSetting()}.
   */
  protected String addressSetting(SourceConfig parsed) {
    return addressSetting();
  }

  /**
   * Returns the prefixes, with their dot, of keys that are passed unchecked to the client; none by
   * default.
   */
  protected List<String> passThroughPrefixes() {
    return List.of();
  }

  /**
   * Returns the listing of the broker's queues; null, the default, if its client cannot list them.
   */
  protected @Nullable QueueListing listing() {
    return null;
  }

  /**
   * Asks the broker for each queue's message count, over a separate connection and without
   * receiving messages. Any thread.
   *
   * @param consumers receives the counts for {@link DepthCheck#consumers}
   * @return counts by queue, omitting unknown ones; empty by default
   */
  protected Map<String, Long> depths(SourceConfig parsed, Map<String, Integer> consumers)
      throws BrokerException {
    return Map.of();
  }

  /**
   * Creates a reusable check of the queue depths; by default it calls {@link #depths}. Override it
   * to keep an HTTP client between requests. Do not keep a connection that counts against the
   * broker's connection limit, since it could lock out a task. Any thread.
   */
  protected DepthCheck depthCheck(SourceConfig parsed) throws BrokerException {
    return DepthCheck.of(consumers -> depths(parsed, consumers));
  }

  /**
   * Adds the broker's facts about each queue to the survey, keyed as in {@link
   * SourceConfig#queues}. Must not modify the broker. Only the CLI's {@code check} and {@code
   * apply} trigger this method; a failure leaves the survey incomplete. It may also report {@link
   * PluginFindings}. By default it adds the depths. Any thread.
   */
  protected void describeQueues(SourceConfig parsed, QueueSurvey survey) throws BrokerException {
    try (DepthCheck depths = depthCheck(parsed)) {
      depths.run().forEach((name, count) -> survey.update(name, queue -> queue.waiting = count));
    }
  }

  /**
   * Checks for a running task whether these queues can be read now. By default it calls {@link
   * #tryConnection}; override this method if the connection test opens no real consumer.
   */
  protected void probeQueues(SourceConfig parsed) throws BrokerException, InterruptedException {
    tryConnection(parsed);
  }

  final QueueSearch.Broker broker() {
    return new QueueSearch.Broker(listing(), this::configure, this::probeQueues);
  }

  @Override
  public final String version() {
    return PluginVersion.get();
  }

  @Override
  public final void start(Map<String, String> props) {
    SettingsValidation.atStart(props, config(), new Rules(props));

    settings = Map.copyOf(props);
    config = configure(QueuePatterns.of(props, listing()).withExamples(props));
    // Check the topic settings again, since a stored configuration may predate these validation
    // rules.
    SourceTopicRules.settings(config, SettingsValidation.failing());
  }

  @Override
  public final void stop() {
    settings = Map.of();
  }

  /**
   * {@inheritDoc}
   *
   * <p>With wildcards each task finds its own queues, so that a new queue does not restart all
   * tasks (CONNECT-22).
   */
  @Override
  public final List<Map<String, String>> taskConfigs(int maxTasks) {
    if (!QueuePatterns.of(settings, listing()).any()) {
      return QueueShares.deal(config.queues(), maxTasks, config, settings);
    }
    List<Map<String, String>> tasks = TaskSettings.numbered(settings, maxTasks);
    tasks.forEach(task -> task.put(QueueReader.TASKS, Integer.toString(maxTasks)));
    return tasks;
  }

  /**
   * Returns {@code SUPPORTED} for every source (SOURCE-10); {@link #validate} names any conflicting
   * setting.
   */
  @Override
  public final ExactlyOnceSupport exactlyOnceSupport(Map<String, String> props) {
    return ExactlyOnceSupport.SUPPORTED;
  }

  @Override
  public final ConnectorTransactionBoundaries canDefineTransactionBoundaries(
      Map<String, String> props) {
    return ConnectorTransactionBoundaries.SUPPORTED;
  }

  /**
   * Lets an operator reset offsets or store valid offsets. After a reset, messages that are in
   * Kafka but not settled are written again.
   *
   * @throws ConnectException naming what is wrong with an offset
   */
  @Override
  public final boolean alterOffsets(
      Map<String, String> props, Map<Map<String, ?>, Map<String, ?>> offsets) {
    QueuePatterns patterns = QueuePatterns.of(props, listing());
    SourceConfig parsed = configure(patterns.withExamples(props));
    offsets.forEach((partition, offset) -> {
      if (offset != null && parsed.readsLogs()) {
        StoredPosition.check(partition, offset, patterns.any() ? List.of() : parsed.queueNames());
      } else if (offset != null) {
        StoredOffset.check(partition, offset);
      }
    });
    return true;
  }

  @Override
  public final Config validate(Map<String, String> props) {
    return TaskReport.asValidation(props, SourceMetrics.class, TaskStalls::report)
        .orElseGet(() -> validateSettings(props));
  }

  private Config validateSettings(Map<String, String> props) {
    QueuePatterns patterns = QueuePatterns.of(props, listing());
    Config checked =
        SettingsValidation.validate(patterns.withExamples(props), config(), new Rules(props));
    checked.configValues().stream()
        .filter(value -> patterns.any() && value.name().equals(patterns.setting()))
        .forEach(value -> value.value(patterns.entries()));
    recommendQueues(checked, props);
    boolean wanted = CheckKey.DEPTH.isAskedIn(props) && !patterns.any();
    return wanted && ConfigErrors.in(checked).isEmpty()
        ? withDepth(checked, configure(props))
        : checked;
  }

  /**
   * Adds the total queue depth to a validation. Any worker can measure the depth, even if the
   * task's worker is down.
   */
  private Config withDepth(Config checked, SourceConfig parsed) {
    List<ConfigValue> values = new CopyOnWriteArrayList<>(checked.configValues());
    if (SettingsValidation.mayConnect(parsed)) {
      ConnectionCheck.run(
          () -> {
            long total = QueueDepths.total(this::depthCheck, parsed);
            if (total >= 0) {
              values.add(CheckKey.DEPTH.answer(total));
            }
          },
          addressSetting(),
          DEPTH_WAIT);
    }
    return new Config(new ArrayList<>(values));
  }

  /**
   * Offers the broker's queues as recommended values, if the only error is in the setting that
   * lists the queues.
   */
  private void recommendQueues(Config checked, Map<String, String> props) {
    QueueListing listing = listing();
    List<ConfigValue> wrong = ConfigErrors.in(checked);
    if (listing == null || wrong.size() != 1 || !wrong.get(0).name().equals(listing.setting())) {
      return;
    }
    Map<String, String> any = new HashMap<>(props);
    any.put(listing.setting(), QueuePatterns.ANY);
    QueuePatterns patterns = QueuePatterns.of(any, listing);
    SourceConfig parsed;
    try {
      parsed = configure(patterns.withExamples(any));
    } catch (ConfigException e) {
      return;
    }
    if (SettingsValidation.mayConnect(parsed)) {
      // If the listing fails, the error gets no recommendations.
      ConnectionCheck.run(
          () ->
              wrong
                  .get(0)
                  .recommendedValues(
                      patterns.in(listing, parsed).stream().<Object>map(NameList::escape).toList()),
          addressSetting(),
          ConnectionKeys.validateTimeout(parsed));
    }
  }

  private final class Rules implements SettingsValidation.Rules<SourceConfig> {
    private final Map<String, String> posted;
    private final QueuePatterns patterns;

    Rules(Map<String, String> posted) {
      this.posted = posted;
      this.patterns = QueuePatterns.of(posted, listing());
    }

    @Override
    public ConnectorSettings asPosted(Map<String, String> validated) {
      return new ConnectorSettings(posted);
    }

    @Override
    public List<String> passThroughPrefixes() {
      return BridgeSourceConnector.this.passThroughPrefixes();
    }

    @Override
    public List<Finding> ofWorker(Map<String, String> props) {
      // Without a cluster id, this plugin runs in the command line and not on a worker.
      return CheckKey.CLUSTER.isAskedIn(props) && !ErrorCounter.workerHasJmx()
          ? SourceSettingRules.withoutJmx(asPosted(props)).stream().toList()
          : List.of();
    }

    @Override
    public List<Finding> checkRaw(ConnectorSettings settings) {
      return ConverterRules.source(settings);
    }

    @Override
    public SourceConfig parse(Map<String, String> props) {
      return configure(props);
    }

    @Override
    public void checkTogether(SourceConfig parsed, ConfigErrors problems) {
      crossCheck(parsed, problems);
      SourceTopicRules.settings(parsed, problems::add);
      if (!patterns.any()) {
        SourceTopicRules.queueNames(parsed, problems::add);
      }
      SourceTopicRules.producer(parsed, problems::add);
      if (patterns.isUnrestricted() && parsed.topic().takesMoreThan(Set.of())) {
        problems.add(
            patterns.setting(),
            "matches every queue while "
                + SourceConfig.TOPIC
                + " contains ${queue}, so anyone who can create a queue could choose the topic; narrow the pattern");
      }
      QueueListing listing = listing();
      if (listing != null) {
        WildcardRules.check(
            parsed, patterns.any(), patterns.named(parsed), listing::matcher, problems::add);
      }
      ExactlyOnce.check(parsed, problems::add);
      StoredPosition.check(parsed, problems::add);
      parsed.kafka().check(problems::add);
      parsed.idempotency().check(problems::add);
    }

    @Override
    public void connect(SourceConfig parsed) throws BrokerException, InterruptedException {
      if (!patterns.any()) {
        tryConnection(parsed);
        checkRejecting(parsed, parsed.queues());
      } else if (!patterns.names().isEmpty()) {
        // Test only the named queues, which must exist now. Tasks probe the wildcard matches before
        // reading them.
        SourceConfig named = configure(patterns.with(parsed.originalsStrings(), patterns.names()));
        tryConnection(named);
        PluginFindings.of(parsed).addAll(PluginFindings.of(named));
      }
    }

    @Override
    public List<OtherServer> otherServers(SourceConfig parsed) {
      return List.of(
          new OtherServer(listingSetting(parsed), () -> tryListing(parsed)),
          new OtherServer(KafkaSettings.BOOTSTRAP_SERVERS, () -> SourceTopicRules.run(parsed)),
          new OtherServer(IdempotencySettings.STORE.key(), parsed.idempotency()::tryConnection));
    }

    @Override
    public boolean hasSessions(SourceConfig parsed) throws BrokerException {
      return !patterns.any() && requiresSessions(parsed);
    }

    @Override
    public void survey(SourceConfig parsed, QueueSurvey survey) throws BrokerException {
      List<String> queues = new ArrayList<>(patterns.any() ? patterns.names() : parsed.queues());
      queues.forEach(name -> survey.add(new QueueFacts(name, null)));
      SourceConfig real = parsed;
      if (patterns.any()) {
        queues.addAll(patterns.survey(Objects.requireNonNull(listing()), parsed, survey));
        real =
            queues.isEmpty() ? parsed : configure(patterns.with(parsed.originalsStrings(), queues));
      }
      if (!queues.isEmpty()) {
        try {
          describeQueues(real, survey);
        } finally {
          PluginFindings.of(parsed).addAll(PluginFindings.of(real));
        }
      }
      if (patterns.any()) {
        Objects.requireNonNull(listing()).explain(parsed, patterns.patterns(), survey);
      }
    }

    private void tryListing(SourceConfig parsed) throws BrokerException {
      if (patterns.any()) {
        Set<String> matches = patterns.in(Objects.requireNonNull(listing()), parsed);
        Finding missing = DemandRules.ofMatches(asPosted(posted), matches).orElse(null);
        // A running source goes on, so the status command must not call it stalled.
        if (missing != null && !CheckKey.TASKS.isAskedIn(posted)) {
          throw BrokerException.misconfigured(missing.setting(), missing.line(), null);
        }
        List<String> sample = new ArrayList<>(patterns.names());
        matches.stream().limit(SAMPLED_MATCHES).forEach(sample::add);
        checkRejecting(parsed, matches.isEmpty() ? parsed.queues() : sample);
      }
    }

    private void checkRejecting(SourceConfig parsed, List<String> queues) throws BrokerException {
      if (parsed.rejects() && !ConnectionKeys.isStatusCheck(parsed)) {
        requireVisibleDeadLetters(parsed, queues);
      }
    }

    /** The key that holds the address of the server that lists the queues. */
    private String listingSetting(SourceConfig parsed) {
      String key = addressSetting().replaceFirst("\\..*", ".management.url");
      return asPosted(posted).has(key) ? key : addressSetting(parsed);
    }

    @Override
    public String address() {
      return addressSetting();
    }

    @Override
    public String address(SourceConfig parsed) {
      return patterns.any() && patterns.names().isEmpty()
          ? listingSetting(parsed)
          : addressSetting(parsed);
    }
  }
}
