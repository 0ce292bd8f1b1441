package com.babelqueue.connect.source.servicebus;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.servicebus.EntityPath;
import com.babelqueue.connect.broker.servicebus.ServiceBusClients;
import com.babelqueue.connect.source.UsualSize;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * An entity without sessions: one link, which keeps its order. Locks of messages outlive the link,
 * so it may be closed at any time. Owned by the engine's thread.
 */
final class QueueSource implements EntitySource {
  private final EntityPath entity;
  private final ServiceBusSourceConfig config;
  private final ServiceBusClients clients;
  private final MessageBuffer messages;
  private final LongSupplier ticker;
  private final EntityPause pause;
  private final UsualSize size = new UsualSize();

  /** Null while closed. */
  private @Nullable MessageStream stream;

  QueueSource(
      EntityPath entity,
      ServiceBusSourceConfig config,
      ServiceBusClients clients,
      MessageBuffer messages,
      LongSupplier ticker) {
    this.entity = entity;
    this.config = config;
    this.clients = clients;
    this.messages = messages;
    this.ticker = ticker;
    this.pause = new EntityPause(entity, config.failures(), ticker);
  }

  @Override
  public EntityPath entity() {
    return entity;
  }

  @Override
  public UsualSize size() {
    return size;
  }

  @Override
  public List<MessageStream> advance() throws BrokerException {
    if (stream != null && !stream.isOpen()) {
      pause.begin(
          "receiving from",
          stream.failure().orElseGet(() -> new IllegalStateException("its link was closed")));
      close();
    }
    // What comes to a link that is gone stays locked, so that is waited for.
    if (stream != null
        && stream.hasOverflowed()
        && (stream.outstanding() == 0
            || !stream.hasBrought(ticker.getAsLong() - MessageStream.QUIET.toNanos()))) {
      close();
    }
    if (!pause.isOver()) {
      return List.of();
    }
    if (stream == null) {
      stream =
          MessageStream.open(
              this, clients.receiver(entity, ServiceBusSourceConfig.PREFETCH.of(config)), messages);
    }
    pause.reads();
    return stream.isReady() ? List.of(stream) : List.of();
  }

  @Override
  public void suspend() {
    if (stream != null && (stream.outstanding() > 0 || stream.hasOverflowed())) {
      close();
    }
  }

  @Override
  public void takeBack(MessageStream idle) {
    close();
  }

  @Override
  public void close() {
    if (stream != null) {
      stream.close();
      stream = null;
    }
  }
}
