package com.babelqueue.connect.source.servicebus;

import com.azure.messaging.servicebus.ServiceBusReceiverAsyncClient;
import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.servicebus.EntityPath;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads an entity without sessions on one link, which keeps the order. Closing the link keeps its
 * messages' locks, but a message in transit then comes late. Owned by the engine's thread.
 */
final class QueueSource implements EntitySource, CreditedLink {
  private final EntityPath entity;
  private final Supplier<ServiceBusReceiverAsyncClient> clients;
  private final Inbox inbox;
  private final LinkWindows windows;
  private final EntityPause pause;
  private final LongSupplier ticker;

  /** The open link; null while closed. */
  private @Nullable MessageStream stream;

  private boolean suspended;

  /** The ticker's value when the suspension began; meaningless unless suspended. */
  private long suspendedAt;

  QueueSource(
      EntityPath entity,
      Supplier<ServiceBusReceiverAsyncClient> clients,
      Inbox inbox,
      LinkWindows windows,
      EntityPause pause,
      LongSupplier ticker) {
    this.entity = entity;
    this.clients = clients;
    this.inbox = inbox;
    this.windows = windows;
    this.pause = pause;
    this.ticker = ticker;
  }

  @Override
  public @Nullable MessageStream stream() {
    return stream;
  }

  @Override
  public void advance() throws BrokerException {
    if (stream != null && !stream.isOpen()) {
      pause.begin(
          "receiving from",
          stream.failure().orElseGet(() -> new IllegalStateException("its link was closed")));
      close();
    }
    suspended = false;
    if (!pause.isOver()) {
      return;
    }
    if (stream == null) {
      stream = MessageStream.open(this, entity, clients.get(), inbox, pause.linkTimeout());
    }
    pause.reads(stream.delivered() > 0);
    if (stream.outstanding() == 0) {
      windows.check(this);
    }
  }

  @Override
  public void suspend() {
    if (!suspended) {
      suspended = true;
      suspendedAt = ticker.getAsLong();
    }
    closeWhenQuiet();
  }

  /**
   * Closes the link once nothing is in transit. A message in transit would stay locked, and its
   * lock expiry counts as a delivery.
   */
  @Override
  public void closeWhenQuiet() {
    if (stream == null || stream.outstanding() == 0 || !(suspended || inbox.hasOverflowed())) {
      return;
    }
    long now = ticker.getAsLong();
    if (suspended && now - suspendedAt < MessageStream.QUIET.toNanos()) {
      // Wait briefly first. A JVM pause can cause a suspension, and makes the link look idle while
      // messages are unread in the socket.
      return;
    }
    if ((stream.isQuiet(now) && !inbox.isConnectionBusy(now)) || inbox.isOverflowOverdue(now)) {
      close();
    }
  }

  @Override
  public void drain() {
    if (stream != null && (stream.outstanding() > 0 || inbox.hasOverflowed())) {
      close();
    }
  }

  @Override
  public boolean retire() {
    windows.remove(this);
    return revokeCredit();
  }

  @Override
  public boolean revokeCredit() {
    if (stream != null && stream.isQuiet(ticker.getAsLong())) {
      close();
    }
    return stream == null;
  }

  @Override
  public void close() {
    if (stream != null) {
      stream.close();
      stream = null;
    }
  }
}
