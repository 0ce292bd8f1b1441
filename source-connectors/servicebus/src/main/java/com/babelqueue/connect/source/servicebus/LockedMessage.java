package com.babelqueue.connect.source.servicebus;

import com.azure.messaging.servicebus.ServiceBusReceivedMessage;
import com.babelqueue.connect.source.Delivery;

/**
 * The handle for settling a message: the SDK's object with the lock token, and the link that
 * delivered it.
 *
 * @param stream the link, which may have closed; a message's lock then stays valid unless it
 *     belongs to a session
 */
record LockedMessage(ServiceBusReceivedMessage message, MessageStream stream) {
  static LockedMessage of(Delivery delivery) {
    return (LockedMessage) delivery.handle();
  }

  boolean ofSession() {
    return message.getSessionId() != null && stream.isSession();
  }
}
