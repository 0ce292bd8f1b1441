package com.babelqueue.connect.sink.redis;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.definition.ConfigErrors;
import com.babelqueue.connect.broker.redis.LaravelQueue;
import com.babelqueue.connect.broker.redis.ListEnd;
import com.babelqueue.connect.broker.redis.RedisMode;
import com.babelqueue.connect.broker.redis.RedisSettings;
import com.babelqueue.connect.broker.redis.RedisSurvey;
import com.babelqueue.connect.broker.rules.dialect.RedisKeyRules;
import com.babelqueue.connect.broker.settings.PluginFindings;
import com.babelqueue.connect.broker.survey.QueueSurvey;
import com.babelqueue.connect.sink.BridgeSinkConnector;
import com.babelqueue.connect.sink.SinkConfig;
import com.babelqueue.connect.sink.SinkConfig.Delivery;
import com.babelqueue.connect.sink.settings.MessageDelay;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.Task;

/**
 * Writes Kafka records to Redis lists and streams, at least once or exactly once, in each
 * partition's order.
 */
public final class RedisSinkConnector extends BridgeSinkConnector {
  @Override
  public ConfigDef config() {
    return RedisSinkConfig.CONFIG_DEF;
  }

  @Override
  public Class<? extends Task> taskClass() {
    return RedisSinkTask.class;
  }

  @Override
  protected SinkConfig configure(Map<String, String> props) {
    return new RedisSinkConfig(props);
  }

  @Override
  protected Delivery strongestDelivery() {
    return Delivery.EXACTLY_ONCE;
  }

  @Override
  protected void crossCheck(SinkConfig parsed, ConfigErrors problems) {
    RedisSinkConfig config = (RedisSinkConfig) parsed;
    if (RedisSinkConfig.QUEUE.of(config).isBlank()) {
      problems.add(RedisSinkConfig.QUEUE.key(), "must not be blank; name the list or stream");
    }
    if (config.isLaravel() && config.writesStreams()) {
      problems.add(LaravelQueue.SETTING, "must be false for streams: Laravel's queues are lists");
    }
    if (config.isLaravel() && config.delivery() == Delivery.EXACTLY_ONCE) {
      problems.add(
          LaravelQueue.SETTING,
          "cannot be combined with delivery.guarantee=exactly-once; set one of the two settings back to its default");
    }
    if (config.isLaravel() && config.redis().mode() == RedisMode.CLUSTER) {
      LaravelQueue.problemOnCluster(RedisSinkConfig.QUEUE.of(config))
          .ifPresent(problem -> problems.add(RedisSinkConfig.QUEUE.key(), problem));
    }
    boolean framed =
        RedisSinkConfig.FRAME_ENABLED.of(config) == RedisSinkConfig.Frames.TRUE
            && !config.isLaravel();
    if (config.nullValues() == SinkConfig.NullValues.SEND && !config.writesStreams() && !framed) {
      problems.add(
          SinkConfig.NULL_VALUES.key(),
          "null.values=send needs a header for the record's key, which a plain list "
              + "element cannot carry; write to a stream, or set "
              + RedisSinkConfig.FRAME_ENABLED
              + "=true on a list that is not Laravel's");
    }
    if (config.isLaravel() && ListEnd.PUSH.of(config) == ListEnd.LEFT) {
      problems.add(
          ListEnd.PUSH.key(), "must be right for Laravel, whose workers take jobs with LPOP");
    }
    if (MessageDelay.isRequested(config) && !config.isLaravel()) {
      problems.add(
          MessageDelay.SETTING.key(),
          "Redis can delay messages only on Laravel's queues; remove this setting");
    }
    warnOfLaravelKey(config);
    config.redis().check(problems::add);
  }

  @Override
  protected void tryConnection(SinkConfig parsed) throws BrokerException {
    RedisSinkConfig config = (RedisSinkConfig) parsed;
    try (ListSender sender = new ListSender(config)) {
      sender.open(failure -> {});
      sender.checkRules();
    }
  }

  @Override
  protected void describeQueues(SinkConfig parsed, List<String> names, QueueSurvey survey)
      throws BrokerException {
    RedisSinkConfig config = (RedisSinkConfig) parsed;
    new RedisSurvey(config.redis(), config.clientName(), survey)
        .describe(names, (redis, queue) -> {});
  }

  @Override
  protected String addressSetting() {
    return RedisSettings.URI;
  }

  @Override
  protected String addressSetting(SinkConfig parsed) {
    return ((RedisSinkConfig) parsed).redis().addressKey();
  }

  /** Warns if {@code redis.queue} is a key that no Laravel worker reads. */
  static void warnOfLaravelKey(RedisSinkConfig config) {
    if (config.isLaravel() && config.destination().isFixed()) {
      RedisKeyRules.warningOfLaravelKey(
              RedisSinkConfig.QUEUE.key(), RedisSinkConfig.QUEUE.of(config))
          .ifPresent(warning -> PluginFindings.report(config, warning));
    }
  }
}
