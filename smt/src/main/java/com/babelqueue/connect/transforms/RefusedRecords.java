package com.babelqueue.connect.transforms;

import com.babelqueue.connect.config.Setting;
import com.babelqueue.connect.config.TopicTemplate;
import com.babelqueue.connect.envelope.RecordLocation;
import com.babelqueue.connect.logging.ConnectErrors;
import com.babelqueue.connect.logging.EscapingLogger;
import java.util.HashSet;
import java.util.Set;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.errors.DataException;
import org.jspecify.annotations.Nullable;

/**
 * Handles the records that a validating transform refuses. It raises an error, drops them, or
 * routes them to another topic. A routed record keeps its key and value, and has the reason in its
 * headers (POI-2). Owned by the transform's thread.
 */
final class RefusedRecords {

  private static final EscapingLogger LOG = EscapingLogger.of(RefusedRecords.class);
  private static final String OWN_TOPIC = "${topic}";

  private enum Behavior {
    FAIL,
    DROP,
    ROUTE
  }

  private static final Setting<Behavior> BEHAVIOR =
      Setting.oneOf("behavior", Behavior.FAIL)
          .high(
              "What happens to a record that this transform refuses. fail raises an error. "
                  + "drop discards the record. route sends it to route.topic with the headers "
                  + "bq-error-reason and bq-error-detail. In this project's sinks, route "
                  + "dead-letters the record, unless the sink's destination contains ${topic}.");

  private static final Setting<String> ROUTE_TOPIC =
      Setting.text(
              "route.topic",
              TopicTemplate.DEFAULT_DEAD_LETTER_TOPIC,
              new TopicTemplate.Validator(UrnRoute.OWN_VARIABLES))
          .medium(
              "With behavior=route, the topic for refused records. It must differ from their original topic. ${topic} stands for the record's topic.");

  private final Behavior behavior;
  private final TopicTemplate routeTopic;

  /** The reasons that have been logged. */
  private final Set<String> reported = new HashSet<>();

  /**
   * Reads the settings.
   *
   * @param config must include the settings from {@link #define}
   * @throws ConfigException naming the setting at fault
   */
  RefusedRecords(AbstractConfig config) {
    behavior = BEHAVIOR.of(config);
    String topic = ROUTE_TOPIC.of(config);
    routeTopic = TopicTemplate.parse(ROUTE_TOPIC.key(), topic, UrnRoute.OWN_VARIABLES);
    if (OWN_TOPIC.equals(topic)) {
      throw new ConfigException(
          ROUTE_TOPIC.key(), topic, "must differ from the topic of the record");
    }
  }

  /** Adds {@code behavior} and {@code route.topic} to a definition. */
  static ConfigDef define(ConfigDef def) {
    return Setting.define(def, BEHAVIOR, ROUTE_TOPIC);
  }

  /**
   * Handles a refused record according to {@code behavior}.
   *
   * @param code the reason's stable code
   * @param reason text that follows the words "The record at … " and quotes no value of the payload
   * @return the routed record, or null if it is dropped
   * @throws DataException if the behavior is to fail, or the record would be routed to its own
   *     topic, where it would be mistaken for a valid record
   */
  <R extends ConnectRecord<R>> @Nullable R refuse(R record, String code, String reason) {
    if (behavior == Behavior.FAIL) {
      throw failure(record, reason);
    }
    if (LOG.isDebugEnabled()) {
      LOG.debug(
          "{} the record at {}, which {}",
          behavior == Behavior.DROP ? "Dropping" : "Routing",
          RecordLocation.of(record),
          reason);
    }
    if (behavior == Behavior.DROP) {
      return null;
    }
    String topic = TopicTemplate.legalized(routeTopic.render(record.topic()));
    if (topic.equals(record.topic())) {
      throw failure(
          record,
          reason
              + "; "
              + ROUTE_TOPIC
              + " equals the record's current topic; set a different topic");
    }
    if (reported.add(code)) {
      LOG.warn(
          "A refused record was routed to {} with reason {}; further records with this reason are not logged",
          topic,
          code);
    }
    return ChangedRecord.deadLetter(record, topic, code, "The record " + reason);
  }

  static DataException failure(ConnectRecord<?> record, String reason) {
    return ConnectErrors.data("The record at " + RecordLocation.of(record) + " " + reason);
  }
}
