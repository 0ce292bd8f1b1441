package com.babelqueue.connect.sink.pulsar;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.Causes;
import com.babelqueue.connect.broker.message.BodyKind;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.pulsar.EncodedSchema;
import com.babelqueue.connect.broker.pulsar.SchemaHeader;
import com.babelqueue.connect.broker.pulsar.internal.SchemaRegistry;
import com.babelqueue.connect.sink.OutboundMessage;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.common.schema.SchemaInfo;
import org.apache.pulsar.common.schema.SchemaType;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the schema of each message to one topic. A record's schema is registered before the send,
 * since a schema refused during a send would delay or fail other messages. Owned by the task
 * thread.
 */
final class TopicSchemas {
  private static final Duration REGISTER_LIMIT = Duration.ofSeconds(8);

  /** The size of the schema cache in bytes. A full cache is cleared. */
  private static final int CAPACITY = 1024 * 1024;

  private static final String PAIR_ENCODING = "kv.encoding.type";

  /**
   * The schema properties that affect how a body is decoded. The sink compares them itself, since
   * the broker's schema comparison ignores properties.
   */
  private static final List<String> ENCODING_PROPERTIES =
      List.of(PAIR_ENCODING, "key.schema.type", "value.schema.type");

  private final SendingSession session;
  private final String topic;
  private final boolean validates;
  private final Schema<byte[]> ofProducer;

  /** The cached schema choices, by the schema header's value. */
  private final Map<String, Choice> known = new HashMap<>();

  private long size;

  /** The schema choice for records without a schema header; null until the first such record. */
  private @Nullable Choice plain;

  TopicSchemas(SendingSession session, String topic) {
    this.session = session;
    this.topic = topic;
    this.validates = PulsarSinkConfig.SCHEMA_VALIDATION.of(session.config());
    this.ofProducer = validates ? Schema.AUTO_PRODUCE_BYTES() : Schema.BYTES;
  }

  Schema<byte[]> ofProducer() {
    return ofProducer;
  }

  /** Evicts cached refusals, since the topic's policies may have changed. */
  void forgetRefusals() {
    known.values().removeIf(choice -> choice.refusal() != null);
  }

  /**
   * Chooses a message's schema, once the producer exists. The first use of a schema waits for the
   * broker.
   *
   * @throws BrokerException if the broker neither accepts nor refuses the schema
   */
  Choice choose(OutboundMessage message) throws BrokerException {
    String header = SchemaHeader.describing(message.headers());
    Choice choice = header == null ? plain() : carried(header);
    if (choice.isKeyInMessageKey()
        && !message.isRaw()
        && message.properties().get(MessageProperty.GROUP) == null) {
      return Choice.refused(
          "the KeyValue schema keeps part of the data in the message key, which this envelope lacks; set message.format=raw on source and sink");
    }
    if (message.properties().bodyKind() == BodyKind.NULL
        || choice.check().accepts(message.body())) {
      return choice;
    }
    return Choice.refused(
        header == null
            ? "the body does not fit the schema of topic " + topic
            : "the body does not fit the schema in header " + SchemaHeader.HEADER.name());
  }

  private Choice plain() {
    if (plain == null) {
      // Only Avro is checked here; other schema types are left to the client's validation.
      SchemaInfo info = ofProducer.getSchemaInfo();
      boolean avro = info != null && info.getType() == SchemaType.AVRO;
      plain = new Choice(null, avro ? BodyCheck.of(info) : BodyCheck.NONE, null);
    }
    return plain;
  }

  private Choice carried(String header) throws BrokerException {
    Choice choice = known.get(header);
    if (choice == null) {
      SchemaInfo info;
      try {
        info = SchemaHeader.read(header);
      } catch (IllegalArgumentException e) {
        return Choice.refused(String.valueOf(e.getMessage()));
      }
      choice = register(info);
      if (size > CAPACITY) {
        known.clear();
        size = 0;
      }
      known.put(header, choice);
      size += header.length() + (long) info.getSchema().length;
    }
    return choice;
  }

  private Choice register(SchemaInfo info) throws BrokerException {
    String doing = "registering a schema with topic " + topic;
    String refused = "topic " + topic + " refuses the message's " + info.getType() + " schema: ";
    Optional<SchemaInfo> stored;
    try {
      stored =
          session
              .clients()
              .await(SchemaRegistry.register(session.client(), topic, info), REGISTER_LIMIT, doing);
    } catch (BrokerException e) {
      if (Causes.find(e, PulsarClientException.IncompatibleSchemaException.class).isEmpty()
          && Causes.find(e, PulsarClientException.NotAllowedException.class).isEmpty()) {
        throw e;
      }
      return Choice.refused(
          refused
              + "it is invalid or incompatible, or automatic schema updates are disabled; upload the schema to the topic or change the compatibility strategy");
    }
    Map<String, String> properties =
        stored
            .orElseThrow(() -> BrokerException.outage(doing + ": the topic is unavailable", null))
            .getProperties();
    for (String name : ENCODING_PROPERTIES) {
      if (!Objects.equals(properties.get(name), info.getProperties().get(name))) {
        return Choice.refused(
            refused + "the topic has a schema with another " + name + "; use another topic");
      }
    }
    return new Choice(
        new EncodedSchema(info), validates ? BodyCheck.of(info) : BodyCheck.NONE, null);
  }

  /**
   * The schema and body check for a message.
   *
   * @param schema null to use the producer's schema
   * @param refusal why the message cannot be sent, or null
   */
  record Choice(@Nullable EncodedSchema schema, BodyCheck check, @Nullable String refusal) {
    static Choice refused(String why) {
      return new Choice(null, BodyCheck.NONE, why);
    }

    /**
     * Whether the message key holds the encoded key of a KeyValue pair, and so is part of the
     * value.
     */
    boolean isKeyInMessageKey() {
      return schema != null
          && "SEPARATED".equals(schema.getSchemaInfo().getProperties().get(PAIR_ENCODING));
    }
  }
}
