package com.babelqueue.connect.sink.redis;

import com.babelqueue.connect.broker.message.CarrierHeaders;
import com.babelqueue.connect.broker.redis.RedisElement;
import com.babelqueue.connect.sink.OutboundMessage;
import com.babelqueue.connect.sink.redis.RedisSinkConfig.Frames;
import java.util.List;

/**
 * Decides whether a message is pushed in a frame, which wraps the body with its headers. Consumers
 * of envelopes understand frames. Other consumers do not, so ordinary messages are framed only if
 * {@code redis.frame.enabled} is true. Immutable.
 */
final class ListElements {
  private final Frames frames;

  ListElements(RedisSinkConfig config) {
    this.frames = config.writesStreams() ? Frames.FALSE : RedisSinkConfig.FRAME_ENABLED.of(config);
  }

  byte[] of(OutboundMessage message) {
    if (frames == Frames.FALSE) {
      return message.body();
    }
    if (message.isRaw()) {
      return frames == Frames.TRUE
          ? RedisElement.ofAny(message.body(), message.headers())
          : message.body();
    }
    boolean bare =
        frames == Frames.ENVELOPES && message.envelope() != null && !hasOwnHeaders(message);
    return RedisElement.of(message.body(), bare ? List.of() : message.headers());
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
