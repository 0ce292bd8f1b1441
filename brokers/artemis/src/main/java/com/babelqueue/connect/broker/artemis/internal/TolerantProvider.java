package com.babelqueue.connect.broker.artemis.internal;

import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URI;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.apache.qpid.jms.message.JmsInboundMessageDispatch;
import org.apache.qpid.jms.message.JmsOutboundMessageDispatch;
import org.apache.qpid.jms.meta.JmsConnectionInfo;
import org.apache.qpid.jms.meta.JmsProducerId;
import org.apache.qpid.jms.provider.AsyncResult;
import org.apache.qpid.jms.provider.NoOpAsyncResult;
import org.apache.qpid.jms.provider.ProviderConstants.ACK_TYPE;
import org.apache.qpid.jms.provider.ProviderException;
import org.apache.qpid.jms.provider.ProviderFutureFactory;
import org.apache.qpid.jms.provider.WrappedAsyncResult;
import org.apache.qpid.jms.provider.amqp.AmqpConsumer;
import org.apache.qpid.jms.provider.amqp.AmqpFixedProducer;
import org.apache.qpid.jms.provider.amqp.AmqpProvider;
import org.apache.qpid.jms.provider.amqp.message.AmqpCodec;
import org.apache.qpid.jms.provider.exceptions.ProviderExceptionSupport;
import org.apache.qpid.jms.provider.exceptions.ProviderFailedException;
import org.apache.qpid.jms.provider.exceptions.ProviderSendTimedOutException;
import org.apache.qpid.jms.transports.Transport;
import org.apache.qpid.proton.engine.impl.TransportImpl;
import org.jspecify.annotations.Nullable;

/**
 * An AMQP provider that delivers even malformed messages (see {@link SectionReader}), and performs
 * the writes of a {@link WriteBatch}. The client decodes on the connection's single I/O thread,
 * with a thread-local decoder.
 */
final class TolerantProvider extends AmqpProvider {
  private static final Method SCHEDULER =
      MessageSections.getter(AmqpProvider.class, "getScheduler");

  private final AsyncResult asyncResult = new AsyncWriteResult();

  /** Whether frames are held back until a batch is complete; owned by the client's thread. */
  private boolean batching;

  /**
   * The source's prefetch windows; null for a sink. Written before connecting, read by the client's
   * thread.
   */
  private volatile @Nullable ConsumerWindows windows;

  /** Whether the client thread's decoder is set up; owned by that thread. */
  private boolean prepared;

  /** The body limit; null for none. Written before connecting, read by the client's thread. */
  private volatile @Nullable BodyLimit limit;

  TolerantProvider(URI address, Transport transport, ProviderFutureFactory futures) {
    super(address, transport, futures);
  }

  @Override
  public void connect(JmsConnectionInfo connection) throws ProviderException {
    if (connection.getPrefetchPolicy() instanceof ConsumerWindows own) {
      windows = own;
    }
    if (connection.getPrefetchPolicy() instanceof BodyLimit own) {
      limit = own;
      TransportImpl frames = (TransportImpl) getProtonTransport();
      frames.setFrameHandler(new LargeMessageFilter(frames, own.largest()));
    }
    super.connect(connection);
  }

  @Override
  public void onData(ByteBuf input) {
    if (!prepared) {
      SectionReader.install(AmqpCodec.getDecoder(), AmqpCodec.getEncoder());
      prepared = true;
    }
    BodyLimit own = limit;
    if (own != null) {
      BodyReader.LIMIT.set(own);
    }
    try {
      super.onData(input);
    } finally {
      BodyReader.LIMIT.remove();
    }
    ConsumerWindows consumers = windows;
    if (consumers != null) {
      consumers.readEnded();
    }
  }

  /**
   * Acknowledges without waiting for the client's thread. The client would wait twice per message:
   * at receipt and at settlement. Waiting is needless, since the broker never responds and the
   * client's thread runs all requests in order, including a close.
   */
  @Override
  public void acknowledge(JmsInboundMessageDispatch message, ACK_TYPE type, AsyncResult request)
      throws ProviderException {
    WriteBatch batch = WriteBatch.current();
    if (batch != null
        && message.getConsumerId().getProviderHint() instanceof AmqpConsumer consumer) {
      batch.add(this, () -> consumer.acknowledge(message, type));
    } else {
      super.acknowledge(message, type, asyncResult);
    }
    request.onSuccess();
  }

  /**
   * Adds a send to the open {@link WriteBatch} if the producer is known to have link credit.
   * Otherwise the send waits for the client's thread and for credit, so a full address still blocks
   * the caller, unless the batch is to {@link WriteBatch#failWithoutCredit}.
   */
  @Override
  public void send(JmsOutboundMessageDispatch message, AsyncResult request)
      throws ProviderException {
    WriteBatch batch = WriteBatch.current();
    JmsProducerId id = message.getProducerId();
    if (batch == null
        || !message.isCompletionRequired()
        || !(id.getProviderHint() instanceof AmqpFixedProducer producer)) {
      super.send(message, request);
    } else if (batch.takeCredit(id)) {
      // Complete the request first: only then does the session expect a confirmation.
      request.onSuccess();
      batch.add(this, () -> transfer(producer, message));
    } else {
      batch.flush();
      AsyncResult counted =
          new WrappedAsyncResult(request) {
            @Override
            public void onSuccess() {
              batch.setCredit(id, producer.getEndpoint().getCredit());
              super.onSuccess();
            }
          };
      // If the client's thread has ended, the client's own send reports that.
      if (batch.waitsForCredit()
          || !write(List.of(() -> sendIfCredit(producer, message, counted)))) {
        super.send(message, counted);
      }
    }
  }

  private void sendIfCredit(
      AmqpFixedProducer producer, JmsOutboundMessageDispatch message, AsyncResult request) {
    try {

      if (producer.getEndpoint().getCredit() <= 0) {
        throw new ProviderSendTimedOutException("the producer has no credit", message.getMessage());
      }
      producer.send(message, request);
    } catch (ProviderException | RuntimeException e) {
      request.onFailure(ProviderExceptionSupport.createNonFatalOrPassthrough(e));
    }
  }

  private void transfer(AmqpFixedProducer producer, JmsOutboundMessageDispatch message) {
    try {
      producer.send(message, asyncResult);
    } catch (ProviderException e) {
      asyncResult.onFailure(e);
    }
  }

  /**
   * Runs these writes in order on the client's thread, and flushes them together.
   *
   * @return false if the connection has ended
   */
  boolean write(List<Runnable> writes) {
    try {
      ((Executor) SCHEDULER.invoke(this)).execute(() -> writeTogether(writes));
      return true;
    } catch (RejectedExecutionException ignored) {
      // The connection has ended. Its listener has been notified, and the client fails the pending
      // sends.
      return false;
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("Qpid JMS failed in " + SCHEDULER.getName(), e);
    }
  }

  private void writeTogether(List<Runnable> writes) {
    batching = true;
    try {
      writes.forEach(Runnable::run);
    } catch (RuntimeException | Error e) {
      asyncResult.onFailure(ProviderExceptionSupport.createNonFatalOrPassthrough(e));
    } finally {
      batching = false;
    }
    pumpToProtonTransport();
  }

  @Override
  protected boolean pumpToProtonTransport(AsyncResult request, boolean flush) {
    if (batching) {
      return true;
    }
    boolean pumped = super.pumpToProtonTransport(request, flush);
    if (pumped && flush && getTransport().isConnected()) {
      // The client flushes before, but not after, a write that reaches 128 KiB. Without this flush,
      // such a final write would wait for the next write or heartbeat.
      try {
        getTransport().flush();
      } catch (IOException e) {
        onTransportError(e);
      }
    }
    return pumped;
  }

  /**
   * Ends the connection when an asynchronous write fails. The broker then redelivers unacknowledged
   * messages, and a sink resends unconfirmed ones.
   */
  private final class AsyncWriteResult extends NoOpAsyncResult {
    /** Whether a failure was already seen; owned by the client's thread. */
    private boolean failed;

    @Override
    public void onFailure(ProviderException cause) {
      boolean known = failed || cause instanceof ProviderFailedException;
      failed = true;
      if (!known) {
        onTransportError(cause);
      }
    }
  }
}
