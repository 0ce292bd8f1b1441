package com.babelqueue.connect.transforms;

import com.babelqueue.connect.config.AllowedNames;
import com.babelqueue.connect.config.Setting;
import com.babelqueue.connect.config.TopicTemplate;
import com.babelqueue.connect.envelope.Envelope;
import com.babelqueue.connect.envelope.RecordBody;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.sink.SinkRecord;
import org.jspecify.annotations.Nullable;

/**
 * Sends a record to the topic that its message's URN is mapped to. The URN is read from the body,
 * never from a header (PRJ-4, POI-3).
 *
 * <p>Connect calls it from one thread at a time.
 *
 * @param <R> source or sink record
 */
public final class RouteByUrn<R extends ConnectRecord<R>> extends EnvelopeTransform<R> {
  /** The summary of this transform for the generated docs. */
  public static final String OVERVIEW_DOC =
      "Set the topic of a record from the URN of the BabelQueue envelope in its value, by a list of URN"
          + " patterns and topic templates.";

  private enum NoMatch {
    PASS,
    FAIL,
    DEFAULT
  }

  private enum IllegalTopic {
    LEGALIZE,
    FAIL
  }

  private static final Setting<List<String>> ROUTES =
      Setting.list(
              "routes",
              ConfigDef.NO_DEFAULT_VALUE,
              ConfigDef.LambdaValidator.with(UrnRoute::check, () -> "pattern=topic, ..."))
          .high(
              "The routes from message URNs to topics, each written pattern=topic, where * matches any text."
                  + " The first matching route wins."
                  + " A topic may use the variables ${topic} (the record's topic), ${urn}, ${urn.context}, ${urn.name} (from urn:babel:context:name) and ${meta.queue}."
                  + " A route is skipped if one of its variables has no value."
                  + " Every variable except ${topic} comes from the message and requires topics.allowed.");

  private static final Setting<List<String>> ALLOWED =
      Setting.list("topics" + AllowedNames.SUFFIX, List.of(), new AllowedNames.Validator())
          .high(
              "The topics that dynamic routing may reach: names, or patterns such as orders.*."
                  + " Required if routes or default.topic use a variable other than ${topic}."
                  + " A source stalls if a new topic differs from an existing one only in dots and underscores."
                  + " This project's sources check for that during validation if kafka.bootstrap.servers is set.");

  private static final Setting<List<String>> DENIED =
      Setting.list("topics.denied", AllowedNames.STATE_TOPICS)
          .medium(
              "Topics that dynamic routing never reaches, despite topics.allowed: names, "
                  + "or patterns. Add your workers' config, offset and status topics if the "
                  + "default does not match them. Names that begin with __ are always refused.");

  private static final Setting<String> DEAD_LETTER_TOPIC =
      Setting.text(
              "dead.letter.topic",
              TopicTemplate.DEFAULT_DEAD_LETTER_TOPIC,
              new TopicTemplate.Validator(UrnRoute.OWN_VARIABLES))
          .medium(
              "The topic for a source's records whose target topic is not allowed, remains illegal after illegal.topic=legalize, or has a variable without a value."
                  + " The name may use ${topic}."
                  + " The header bq-error-reason gives the cause."
                  + " In a sink, Connect's errors.* settings apply instead.");

  private static final Setting<NoMatch> NO_MATCH =
      Setting.oneOf("no.match", NoMatch.PASS)
          .medium(
              "What happens to a message that no route matches: pass leaves the record on its topic,"
                  + " fail raises an error, default sends it to default.topic.");

  private static final Setting<String> DEFAULT_TOPIC =
      Setting.text("default.topic", null, new TopicTemplate.Validator(UrnRoute.VARIABLES))
          .medium(
              "The topic for unmatched messages with no.match=default. It may use the same "
                  + "variables as routes. If a variable has no value, a source sends the message "
                  + "to dead.letter.topic, and a sink raises an error.");

  private static final Setting<IllegalTopic> ILLEGAL_TOPIC =
      Setting.oneOf("illegal.topic", IllegalTopic.LEGALIZE)
          .medium(
              "What happens when a route produces a topic name that Kafka refuses: "
                  + "legalize replaces illegal characters, such as the colons of ${urn}, with _ "
                  + "and cuts at 249 characters; fail raises an error.");

  public static final ConfigDef CONFIG_DEF =
      Setting.define(
          headerlessConfig(),
          ROUTES,
          ALLOWED,
          DENIED,
          DEAD_LETTER_TOPIC,
          NO_MATCH,
          DEFAULT_TOPIC,
          ILLEGAL_TOPIC);

  private UrnRoutes routes = new UrnRoutes(List.of());
  private NoMatch noMatch = NoMatch.PASS;
  private TopicTemplate defaultTopic;
  private TopicTemplate deadLetterTopic;
  private AllowedNames allowed;
  private boolean legalizes = true;

  @Override
  void configure(AbstractConfig config) {
    routes = new UrnRoutes(UrnRoute.parse(ROUTES.key(), ROUTES.of(config)));
    noMatch = NO_MATCH.of(config);
    String text = DEFAULT_TOPIC.of(config);
    if (text == null && noMatch == NoMatch.DEFAULT) {
      throw new ConfigException(DEFAULT_TOPIC.key(), text, "must be set for no.match=default");
    }
    defaultTopic =
        TopicTemplate.parse(
            DEFAULT_TOPIC.key(), text == null ? "${topic}" : text, UrnRoute.VARIABLES);
    List<String> names = ALLOWED.of(config);
    if (names.isEmpty() && routesDynamically()) {
      throw new ConfigException(
          ALLOWED.key(),
          "",
          "must name the topics that dynamic routing may reach, such as orders.*");
    }
    allowed = AllowedNames.of(names, DENIED.of(config));
    deadLetterTopic =
        TopicTemplate.parse(
            DEAD_LETTER_TOPIC.key(), DEAD_LETTER_TOPIC.of(config), UrnRoute.OWN_VARIABLES);
    legalizes = ILLEGAL_TOPIC.of(config) == IllegalTopic.LEGALIZE;
  }

  private boolean routesDynamically() {
    return routes.takeMoreThan(UrnRoute.OWN_VARIABLES)
        || defaultTopic.takesMoreThan(UrnRoute.OWN_VARIABLES);
  }

  @Override
  R apply(R record, RecordBody body, Envelope envelope) {
    // An acceptable envelope has a URN.
    for (UrnRoute route : routes.of(Objects.requireNonNull(envelope.urn()))) {
      String topic = UrnRoute.render(route.topic(), record.topic(), envelope);
      if (topic != null) {
        return routed(record, route.topic(), topic);
      }
    }
    return switch (noMatch) {
      case PASS -> record;
      case FAIL ->
          throw RefusedRecords.failure(
              record, "has a URN that no route matches; add a route, or change no.match");
      case DEFAULT ->
          routed(record, defaultTopic, UrnRoute.render(defaultTopic, record.topic(), envelope));
    };
  }

  /**
   * Routes a record to a rendered topic, if that is legal and allowed.
   *
   * @param topic null if a variable of the template has no value
   */
  private R routed(R record, TopicTemplate template, @Nullable String topic) {
    if (topic == null) {
      return refused(record, "illegal_topic", "has no value for a variable of default.topic");
    }
    String legal = legalizes ? TopicTemplate.legalized(topic) : topic;
    if (!TopicTemplate.isLegal(legal)) {
      String fault = "is routed to a topic name that Kafka refuses; see illegal.topic";
      if (!legalizes) {
        throw RefusedRecords.failure(record, fault);
      }
      return refused(record, "illegal_topic", fault);
    }
    if (legal.equals(record.topic())) {
      return record;
    }
    if (template.takesMoreThan(UrnRoute.OWN_VARIABLES) && !allowed.allow(legal)) {
      return refused(
          record,
          "topic_not_allowed",
          "is routed to a topic that is not in topics.allowed, or is reserved (see topics.denied)");
    }
    return ChangedRecord.topic(record, legal);
  }

  /**
   * Dead-letters a source's record. For a sink's record it throws instead, so that Connect's own
   * dead-letter queue, which only sinks have, applies.
   */
  private R refused(R record, String reason, String fault) {
    if (record instanceof SinkRecord) {
      throw RefusedRecords.failure(record, fault);
    }
    String topic = TopicTemplate.legalized(deadLetterTopic.render(record.topic()));
    if (topic.equals(record.topic())) {
      throw RefusedRecords.failure(
          record,
          fault
              + "; "
              + DEAD_LETTER_TOPIC
              + " equals the record's current topic; set a different topic");
    }
    return ChangedRecord.deadLetter(record, topic, reason, "The message " + fault);
  }

  @Override
  public ConfigDef config() {
    return CONFIG_DEF;
  }
}
