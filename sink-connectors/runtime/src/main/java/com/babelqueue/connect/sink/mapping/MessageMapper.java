package com.babelqueue.connect.sink.mapping;

import com.babelqueue.connect.broker.kafka.ReturnAddress;
import com.babelqueue.connect.broker.message.BodyKind;
import com.babelqueue.connect.broker.message.MessageFormat;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.config.AllowedNames;
import com.babelqueue.connect.config.NameTemplate;
import com.babelqueue.connect.envelope.AsciiWhitespace;
import com.babelqueue.connect.envelope.AttemptsRule;
import com.babelqueue.connect.envelope.ContractHeaders;
import com.babelqueue.connect.envelope.Envelope;
import com.babelqueue.connect.envelope.EnvelopeScanner;
import com.babelqueue.connect.envelope.HeaderText;
import com.babelqueue.connect.envelope.PutAsideHeaders;
import com.babelqueue.connect.envelope.RecordBody;
import com.babelqueue.connect.envelope.Refusal;
import com.babelqueue.connect.envelope.VersionGate;
import com.babelqueue.connect.sink.OutboundMessage;
import com.babelqueue.connect.sink.RecordOrigin;
import com.babelqueue.connect.sink.SinkConfig;
import com.babelqueue.connect.sink.SinkConfig.NullValues;
import com.babelqueue.connect.sink.SinkConfig.PoisonPolicy;
import com.babelqueue.connect.sink.SinkMetrics;
import com.babelqueue.connect.sink.errors.OwnTopics;
import com.babelqueue.connect.sink.settings.JsonStyle;
import com.babelqueue.connect.sink.settings.MessageDelay;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.sink.SinkRecord;
import org.jspecify.annotations.Nullable;

/**
 * Maps a record to a message, or decides that it is skipped or errant. It checks the schema version
 * header, then decodes and validates the body (GATE-1, CON-5, POI-1), and then builds the rest of
 * the message. Task thread only.
 */
public final class MessageMapper {
  /**
   * The maximum length of a dynamic destination. A name larger than a protocol frame would close
   * the connection and fail other sends.
   */
  private static final int MAX_NAME_LENGTH = 1_024;

  private final MessageFormat format;
  private final JsonStyle style;
  private final EnvelopeScanner scanner;
  private final HeadMapper head;
  private final SinkMarks marks;
  private final MissingGroups missingGroups = new MissingGroups();
  private final NameTemplate destination;
  private final @Nullable NameTemplate route;
  private final @Nullable NameTemplate delayTemplate;
  private final String destinationSetting;
  private final AllowedNames allowed;

  /** Whether the destination or route depends on the record's topic. */
  private final boolean routesByTopic;

  private final NullValues nullValues;
  private final boolean skipsEmpty;
  private final PoisonPolicy poisonPolicy;
  private final OwnTopics own;
  private final SinkConfig config;
  private final SinkMetrics metrics;

  public MessageMapper(SinkConfig config, SinkMetrics metrics) {
    this.format = config.messageFormat();
    this.style = JsonStyle.SETTING.of(config);
    this.scanner = MessageFormat.scanner(config);
    this.head = new HeadMapper(config);
    this.marks = new SinkMarks(config);
    this.destination = config.destination();
    this.route = config.route();
    this.delayTemplate = MessageDelay.template(config);
    this.destinationSetting = config.destinationSetting();
    this.allowed = config.allowedDestinations();
    this.routesByTopic = takesTopic(destination) || (route != null && takesTopic(route));
    this.nullValues = config.nullValues();
    this.skipsEmpty = SinkConfig.SKIP_EMPTY.of(config);
    this.poisonPolicy = config.poisonPolicy();
    this.config = config;
    this.own = new OwnTopics(config);
    this.metrics = metrics;
  }

  private static boolean takesTopic(NameTemplate name) {
    return name.render(variable -> variable.equals(SinkConfig.VARIABLE_TOPIC) ? null : "x") == null;
  }

  /**
   * Returns the record in the sink's JSON style, for {@link #map} and for retry or dead-letter
   * topics.
   */
  public SinkRecord styled(SinkRecord consumed) {
    SinkRecord record = style == JsonStyle.PLAIN ? PlainJson.of(consumed) : consumed;
    // A retry or redrive that arrives through a return topic is routed by its original topic's
    // name.
    return record.topic() == null || !record.topic().contains(ReturnAddress.INFIX)
        ? record
        : record.newRecord(
            ReturnAddress.workTopicOf(record.topic()),
            record.kafkaPartition(),
            record.keySchema(),
            record.key(),
            record.valueSchema(),
            record.value(),
            record.timestamp());
  }

  public MessageMappingResult map(SinkRecord record, RecordOrigin origin) {
    if (own.hold(origin.partition().topic())) {
      return new MessageMappingResult.Aside();
    }
    ReturnAddress owner =
        ReturnAddress.parse(HeaderText.lastText(record.headers(), ContractHeaders.SINK));
    if (owner != null && config.leavesTo(owner, origin.partition().topic())) {
      return new MessageMappingResult.OfOtherSink(owner.group());
    }
    if (marks.isEcho(record)) {
      return new MessageMappingResult.Echo();
    }
    if (record.value() == null) {
      return withoutValue(record, origin);
    }
    if (PutAsideHeaders.areOf(record) && !routesByTopic) {
      // A transform dead-lettered this record by changing its topic. This sink's destination
      // ignores the topic, so dead-letter the record here.
      return new MessageMappingResult.Errant(RecordError.ofLetter(record));
    }
    if (format != MessageFormat.RAW && !VersionGate.passesAll(versions(record))) {
      metrics.gateRefusals.increment();
      metrics.gateRefused.increment(origin.partition().topic());
      return poison(
          record,
          origin,
          new RecordError(
              RecordError.GATE,
              "the header "
                  + ContractHeaders.SCHEMA_VERSION
                  + " is not 1, the only supported version"));
    }
    byte[] body;
    try {
      body = bytes(record);
    } catch (DataException e) {
      metrics.poison.increment();
      RecordError error = new RecordError(RecordError.VALUE_TYPE, String.valueOf(e.getMessage()));
      // There are no bytes to forward, so poison.policy=forward dead-letters the record.
      return poisonPolicy == PoisonPolicy.FAIL
          ? fatal(error)
          : new MessageMappingResult.Errant(error);
    }
    if (skipsEmpty && body.length == 0) {
      return new MessageMappingResult.Skipped();
    }
    Envelope scanned = format.envelopeOf(body, scanner);
    if (scanned == null) {
      return message(record, origin, body, null, 0);
    }
    // Serialize Connect data again, in the member order that envelopes require (ENV-1).
    boolean reorder = format == MessageFormat.AUTO && RawBody.isData(record.value());
    return envelope(
        record, origin, reorder ? scanner.scan(RecordBody.of(record).bytes()) : scanned);
  }

  private byte[] bytes(SinkRecord record) {
    return format == MessageFormat.BABELQUEUE ? RecordBody.of(record).bytes() : RawBody.of(record);
  }

  /**
   * Whether a source created this null-valued record from a message without a body, so that the
   * record is not a tombstone.
   */
  private boolean hadNoBody(SinkRecord record) {
    return format != MessageFormat.BABELQUEUE
        && BodyKind.NULL
            .toString()
            .equals(
                HeaderText.of(
                    HeaderText.last(record.headers(), MessageProperty.BODY_KIND.header())));
  }

  private MessageMappingResult envelope(SinkRecord record, RecordOrigin origin, Envelope envelope) {
    Refusal refusal = envelope.refusal();
    if (refusal != null) {
      metrics.poison.increment();
      return poison(record, origin, RecordError.of(envelope, refusal));
    }
    int attempts =
        AttemptsRule.KAFKA.reconcile(
            envelope.attempts(), HeaderText.last(record.headers(), ContractHeaders.ATTEMPTS));
    byte[] sent =
        attempts == envelope.attempts()
            ? envelope.body()
            : envelope.edit().attempts(attempts).toBytes();
    return message(record, origin, sent, envelope, attempts);
  }

  private MessageMappingResult withoutValue(SinkRecord record, RecordOrigin origin) {
    RecordError error =
        new RecordError(RecordError.NULL_VALUE, "the record has no value (a tombstone)");
    return switch (hadNoBody(record) ? NullValues.SEND : nullValues) {
      case SEND -> message(record, origin, new byte[0], null, 0);
      case SKIP -> new MessageMappingResult.Skipped();
      case DEAD_LETTER -> new MessageMappingResult.Errant(error);
      case FAIL -> new MessageMappingResult.Fatal(error, SinkConfig.NULL_VALUES.key());
    };
  }

  private MessageMappingResult poison(SinkRecord record, RecordOrigin origin, RecordError error) {
    return switch (poisonPolicy) {
      case DEAD_LETTER -> new MessageMappingResult.Errant(error);
      case FAIL -> fatal(error);
      case FORWARD -> message(record, origin, bytes(record), null, 0);
    };
  }

  private static MessageMappingResult fatal(RecordError error) {
    return new MessageMappingResult.Fatal(error, SinkConfig.POISON_POLICY.key());
  }

  private MessageMappingResult message(
      SinkRecord record,
      RecordOrigin origin,
      byte[] body,
      @Nullable Envelope envelope,
      int attempts) {
    boolean raw =
        envelope == null && (format != MessageFormat.BABELQUEUE || record.value() == null);
    RecordVariables variables = new RecordVariables(record, origin, body, envelope, raw, false);
    String target = destination.render(variables);
    if (target == null || AsciiWhitespace.isBlank(target)) {
      RecordError error =
          new RecordError(
              RecordError.DESTINATION,
              "the record has no value for a variable of " + destinationSetting);
      return new MessageMappingResult.Errant(error, envelope, attempts);
    }
    if (!destination.isFixed() && (target.length() > MAX_NAME_LENGTH || !allowed.allow(target))) {
      RecordError error =
          new RecordError(
              RecordError.NOT_ALLOWED,
              "the record's destination is not in "
                  + destinationSetting
                  + AllowedNames.SUFFIX
                  + ", or is never allowed (a system name, or one that is too long)");
      return new MessageMappingResult.Errant(error, envelope, attempts);
    }
    String set = delayTemplate == null ? null : delayTemplate.render(variables);
    long delay =
        MessageDelay.millis(
            set == null ? HeaderText.last(record.headers(), ContractHeaders.DELAY) : set);
    if (delay == MessageDelay.UNREADABLE) {
      String given = set == null ? ContractHeaders.DELAY : MessageDelay.SETTING.key();
      RecordError error =
          new RecordError(RecordError.DELAY, given + " is not a number of milliseconds");
      return new MessageMappingResult.Errant(error, envelope, attempts);
    }
    RecordVariables ofGroups = variables.forGroups();
    Consumer<NameTemplate> noGroup = template -> missingGroups.warn(template, origin, ofGroups);
    String routingKey = routingKey(variables);
    OutboundMessage.Builder message =
        OutboundMessage.to(target, body, origin)
            .route(routingKey)
            .key(RecordKey.bytes(record))
            .delay(delay == 0 ? null : Duration.ofMillis(delay))
            .variables(variables)
            .groups(ofGroups, noGroup);
    RecordError unfit = head.addTo(message, record, body, envelope, raw, variables, noGroup);
    if (unfit != null) {
      return new MessageMappingResult.Errant(unfit, envelope, attempts);
    }
    if (envelope != null) {
      message.envelope(envelope, attempts);
    }
    return new MessageMappingResult.Message(marks.build(message, routingKey, record));
  }

  private @Nullable String routingKey(RecordVariables variables) {
    if (route == null) {
      return null;
    }
    String key = route.render(variables);
    if (key == null) {
      missingGroups.warn(route, variables.origin(), variables);
    }
    return key;
  }

  /** Returns the values of all schema version headers, for the version gate (GATE-11). */
  private static List<Object> versions(SinkRecord record) {
    List<Object> values = new ArrayList<>(1);
    Iterator<Header> found = record.headers().allWithName(ContractHeaders.SCHEMA_VERSION);
    while (found != null && found.hasNext()) {
      values.add(found.next().value());
    }
    return values;
  }
}
