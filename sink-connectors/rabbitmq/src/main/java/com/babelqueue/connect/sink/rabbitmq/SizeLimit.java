package com.babelqueue.connect.sink.rabbitmq;

import com.babelqueue.connect.broker.rabbitmq.HeaderFrame;
import com.babelqueue.connect.broker.rabbitmq.RabbitMqFailures;
import com.babelqueue.connect.broker.rabbitmq.UnfitMessageException;
import com.rabbitmq.client.BasicProperties;

/**
 * Rejects oversized messages, for which the broker would close the channel with all its unconfirmed
 * publishes. One instance serves all channels, since it learns the broker's limit from the error
 * that closes a channel.
 *
 * <p>Thread-safe.
 */
final class SizeLimit {
  private static final String TOO_LARGE = "too_large";

  /** The largest body in bytes. Written by the client's threads, one connection at a time. */
  private volatile long largest;

  /**
   * @param largest the configured limit of a body
   */
  SizeLimit(long largest) {
    this.largest = largest;
  }

  /** Lowers the limit to the broker's, if a channel was closed for an oversized message. */
  void learn(Throwable failure) {
    RabbitMqFailures.largestMessage(failure).ifPresent(limit -> largest = Math.min(largest, limit));
  }

  /**
   * Checks a message's size.
   *
   * @param frameMax the negotiated frame size; 0 for no limit
   * @throws UnfitMessageException if the broker would refuse the message
   */
  void check(byte[] body, BasicProperties properties, int frameMax) throws UnfitMessageException {
    if (body.length > largest) {
      throw new UnfitMessageException(
          TOO_LARGE,
          "the body has "
              + body.length
              + " bytes, more than the "
              + largest
              + " allowed by rabbitmq.max.message.bytes or the broker's max_message_size");
    }
    if (frameMax > 0 && HeaderFrame.size(properties) > frameMax) {
      throw new UnfitMessageException(
          TOO_LARGE,
          "the headers are larger than the "
              + frameMax
              + " bytes of a frame (RabbitMQ's frame_max)");
    }
  }
}
