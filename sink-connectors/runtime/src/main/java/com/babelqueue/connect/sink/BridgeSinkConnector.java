package com.babelqueue.connect.sink;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.definition.ConfigErrors;
import com.babelqueue.connect.broker.idempotency.IdempotencySettings;
import com.babelqueue.connect.broker.kafka.KafkaSettings;
import com.babelqueue.connect.broker.kafka.RetryTopic;
import com.babelqueue.connect.broker.metrics.TaskReport;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.rules.ConverterRules;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.broker.settings.TaskSettings;
import com.babelqueue.connect.broker.survey.QueueFacts;
import com.babelqueue.connect.broker.survey.QueueSurvey;
import com.babelqueue.connect.broker.validation.ConnectionCheck.OtherServer;
import com.babelqueue.connect.broker.validation.SettingsValidation;
import com.babelqueue.connect.config.NameTemplate;
import com.babelqueue.connect.config.PluginVersion;
import com.babelqueue.connect.sink.SinkConfig.Delivery;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.Config;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.connect.sink.SinkConnector;
import org.jspecify.annotations.Nullable;

/**
 * The base of all brokers' sink connectors. It validates the settings as a whole, and gives every
 * task the same settings, since Connect assigns the partitions. A subclass adds its ConfigDef,
 * cross-setting checks and connection test.
 *
 * <p>The worker may call {@link #validate} on several threads at once.
 */
public abstract class BridgeSinkConnector extends SinkConnector {
  private Map<String, String> settings = Map.of();

  /**
   * Parses settings.
   *
   * @throws ConfigException naming the key at fault
   */
  protected abstract SinkConfig configure(Map<String, String> props);

  /**
   * Reports problems that single-key validators cannot see. Called only if every key is valid by
   * itself.
   *
   * @param parsed the settings
   * @param problems receives one message per key at fault
   */
  protected abstract void crossCheck(SinkConfig parsed, ConfigErrors problems);

  /**
   * Connects to the broker and checks every fixed destination. Runs on a separate thread, which is
   * interrupted at the timeout.
   *
   * @throws BrokerException naming the setting at fault, or an outage
   * @throws InterruptedException at the timeout
   */
  protected abstract void tryConnection(SinkConfig parsed)
      throws BrokerException, InterruptedException;

  /** Returns the key of the broker's address, which errors name if the broker is unreachable. */
  protected abstract String addressSetting();

  /** Returns the key of the address setting in use, for connectors that have several. */
  protected String addressSetting(SinkConfig parsed) {
    return addressSetting();
  }

  /**
   * Asks the broker whether the destination requires a session id on each message. The default
   * {@link #describeQueues} reports the result. Callable from any thread.
   *
   * @return false by default, and if the broker does not say
   */
  protected boolean requiresSessions(SinkConfig parsed) throws BrokerException {
    return false;
  }

  /**
   * Reads the destinations' state from the broker for the report of the commands {@code check} and
   * {@code apply}. Must not modify the broker. A failure only leaves the report incomplete.
   * Callable from any thread.
   *
   * @param names the destinations known from the settings alone; at least one
   */
  protected void describeQueues(SinkConfig parsed, List<String> names, QueueSurvey survey)
      throws BrokerException {
    if (requiresSessions(parsed)) {
      names.forEach(name -> survey.update(name, queue -> queue.sessions = true));
    }
  }

  /** Returns the strongest guarantee that the broker supports; at-least-once by default. */
  protected Delivery strongestDelivery() {
    return Delivery.AT_LEAST_ONCE;
  }

  /**
   * Returns the prefixes, with their dot, of valid keys that the ConfigDef does not list; none by
   * default.
   */
  protected List<String> passThroughPrefixes() {
    return List.of();
  }

  @Override
  public final String version() {
    return PluginVersion.get();
  }

  @Override
  public final void start(Map<String, String> props) {
    SettingsValidation.atStart(props, config(), new Rules());
    // Check the destination again: a worker starts stored settings without validating them.
    SinkConfig config = configure(props);
    config.checkDestination(SettingsValidation.failing());
    SinkKafkaRules.warnOfTopics(config);
    settings = Map.copyOf(props);
  }

  @Override
  public final void stop() {
    settings = Map.of();
  }

  @Override
  public final List<Map<String, String>> taskConfigs(int maxTasks) {
    return TaskSettings.numbered(settings, maxTasks);
  }

  @Override
  public final Config validate(Map<String, String> props) {
    return TaskReport.asValidation(props, SinkMetrics.class, (task, state) -> state.report(task))
        .orElseGet(() -> SettingsValidation.validate(props, config(), new Rules()));
  }

  /** Refuses to rewind offsets if the broker would drop the replayed records as duplicates. */
  @Override
  public boolean alterOffsets(
      Map<String, String> props, Map<TopicPartition, @Nullable Long> offsets) {
    DeliveryRules.replay(configure(props), offsets);
    return true;
  }

  private final class Rules implements SettingsValidation.Rules<SinkConfig> {
    @Override
    public List<String> passThroughPrefixes() {
      return BridgeSinkConnector.this.passThroughPrefixes();
    }

    @Override
    public List<Finding> checkRaw(ConnectorSettings settings) {
      return ConverterRules.sink(settings);
    }

    @Override
    public SinkConfig parse(Map<String, String> props) {
      return configure(props);
    }

    @Override
    public void checkTogether(SinkConfig parsed, ConfigErrors problems) {
      SinkKafkaRules.checkTogether(parsed, problems);
      parsed.idempotency().check(problems::add);
      DeliveryRules.run(parsed, strongestDelivery(), problems);
      parsed.messageFormat().checkTemplates(parsed, problems::add);
      crossCheck(parsed, problems);
      if (!problems.any()) {
        parsed.checkDestination(problems::add);
      }
    }

    @Override
    public void connect(SinkConfig parsed) throws BrokerException, InterruptedException {
      tryConnection(parsed);
    }

    @Override
    public boolean hasSessions(SinkConfig parsed) throws BrokerException {
      return requiresSessions(parsed);
    }

    @Override
    public void survey(SinkConfig parsed, QueueSurvey survey) throws BrokerException {
      NameTemplate destination = parsed.destination();
      boolean byTopic =
          !destination.takesMoreThan(Set.of(SinkConfig.VARIABLE_TOPIC))
              && !ConnectorSettings.of(parsed).transforms().mayRoute();
      List<String> topics = byTopic ? parsed.topics() : List.of();
      List<String> names =
          destination.isFixed()
              ? List.of(destination.render(""))
              : topics.stream()
                  .map(topic -> destination.render(RetryTopic.workTopicOf(topic.strip())))
                  .distinct()
                  .toList();
      names.forEach(name -> survey.add(new QueueFacts(name, null)));
      if (names.isEmpty()) {
        survey.update(
            parsed.getString(parsed.destinationSetting()),
            queue -> queue.reason = "depends on each record");
      } else {
        describeQueues(parsed, names, survey);
      }
    }

    @Override
    public List<OtherServer> otherServers(SinkConfig parsed) {
      return List.of(
          new OtherServer(
              KafkaSettings.BOOTSTRAP_SERVERS, () -> SinkKafkaRules.tryConnection(parsed)),
          new OtherServer(IdempotencySettings.STORE.key(), parsed.idempotency()::tryConnection));
    }

    @Override
    public String address() {
      return addressSetting();
    }

    @Override
    public String address(SinkConfig parsed) {
      return addressSetting(parsed);
    }
  }
}
