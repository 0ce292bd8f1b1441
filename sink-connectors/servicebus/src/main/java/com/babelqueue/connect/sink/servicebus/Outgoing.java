package com.babelqueue.connect.sink.servicebus;

import com.azure.messaging.servicebus.ServiceBusMessage;
import com.babelqueue.connect.broker.message.BodyKind;
import com.babelqueue.connect.sink.GroupedSends;
import com.babelqueue.connect.sink.Send;
import org.jspecify.annotations.Nullable;

/**
 * A send, converted to a Service Bus message.
 *
 * @param group its ordering key: an entity's messages with equal groups keep their order, and only
 *     they may share a batch
 * @param headerBytes the size of its fields and application properties
 * @param split the refused batch that held this message, which is now resent alone; otherwise null
 */
record Outgoing(
    Send send, ServiceBusMessage message, Object group, int headerBytes, @Nullable SplitBatch split)
    implements GroupedSends.Entry {
  /** The bytes allowed for the framing of a message and its batch. */
  private static final int OVERHEAD = 512;

  /**
   * The growth factor when a JSON body is encoded as AMQP values: one digit and its comma in JSON
   * may become nine bytes in AMQP.
   */
  private static final int TYPED_GROWTH = 5;

  Outgoing(Send send, ServiceBusMessage message, Object group, int headerBytes) {
    this(send, message, group, headerBytes, null);
  }

  /** Returns a copy that is sent alone. */
  Outgoing alone(SplitBatch refused) {
    return new Outgoing(send, message, group, headerBytes, refused);
  }

  @Override
  public String destination() {
    return send.message().destination();
  }

  /** Returns an upper bound on the message's bytes in a batch. */
  long size() {
    BodyKind kind = send.message().properties().bodyKind();
    int growth = kind == null || kind == BodyKind.TEXT ? 1 : TYPED_GROWTH;
    return (long) growth * send.message().body().length + headerBytes + OVERHEAD;
  }

  /** Whether the message has neither a session id nor a partition key. */
  boolean hasNoKey() {
    return message.getSessionId() == null && message.getPartitionKey() == null;
  }
}
