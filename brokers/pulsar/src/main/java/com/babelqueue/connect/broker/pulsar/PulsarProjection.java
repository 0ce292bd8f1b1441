package com.babelqueue.connect.broker.pulsar;

import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.envelope.ContractHeaders;
import com.babelqueue.connect.envelope.Envelope;
import com.babelqueue.connect.envelope.HeaderText;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.client.api.TypedMessageBuilder;
import org.jspecify.annotations.Nullable;

/**
 * Copies envelope fields to an outgoing Pulsar message, in the properties that {@link
 * PulsarBinding} names (PRJ-5). Properties are text. Fields that the envelope lacks are omitted,
 * but attempts are always written (PRJ-2). No event time is set (PUL-1). Stateless.
 */
public final class PulsarProjection {
  /**
   * The properties that Pulsar's clients add when they send to a retry or dead-letter topic. A
   * consumer would mistake a copied retry count for the new message's own count.
   */
  private static final Set<String> RETRY =
      Set.of(
          "RECONSUMETIMES",
          "DELAY_TIME",
          "REAL_TOPIC",
          "REAL_SUBSCRIPTION",
          "RETRY_TOPIC",
          "ORIGIN_MESSAGE_ID",
          "ORIGIN_MESSAGE_IDY_TIME");

  /** The properties in which Pulsar Functions record their input. */
  private static final Set<String> FUNCTION = Set.of("__pfn_input_topic__", "__pfn_input_msg_id__");

  /** The prefix of the properties by which brokers deduplicate replicated messages. */
  private static final String REPLICATION = "__MSG_PROP_";

  private PulsarProjection() {}

  /**
   * Returns the properties of a message, including those for envelope fields.
   *
   * @param envelope null if the body is not an envelope (PRJ-3)
   * @param attempts the attempt count, the same as in the body
   * @param headers the other headers. Names reserved for envelope fields (HDR-3), Pulsar's internal
   *     properties and non-text values are omitted
   * @param delay the delivery delay; null for none
   */
  public static Map<String, String> properties(
      @Nullable Envelope envelope,
      int attempts,
      List<NativeHeader> headers,
      @Nullable Duration delay) {
    Map<String, String> properties = properties(headers);
    properties.keySet().removeAll(PulsarBinding.BINDING.contractNames());
    if (envelope != null) {
      ContractHeaders.project(envelope, attempts, properties::put);
    }
    if (delay != null && isDelay(delay)) {
      properties.put(ContractHeaders.DELAY, Long.toString(delay.toMillis()));
    }
    return properties;
  }

  /**
   * Returns the properties of a raw-format message: its text headers, except Pulsar's internal
   * properties.
   */
  public static Map<String, String> properties(List<NativeHeader> headers) {
    Map<String, String> properties = new TreeMap<>();
    for (NativeHeader header : headers) {
      if (header.value() instanceof String text
          && !FUNCTION.contains(header.name())
          && !header.name().startsWith(REPLICATION)) {
        properties.put(header.name(), text);
      }
    }
    // Pulsar's retried messages always have REAL_TOPIC and an origin id. If either is missing, a
    // property such as DELAY_TIME belongs to the application and is kept.
    if (properties.containsKey("REAL_TOPIC")
        && (properties.containsKey("ORIGIN_MESSAGE_ID")
            || properties.containsKey("ORIGIN_MESSAGE_IDY_TIME"))) {
      properties.keySet().removeAll(RETRY);
    }
    return properties;
  }

  /**
   * Sets a message's key: as text if the bytes are text, so that every SDK shows it, and otherwise
   * as bytes, which SDKs show in Base64. An empty key is set too.
   *
   * @param key null for a message without a key
   */
  public static void key(TypedMessageBuilder<byte[]> message, byte @Nullable [] key) {
    if (key == null) {
      return;
    }
    String text = HeaderText.of(key);
    if (text == null) {
      message.keyBytes(key);
    } else {
      message.key(text);
    }
  }

  /**
   * Sets a message's delivery delay, unless it is zero or negative (DLY-1). Only shared and
   * key-shared subscriptions honour it.
   *
   * @param delay null for no delay
   */
  public static void delay(TypedMessageBuilder<byte[]> message, @Nullable Duration delay) {
    if (delay != null && isDelay(delay)) {
      message.deliverAfter(delay.toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  private static boolean isDelay(Duration delay) {
    return !delay.isZero() && !delay.isNegative();
  }
}
