package com.babelqueue.connect.broker.pulsar.internal;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.MessageIdAdv;
import org.apache.pulsar.client.impl.ChunkMessageIdImpl;
import org.apache.pulsar.client.impl.ClientCnx;
import org.apache.pulsar.client.impl.ConnectionPool;
import org.apache.pulsar.client.impl.ConsumerBase;
import org.apache.pulsar.client.impl.ConsumerImpl;
import org.apache.pulsar.client.impl.MessageIdImpl;
import org.apache.pulsar.client.impl.MessageImpl;
import org.apache.pulsar.client.impl.MultiTopicsConsumerImpl;
import org.apache.pulsar.client.impl.PulsarClientImpl;
import org.apache.pulsar.common.util.collections.ConcurrentLongHashMap;
import org.apache.pulsar.tls.PulsarTlsFactory;

/**
 * Exposes functions of Pulsar's client that are not in its public API. It is written for the client
 * version in the plugin jar.
 */
public final class ClientInternals {

  private final Field consumers;
  private final Method setQueueSize;
  private final Method setTlsFactory;
  private final Field markDeletePosition;

  /**
   * Looks up the private members before any connection, so that an unsupported client version fails
   * at startup.
   */
  ClientInternals() {
    try {
      consumers = ClientCnx.class.getDeclaredField("consumers");
      setQueueSize = ConsumerBase.class.getDeclaredMethod("setCurrentReceiverQueueSize", int.class);
      setTlsFactory =
          ConnectionPool.class.getDeclaredMethod("updateClientTlsFactory", PulsarTlsFactory.class);
      markDeletePosition =
          Class.forName(ConsumerImpl.class.getName() + "$GetLastMessageIdResponse")
              .getDeclaredField("markDeletePosition");
      markDeletePosition.setAccessible(true);
      consumers.setAccessible(true);
      setQueueSize.setAccessible(true);
      setTlsFactory.setAccessible(true);
    } catch (ReflectiveOperationException e) {
      throw unsupported(e);
    }
  }

  /** The consumers of a connection, by their ids. */
  ConcurrentLongHashMap<?> consumersOf(ClientCnx connection) {
    return (ConcurrentLongHashMap<?>) read(consumers, connection);
  }

  private static Object read(Field field, Object owner) {
    try {
      return Objects.requireNonNull(field.get(owner));
    } catch (ReflectiveOperationException e) {
      throw unsupported(e);
    }
  }

  void setQueueSize(Consumer<byte[]> consumer, int size) {
    try {
      setQueueSize.invoke(consumer, size);
    } catch (ReflectiveOperationException e) {
      throw unsupported(e);
    }
  }

  /**
   * Gives a client's TLS factory to its connection pool. A pool that was supplied to the client is
   * older than that factory, and would have none.
   */
  void shareTlsFactory(PulsarClientImpl client) {
    try {
      setTlsFactory.invoke(client.getCnxPool(), client.getConfiguration().getTlsFactory());
    } catch (ReflectiveOperationException e) {
      throw unsupported(e);
    }
  }

  /**
   * Asks the broker up to which entry the consumer's subscription is acknowledged. The future fails
   * if the broker does not say.
   */
  CompletableFuture<MessageId> acknowledgedUpTo(ConsumerImpl<?> consumer) {
    CompletableFuture<?> request = consumer.internalGetLastMessageIdAsync();
    return request.thenApply(response -> (MessageId) read(markDeletePosition, response));
  }

  private static IllegalStateException unsupported(ReflectiveOperationException cause) {
    return new IllegalStateException(
        "this version of Pulsar's client is not supported; use the client in the plugin jar",
        cause);
  }

  /**
   * Returns the per-topic or per-partition consumers inside a multi-topic consumer. Any other
   * consumer is returned alone.
   */
  public static List<? extends Consumer<byte[]>> partsOf(Consumer<byte[]> consumer) {
    return consumer instanceof MultiTopicsConsumerImpl<byte[]> several
        ? several.getConsumers()
        : List.of(consumer);
  }

  /** Frees the body of a message that the client has not queued yet. */
  public static void dropBody(Message<?> message) {
    ((MessageImpl<?>) message).getDataBuffer().clear().capacity(0);
  }

  /** The id that Pulsar's clients give a message with these first and last chunks. */
  public static MessageId chunkedId(MessageId first, MessageId last) {
    return new ChunkMessageIdImpl(entry(first), entry(last));
  }

  /** The id of the whole batch that a message is in. */
  public static MessageId entryId(MessageId message) {
    return entry(message);
  }

  private static MessageIdImpl entry(MessageId message) {
    MessageIdAdv id = (MessageIdAdv) message;
    return new MessageIdImpl(id.getLedgerId(), id.getEntryId(), id.getPartitionIndex());
  }
}
