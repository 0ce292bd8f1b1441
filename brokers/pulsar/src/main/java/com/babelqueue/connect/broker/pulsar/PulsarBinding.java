package com.babelqueue.connect.broker.pulsar;

import static com.babelqueue.connect.broker.message.MetadataHeaders.add;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.broker.BrokerBinding;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.broker.pulsar.internal.BinaryStrings;
import com.babelqueue.connect.envelope.AttemptsRule;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.common.api.EncryptionContext;
import org.jspecify.annotations.Nullable;

/**
 * Maps the BabelQueue envelope contract to Pulsar (PRJ-5). It names the properties that carry
 * envelope fields, and reads Pulsar's own metadata of a message. Stateless.
 */
public final class PulsarBinding {
  /** The property with the envelope's schema version, for the schema version check (PUL-5). */
  public static final String SCHEMA_VERSION = "bq-schema-version";

  /**
   * The binding that the source and sink runtimes use. Attempts are not read from {@code
   * bq-attempts} (PUL-3).
   */
  public static final BrokerBinding BINDING =
      new BrokerBinding(
          "pulsar",
          Set.of(
              "bq-job",
              "bq-trace-id",
              "bq-message-id",
              SCHEMA_VERSION,
              "bq-source-lang",
              "bq-attempts",
              "bq-delay"),
          AttemptsRule.PULSAR,
          true,
          PulsarProperties.FIELDS);

  /** The header that says how to decrypt a body that is still encrypted. */
  static final String ENCRYPTION = "pulsar.content.encoding";

  /**
   * The dead-letter header that describes how an undecoded entry was compressed, batched and
   * chunked.
   */
  public static final String LAYOUT = "pulsar.entry";

  private PulsarBinding() {}

  /**
   * Returns a message's properties as headers, sorted by name and including those for envelope
   * fields. If the body is still encrypted, {@value #ENCRYPTION} is added.
   */
  public static List<NativeHeader> headers(Message<?> message) {
    List<NativeHeader> headers = new ArrayList<>();
    new TreeMap<>(message.getProperties())
        .forEach((name, value) -> headers.add(new NativeHeader(name, BinaryStrings.decode(value))));
    add(headers, ENCRYPTION, message.getEncryptionCtx().map(PulsarBinding::text).orElse(null));
    return headers;
  }

  /**
   * Returns Pulsar's metadata of a message as headers whose names begin with {@code pulsar.}. Times
   * (in ms) and sequence numbers are {@code Long}, the redelivery count is {@code Integer}, the
   * ordering key and schema version are bytes, and the rest is text. Absent values are omitted.
   *
   * @param id the message's id, or the combined id of its chunks
   */
  public static List<NativeHeader> metadata(Message<?> message, MessageId id) {
    List<NativeHeader> metadata = new ArrayList<>();
    add(metadata, "pulsar.message.id", id.toString());
    add(metadata, "pulsar.topic", message.getTopicName());
    add(metadata, "pulsar.publish.time", message.getPublishTime());
    // The client returns 0 if there is no event time (PUL-1 sets none).
    add(metadata, "pulsar.event.time", message.getEventTime() == 0 ? null : message.getEventTime());
    add(metadata, "pulsar.producer.name", message.getProducerName());
    add(metadata, "pulsar.sequence.id", message.getSequenceId());
    add(metadata, "pulsar.key", group(message));
    add(
        metadata,
        "pulsar.ordering.key",
        message.hasOrderingKey() ? message.getOrderingKey() : null);
    add(metadata, AttemptsRule.PULSAR.countHeader(), message.getRedeliveryCount());
    byte[] schema = message.getSchemaVersion();
    add(metadata, "pulsar.schema.version", schema == null || schema.length == 0 ? null : schema);
    add(metadata, "pulsar.replicated.from", message.getReplicatedFrom());
    return metadata;
  }

  /**
   * Formats the inputs of the client's decryption as a URL query. {@code param} and each {@code
   * key.<name>} are URL-safe Base64, and {@code meta.<name>.<entry>} holds a key's metadata.
   */
  private static String text(EncryptionContext encryption) {
    List<String> parts = new ArrayList<>();
    parts.add("algorithm=" + escaped(encryption.getAlgorithm()));
    parts.add("param=" + base64(encryption.getParam()));
    encryption
        .getKeys()
        .forEach((name, key) -> {
          parts.add("key." + escaped(name) + "=" + base64(key.getKeyValue()));
          key.getMetadata()
              .forEach((entry, value) ->
                  parts.add("meta." + escaped(name) + "." + escaped(entry) + "=" + escaped(value)));
        });
    parts.add("compression=" + encryption.getCompressionType());
    parts.add("size=" + encryption.getUncompressedMessageSize());
    encryption.getBatchSize().ifPresent(size -> parts.add("batch=" + size));
    return String.join("&", parts);
  }

  private static String escaped(String text) {
    return text == null ? "" : URLEncoder.encode(text, UTF_8);
  }

  private static String base64(byte[] bytes) {
    return bytes == null ? "" : Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  /** Returns the envelope schema version property, or null if it is absent (GATE-2). */
  public static @Nullable String versionField(Message<?> message) {
    return message.getProperty(SCHEMA_VERSION);
  }

  /**
   * Returns the redelivery count, which is used to compute the envelope's {@code attempts} (PUL-3).
   */
  public static int redeliveries(Message<?> message) {
    return message.getRedeliveryCount();
  }

  /** Returns the message key, in Base64 if it was set as bytes, or null if there is none. */
  public static @Nullable String group(Message<?> message) {
    return message.hasKey() ? message.getKey() : null;
  }

  /**
   * Returns the bytes of a key that was set as bytes. Returns null for any other key, and for
   * malformed Base64.
   */
  public static byte @Nullable [] binaryKey(Message<?> message) {
    try {
      return message.hasKey() && message.hasBase64EncodedKey() ? message.getKeyBytes() : null;
    } catch (IllegalArgumentException e) {
      return null;
    }
  }
}
