package com.babelqueue.connect.broker.artemis.internal;

import java.net.URI;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.apache.qpid.jms.message.JmsInboundMessageDispatch;
import org.apache.qpid.jms.provider.Provider;
import org.apache.qpid.jms.provider.ProviderWrapper;
import org.apache.qpid.jms.util.IdGenerator;
import org.jspecify.annotations.Nullable;

/** A connection factory that wraps each received message in an {@link InboundMessage}. */
@SuppressWarnings("serial") // The client's factory can be stored in JNDI; this one never is.
public final class ClientFactory extends JmsConnectionFactory {
  private final IdGenerator ids;

  /**
   * @param ids generates the connections' ids
   */
  public ClientFactory(IdGenerator ids) {
    this.ids = ids;
  }

  /**
   * Supplies the connections' ids through a generator, since an explicitly set client id would
   * become part of subscription names.
   */
  @Override
  protected IdGenerator getClientIdGenerator() {
    return ids;
  }

  @Override
  protected Provider createProvider(URI address) throws Exception {
    return new Dispatch(
        super.createProvider(address),
        getPrefetchPolicy() instanceof ConsumerWindows windows ? windows : null);
  }

  /**
   * Wraps each message in an {@link InboundMessage}. For a source, also buffers the message in its
   * consumer and notifies the source, on the client's thread. Using the client's own listeners
   * instead would wake two more threads for each message.
   */
  private static final class Dispatch extends ProviderWrapper<Provider> {
    private final @Nullable ConsumerWindows windows;

    Dispatch(Provider next, @Nullable ConsumerWindows windows) {
      super(next);
      this.windows = windows;
    }

    @Override
    public void onInboundMessage(JmsInboundMessageDispatch envelope) {
      envelope.setMessage(new InboundMessage(envelope.getMessage()));
      if (windows == null) {
        super.onInboundMessage(envelope);
        return;
      }
      envelope.getConsumerInfo().getDispatcher().onInboundMessage(envelope);
      windows.arrived(envelope.getConsumerInfo());
    }
  }
}
