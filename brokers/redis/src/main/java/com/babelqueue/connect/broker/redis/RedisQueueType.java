package com.babelqueue.connect.broker.redis;

import com.babelqueue.connect.broker.definition.ConfigSection;
import com.babelqueue.connect.config.Setting;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;

/** The Redis data type of the queues. */
public enum RedisQueueType {
  /** A list, from which a source moves messages to a processing list (RED-1 to RED-4). */
  LIST,
  /** A stream, which keeps its entries while a consumer group tracks their delivery. */
  STREAM;

  static final Setting<RedisQueueType> SETTING =
      Setting.oneOf("redis.queue.type", LIST)
          .high("Queue type", "The Redis data type of the queues.");

  public static final Setting<String> BODY_FIELD =
      Setting.text("redis.stream.body.field", "body", new ConfigDef.NonEmptyString())
          .medium(
              "Body field",
              "The field of a stream entry that holds the body; all other fields are "
                  + "headers. With message.format raw or auto, an entry without this field "
                  + "becomes a JSON object of all its fields. This project's Redis sink writes "
                  + "that object as separate fields again.");

  /** The {@link ConfigSection#addWith} condition for list-only settings. */
  public static final Map<String, String> LISTS = Map.of(SETTING.key(), "list");

  /** The {@link ConfigSection#addWith} condition for stream-only settings. */
  public static final Map<String, String> STREAMS = Map.of(SETTING.key(), "stream");

  /** Adds the settings on which source and sink must agree. */
  public static void define(ConfigSection section) {
    section.add(SETTING).addWith(LISTS, ListEnd.PUSH).addWith(STREAMS, BODY_FIELD);
  }

  /**
   * Returns the configured type; a list by default. Copies all settings, so do not call it for each
   * message.
   */
  public static RedisQueueType of(AbstractConfig config) {
    return config.values().containsKey(SETTING.key()) ? SETTING.of(config) : LIST;
  }
}
