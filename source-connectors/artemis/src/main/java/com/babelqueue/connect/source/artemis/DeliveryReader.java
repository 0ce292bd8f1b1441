package com.babelqueue.connect.source.artemis;

import com.babelqueue.connect.broker.artemis.ArtemisBinding;
import com.babelqueue.connect.broker.artemis.ArtemisBody;
import com.babelqueue.connect.broker.artemis.ArtemisHeaders;
import com.babelqueue.connect.broker.artemis.ArtemisMetadata;
import com.babelqueue.connect.broker.artemis.ArtemisProperties;
import com.babelqueue.connect.broker.artemis.internal.MessageSections;
import com.babelqueue.connect.broker.message.MessageProperties;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.broker.model.dialect.ArtemisDialect;
import com.babelqueue.connect.envelope.AttemptsRule;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.DeliveryBuilder;
import jakarta.jms.Message;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Converts the client's messages to deliveries. Used only by the engine's thread. */
final class DeliveryReader {
  /** The approximate heap bytes that the client's objects and a Delivery take for one message. */
  private static final int FIXED_OVERHEAD = 1_024;

  private final long epoch;
  private final DeliveryLimits limits;
  private final ArtemisPrefetch prefetch;

  /**
   * @param epoch the session in which handles are valid
   * @param prefetch counts each message taken from the client's buffer
   */
  DeliveryReader(long epoch, DeliveryLimits limits, ArtemisPrefetch prefetch) {
    this.limits = limits;
    this.prefetch = prefetch;
    this.epoch = epoch;
  }

  /**
   * Reads a message, even a malformed one, so that it does not block later messages.
   *
   * @param queue the queue's configured name
   */
  Delivery read(String queue, Message message) {
    DeliveryLimits.Limit limit = limits.of(queue);
    return Delivery.read(
        queue, message, epoch, reading -> read(message, limit.expiryDelay(), limit.addTo(reading)));
  }

  private void read(Message message, ExpiryDelay expiryDelay, DeliveryBuilder reading) {
    List<NativeHeader> metadata = ArtemisMetadata.of(message);
    Object count = NativeHeader.valueOf(metadata, AttemptsRule.ARTEMIS_JMS.countHeader());
    boolean redelivered =
        Boolean.TRUE.equals(NativeHeader.valueOf(metadata, ArtemisMetadata.REDELIVERED));
    reading
        .messageId((String) NativeHeader.valueOf(metadata, ArtemisMetadata.MESSAGE_ID))
        .senderIdentity(identity(metadata))
        .redelivered(redelivered)
        .metadata(metadata)
        .group((String) NativeHeader.valueOf(metadata, ArtemisMetadata.GROUP_ID))
        .orderedGroup((String) NativeHeader.valueOf(metadata, ArtemisMetadata.GROUP_ID))
        .attemptsField(count)
        .deliveryCount(count instanceof Integer deliveries ? deliveries : 0);
    ArtemisBody body = ArtemisBody.of(message);
    prefetch.taken(body.receivedSize());
    boolean tooLarge = body.size() > prefetch.largest();
    if (tooLarge) {
      reading.tooLarge(body.size());
    } else if (body.damage() != null) {
      reading.body(body.bytes()).incomplete(body.damage());
    } else if (body.bytes() == null) {
      reading.nullBody();
    } else {
      reading.body(body.bytes());
    }
    Clock clock = Clock.systemUTC();
    MessageProperties.Builder properties = ArtemisProperties.read(message, clock);
    Long ttl = properties.build().ttlMillis();
    if (ttl != null && expiryDelay.explains(MessageSections.of(message), clock)) {
      properties.set(MessageProperty.TTL_MS, null);
      metadata.add(new NativeHeader(ArtemisDialect.TTL_HEADER, ttl));
    }
    List<NativeHeader> headers = ArtemisHeaders.read(message);
    if (body.type() != null && !tooLarge) {
      headers.add(new NativeHeader(ArtemisBody.TYPE_HEADER, body.type()));
    }
    int keptByClient = body.isShared() && !tooLarge ? 0 : body.receivedSize();
    reading
        .headers(headers)
        .typedHeaders(ArtemisHeaders.typed(message))
        .properties((tooLarge ? properties : body.describe(properties)).build())
        .versionField(NativeHeader.valueOf(headers, ArtemisBinding.VERSION_PROPERTY))
        .overhead(FIXED_OVERHEAD + keptByClient + NativeHeader.sizeOf(headers));
  }

  /**
   * Identifies a message by id and timestamp; null without both. Senders may reuse an id, but not
   * in the same millisecond.
   */
  private static @Nullable String identity(List<NativeHeader> metadata) {
    return NativeHeader.valueOf(metadata, ArtemisMetadata.MESSAGE_ID) instanceof String id
            && NativeHeader.valueOf(metadata, ArtemisMetadata.TIMESTAMP) instanceof Instant sent
        ? id + "@" + sent.toEpochMilli()
        : null;
  }
}
