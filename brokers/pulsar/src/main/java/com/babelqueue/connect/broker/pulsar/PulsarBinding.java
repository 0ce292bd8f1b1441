package com.babelqueue.connect.broker.pulsar;

import static com.babelqueue.connect.broker.message.MetadataHeaders.add;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.broker.BrokerBinding;
import com.babelqueue.connect.broker.NativeHeader;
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
 * The Pulsar binding of the contract (PRJ-5): which properties carry which field, and what Pulsar
 * says about a message beside them. Stateless.
 */
public final class PulsarBinding {
  /** The property that the version gate looks at (PUL-5). */
  public static final String SCHEMA_VERSION = "bq-schema-version";

  /** What the runtimes need to know; {@code bq-attempts} is no input (PUL-3). */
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

  /** Header that says how to decrypt a body, which came as it was stored. */
  static final String ENCRYPTION = "pulsar.content.encoding";

  /** Header that says how the bytes of a dead letter were stored. */
  public static final String LAYOUT = "pulsar.entry";

  private PulsarBinding() {}

  /**
   * A message's properties, contract ones included, in the order of their names. Whoever gets a
   * body that is still encrypted needs one more, {@value #ENCRYPTION}.
   */
  public static List<NativeHeader> headers(Message<?> message) {
    List<NativeHeader> headers = new ArrayList<>();
    new TreeMap<>(message.getProperties())
        .forEach((name, value) -> headers.add(new NativeHeader(name, BinaryStrings.decode(value))));
    add(headers, ENCRYPTION, message.getEncryptionCtx().map(PulsarBinding::text).orElse(null));
    return headers;
  }

  /**
   * Pulsar's own metadata of a message under names that begin with {@code pulsar.}: times in ms and
   * sequence numbers as {@code Long}, the redelivery count as {@code Integer}, ordering key and
   * schema version as bytes, everything else as text. What a message lacks is left out.
   *
   * @param id the message's own, or that of all its chunks
   */
  public static List<NativeHeader> metadata(Message<?> message, MessageId id) {
    List<NativeHeader> metadata = new ArrayList<>();
    add(metadata, "pulsar.message.id", id.toString());
    add(metadata, "pulsar.topic", message.getTopicName());
    add(metadata, "pulsar.publish.time", message.getPublishTime());
    // Zero is how the client says that there is none (PUL-1 sets none).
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
   * All that the client's decryption takes, written as the query of a URL: {@code param} and each
   * {@code key.<name>} as Base64 for URLs, {@code meta.<name>.<entry>} for what was said of a key.
   */
  private static String text(EncryptionContext encryption) {
    List<String> parts = new ArrayList<>();
    parts.add("algorithm=" + escaped(encryption.getAlgorithm()));
    parts.add("param=" + base64(encryption.getParam()));
    encryption
        .getKeys()
        .forEach(
            (name, key) -> {
              parts.add("key." + escaped(name) + "=" + base64(key.getKeyValue()));
              key.getMetadata()
                  .forEach(
                      (entry, value) ->
                          parts.add(
                              "meta."
                                  + escaped(name)
                                  + "."
                                  + escaped(entry)
                                  + "="
                                  + escaped(value)));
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

  /** The text that the version gate looks at; null when absent (GATE-2). */
  public static @Nullable String versionField(Message<?> message) {
    return message.getProperty(SCHEMA_VERSION);
  }

  /** How often the message was delivered before; what attempts are reconciled with (PUL-3). */
  public static int redeliveries(Message<?> message) {
    return message.getRedeliveryCount();
  }

  /** The message key, in Base64 where it was set as bytes; null where there is none. */
  public static @Nullable String group(Message<?> message) {
    return message.hasKey() ? message.getKey() : null;
  }

  /** The bytes of a key that was set as bytes; null for any other, and for malformed Base64. */
  public static byte @Nullable [] binaryKey(Message<?> message) {
    try {
      return message.hasKey() && message.hasBase64EncodedKey() ? message.getKeyBytes() : null;
    } catch (IllegalArgumentException e) {
      return null;
    }
  }
}
