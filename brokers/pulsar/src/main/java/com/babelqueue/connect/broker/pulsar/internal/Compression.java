package com.babelqueue.connect.broker.pulsar.internal;

import java.util.Map;
import org.apache.pulsar.client.api.CompressionType;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.ProducerBuilder;
import org.apache.pulsar.client.api.interceptor.ProducerInterceptor;
import org.apache.pulsar.client.impl.MessageImpl;
import org.apache.pulsar.client.impl.conf.ConfigurationDataUtils;
import org.apache.pulsar.client.impl.conf.ProducerConfigurationData;
import org.apache.pulsar.common.compression.CompressionCodecProvider;

/**
 * Makes a producer's compression apply to every body, and marks each body as compressed. By default
 * the client compresses nothing up to 4 KiB. A batching producer also compresses the first messages
 * of a new schema without marking them, so that no consumer can read them. Thread-safe.
 */
public final class Compression implements ProducerInterceptor {
  private final CompressionType type;

  private Compression(CompressionType type) {
    this.type = type;
  }

  /** Reads the type from a producer's settings, in any spelling that {@code loadConf} accepts. */
  public static CompressionType typeIn(Map<String, Object> settings) {
    return ConfigurationDataUtils.loadData(
            settings, new ProducerConfigurationData(), ProducerConfigurationData.class)
        .getCompressionType();
  }

  /** Applies the builder's compression type to bodies of all sizes. */
  public static void applyToEveryBody(ProducerBuilder<?> builder, CompressionType type) {
    if (type != CompressionType.NONE) {
      builder.compressionMinMsgBodySize(0).intercept(new Compression(type));
    }
  }

  @Override
  public boolean eligible(Message<?> message) {
    return true;
  }

  @Override
  public Message<?> beforeSend(Producer<?> producer, Message<?> message) {
    MessageImpl<?> inner = (MessageImpl<?>) message;
    // The client leaves an empty body as it is.
    if (inner.getDataBuffer().isReadable()) {
      inner
          .getMessageBuilder()
          .setCompression(CompressionCodecProvider.convertToWireProtocol(type));
    }
    return message;
  }

  @Override
  public void onSendAcknowledgement(
      Producer<?> producer, Message<?> message, MessageId id, Throwable failure) {}

  @Override
  public void close() {}
}
