package com.babelqueue.connect.source.servicebus;

import com.azure.messaging.servicebus.ServiceBusReceivedMessage;
import com.babelqueue.connect.source.Delivery;

/**
 * The handle for settling a message: the SDK's object with the lock token, and the link that
 * delivered it.
 *
 * @param stream may have ended; the lock of a message without a session stays valid
 */
record LockedMessage(ServiceBusReceivedMessage message, MessageStream stream) {
  static LockedMessage of(Delivery delivery) {
    return (LockedMessage) delivery.handle();
  }

  boolean ofSession() {
    return message.getSessionId() != null && stream.isSession();
  }
}
