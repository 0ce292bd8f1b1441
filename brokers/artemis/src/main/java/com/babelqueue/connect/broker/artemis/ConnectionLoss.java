package com.babelqueue.connect.broker.artemis;

import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.net.URI;
import org.apache.qpid.jms.JmsConnectionListener;
import org.apache.qpid.jms.message.JmsInboundMessageDispatch;
import org.jspecify.annotations.Nullable;

/**
 * A listener that reports a closed connection, session or link through one callback. In each case,
 * the messages in flight can no longer be settled or confirmed. Called on the client's threads.
 */
public abstract class ConnectionLoss implements JmsConnectionListener {
  /** A no-op listener, for connections that only make blocking requests, which throw on a loss. */
  public static final ConnectionLoss IGNORED_LOSS =
      new ConnectionLoss() {
        @Override
        protected void lost(@Nullable Throwable cause) {}
      };

  /**
   * Reports that the connection, or one of its sessions or links, has ended. May be called
   * repeatedly.
   *
   * @param cause the client's exception; null if it gave none
   */
  protected abstract void lost(@Nullable Throwable cause);

  @Override
  public final void onConnectionFailure(Throwable error) {
    lost(error);
  }

  @Override
  public final void onConnectionInterrupted(URI remoteUri) {
    lost(new JMSException("the connection was interrupted"));
  }

  @Override
  public final void onSessionClosed(Session session, @Nullable Throwable cause) {
    lost(cause);
  }

  @Override
  public void onConsumerClosed(MessageConsumer consumer, @Nullable Throwable cause) {
    lost(cause);
  }

  @Override
  public final void onProducerClosed(MessageProducer producer, @Nullable Throwable cause) {
    lost(cause);
  }

  @Override
  public void onConnectionEstablished(URI remoteUri) {}

  @Override
  public void onConnectionRestored(URI remoteUri) {}

  @Override
  public final void onInboundMessage(JmsInboundMessageDispatch envelope) {}
}
