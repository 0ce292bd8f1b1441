package com.babelqueue.connect.source.servicebus;

import com.azure.core.util.BinaryData;
import com.azure.messaging.servicebus.ServiceBusReceivedMessage;
import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.source.Delivery;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * The messages that came beyond the bound in bytes (SOURCE-3), without their content. Credit counts
 * messages and cannot be taken back, so one that was right for small messages would fill the heap
 * when large ones follow.
 *
 * <p>They are abandoned when their link is closed and before the next one has credit, which keeps
 * their order. Those of a session are free, uncounted, with the end of its link.
 *
 * <p>The SDK's threads add, the engine's hands back.
 */
final class Overflow {
  private static final EscapingLogger LOG = EscapingLogger.of(Overflow.class);

  private final Queue<Unkept> unkept = new ConcurrentLinkedQueue<>();

  /** Keeps the lock token of a message, and its size in bytes. */
  void add(MessageStream stream, ServiceBusReceivedMessage message, int size) {
    unkept.add(new Unkept(new LockedMessage(lockOf(message), stream), size));
  }

  /** Hands back those whose links have ended; one that cannot be comes when its lock expires. */
  void handBack(ServiceBusSettlement calls) throws BrokerException {
    if (unkept.isEmpty()) {
      return;
    }
    List<Delivery> locked = new ArrayList<>();
    for (Iterator<Unkept> all = unkept.iterator(); all.hasNext(); ) {
      Unkept next = all.next();
      MessageStream stream = next.lock().stream();
      if (!stream.isOpen()) {
        all.remove();
        stream.source().size().seen(next.size());
        if (stream.client().getSessionId() == null) {
          String entity = stream.source().entity().toString();
          locked.add(Delivery.read(entity, next.lock(), 0, empty -> empty.body(new byte[0])));
        }
      }
    }
    if (!locked.isEmpty()) {
      LOG.warn(
          "Service Bus has sent more than {} has room for. {} messages, the first of {}, are abandoned, which counts as a delivery",
          ServiceBusSourceConfig.MAX_IN_FLIGHT_BYTES,
          locked.size(),
          locked.get(0).queue());
      calls.abandon(locked);
    }
  }

  /** The SDK settles nothing but its own messages, and lets nobody else make one. */
  private static ServiceBusReceivedMessage lockOf(ServiceBusReceivedMessage message) {
    try {
      Constructor<ServiceBusReceivedMessage> make =
          ServiceBusReceivedMessage.class.getDeclaredConstructor(BinaryData.class);
      make.setAccessible(true);
      ServiceBusReceivedMessage empty = make.newInstance(BinaryData.fromBytes(new byte[0]));
      Field token = ServiceBusReceivedMessage.class.getDeclaredField("lockToken");
      token.setAccessible(true);
      token.set(empty, UUID.fromString(message.getLockToken()));
      return empty;
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("another version of the SDK than the one built with", e);
    }
  }

  private record Unkept(LockedMessage lock, int size) {}
}
