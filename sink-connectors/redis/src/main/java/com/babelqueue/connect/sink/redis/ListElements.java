package com.babelqueue.connect.sink.redis;

import com.babelqueue.connect.broker.message.CarrierHeaders;
import com.babelqueue.connect.broker.redis.RedisElement;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.sink.OutboundMessage;
import java.util.List;

/**
 * Decides whether a message is pushed in a frame, which wraps the body with its headers. Consumers
 * of envelopes understand frames. Other consumers do not, so ordinary messages are framed only if
 * {@code redis.frame.enabled} is explicitly true. Owned by the task thread.
 */
final class ListElements {
  private static final EscapingLogger LOG = EscapingLogger.of(ListElements.class);

  private final boolean framed;

  /** Whether framing was explicitly enabled or disabled. */
  private final boolean chosen;

  private boolean warned;

  ListElements(RedisSinkConfig config) {
    this.framed = RedisSinkConfig.FRAME_ENABLED.of(config) && !config.writesStreams();
    this.chosen = config.originals().containsKey(RedisSinkConfig.FRAME_ENABLED.key());
  }

  byte[] of(OutboundMessage message) {
    if (!framed) {
      return message.body();
    }
    if (!message.isRaw()) {
      boolean bare = !chosen && message.envelope() != null && !hasOwnHeaders(message);
      return RedisElement.of(message.body(), bare ? List.of() : message.headers());
    }
    if (chosen) {
      return RedisElement.ofAny(message.body(), message.headers());
    }
    if (!warned && !message.headers().isEmpty()) {
      warned = true;
      LOG.warn(
          "Headers and properties are not written to list {}, whose elements are bare bodies. To keep headers and properties, use a stream or set {}=true; false turns this warning off",
          message.destination(),
          RedisSinkConfig.FRAME_ENABLED.key());
    }
    return message.body();
  }

  /**
   * Whether a frame would hold more than {@link CarrierHeaders}. Those do not justify a frame,
   * since clients set properties unasked, as Spring AMQP does with priority 0.
   */
  private static boolean hasOwnHeaders(OutboundMessage message) {
    return message.headers().stream()
        .anyMatch(
            header -> header.value() instanceof String && !CarrierHeaders.isCarrier(header.name()));
  }
}
