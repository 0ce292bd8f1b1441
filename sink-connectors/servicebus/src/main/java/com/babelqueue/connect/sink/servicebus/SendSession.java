package com.babelqueue.connect.sink.servicebus;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.client.LogContext;
import com.babelqueue.connect.broker.servicebus.EntityPath;
import com.babelqueue.connect.broker.servicebus.ServiceBusClients;
import com.babelqueue.connect.broker.servicebus.ServiceBusFailures;
import com.babelqueue.connect.broker.servicebus.ServiceBusFailures.Undelivered;
import com.babelqueue.connect.broker.settings.TaskSettings;
import com.babelqueue.connect.sink.CallShares;
import com.babelqueue.connect.sink.GroupedSends;
import com.babelqueue.connect.sink.OpenDestinations;
import com.babelqueue.connect.sink.Send;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Sends over one connection, until it fails or closes. It keeps several batches in flight, each
 * from a different group, and turns the responses into outcomes.
 *
 * <p>The session's thread owns all state that is not marked as shared. The first failure that
 * concerns neither a message nor one of several entities ends the session: nothing more is sent, to
 * keep the order, and the engine resends the unconfirmed messages.
 */
final class SendSession implements AutoCloseable {

  private final ServiceBusSinkConfig config;
  private final ServiceBusClients clients;
  private final ServiceBusFailures failures;
  private final Consumer<BrokerException> lost;
  private final ExecutorService thread;

  /** The links by entity name. */
  private final Map<String, EntityLink> entities = new HashMap<>();

  /** The waiting messages. Shared, since the task thread adds to them. */
  private final GroupedSends<Outgoing> sends = new GroupedSends<>();

  private final CallShares shares;

  /** The failure that ended the session, or null. Written by the session's thread. */
  private volatile @Nullable BrokerException failure;

  /**
   * @param lost receives the failure that ends the session, on the session's thread
   */
  SendSession(
      ServiceBusSinkConfig config, ServiceBusClients clients, Consumer<BrokerException> lost) {
    this.config = config;
    this.clients = clients;
    this.failures = config.failures();
    this.lost = lost;
    this.shares =
        new CallShares(
            ServiceBusSinkConfig.SEND_CONCURRENCY.of(config), config.destination().isFixed());
    String name = "babelqueue-servicebus-" + TaskSettings.name(config);
    this.thread = Executors.newSingleThreadExecutor(work -> LogContext.thread(work, name));
  }

  /**
   * Connects to an entity and checks that it can be sent to. The opening thread calls this before
   * anything else.
   *
   * @throws BrokerException naming the setting at fault, or an outage
   */
  void check(EntityPath entity) throws BrokerException, InterruptedException {
    EntityLink link = newLink(entity.name());
    run(() -> entities.put(entity.name(), link));
    CompletableFuture<?> probe = link.client.createMessageBatch().toFuture();
    try {
      failures.awaitLookup(entity, probe, config.settings().operationTimeout());
    } finally {
      probe.cancel(true);
    }
  }

  /**
   * Queues the messages of one engine call, without waiting. Called by the task thread.
   *
   * @throws BrokerException the failure that has ended the session
   */
  void add(List<Outgoing> messages) throws BrokerException {
    if (failure != null) {
      throw failure;
    }
    sends.add(messages);
    run(this::startBatches);
  }

  /**
   * Gives the messages that are not yet in a batch back to the engine. Callable from any thread.
   */
  void returnUnsent() {
    run(sends::returnUnsent);
  }

  /**
   * Runs an action on the session's thread, unless the session is closed. Callable from any thread.
   */
  void run(Runnable work) {
    try {
      thread.execute(() -> runOrEnd(work));
    } catch (RejectedExecutionException e) {
      // The session is closed, so the SDK's late results are ignored.
      return;
    }
  }

  /**
   * Runs an action. An unexpected exception ends the session, so that messages do not wait for a
   * timeout.
   */
  private void runOrEnd(Runnable work) {
    try {
      work.run();
    } catch (RuntimeException e) {
      end(BrokerException.outage("sending to Service Bus failed unexpectedly", e));
    }
  }

  private EntityLink entity(String name) {
    EntityLink known = entities.get(name);
    if (known != null) {
      return known;
    }
    OpenDestinations.evict(entities, OpenDestinations.LIMIT - 1, link -> sends.isIdle(link.name))
        .forEach(idle -> idle.client.close());
    EntityLink made = newLink(name);
    entities.put(name, made);
    return made;
  }

  private EntityLink newLink(String name) {
    return new EntityLink(
        name,
        clients.sender(name),
        clients
            .hasSessions(new EntityPath(name, null, false))
            .timeout(config.settings().operationTimeout(), Mono.empty()));
  }

  private void startBatches() {
    while (failure == null && shares.hasFreeCall()) {
      GroupedSends<Outgoing>.Group group = sends.claim(shares::available);
      if (group == null) {
        return;
      }
      shares.begin(group.destination());
      new BatchSend(
              this, entity(group.destination()), group, ServiceBusSinkConfig.BATCH_BYTES.of(config))
          .start();
    }
  }

  /** Ends a batch whose messages have an outcome or were put back. */
  void done(BatchSend batch) {
    batch.group.release();
    shares.end(batch.group.destination());
    startBatches();
  }

  /** Handles a failure to open the entity's link, when the batch is still empty. */
  void linkFailed(BatchSend batch, Throwable cause) {
    switch (ServiceBusFailures.undelivered(cause)) {
      case NO_ENTITY, FORBIDDEN, DISABLED, BUSY, FULL, UNAVAILABLE -> failed(batch, cause);
      case NOT_ALLOWED ->
          entityFailed(
              batch,
              cause,
              send ->
                  send.unroutable("not_allowed", batch.entity.name + " does not allow sending"));
      default -> end(failures.of("connecting to " + batch.entity.name, cause));
    }
  }

  /** Handles a batch that Service Bus refused, or whose outcome is unknown. */
  void failed(BatchSend batch, Throwable cause) {
    Undelivered undelivered = ServiceBusFailures.undelivered(cause);
    switch (undelivered) {
      case NO_ENTITY -> missing(batch, cause);
      case FORBIDDEN -> forbidden(batch, cause);
      case DISABLED -> refuse(batch, "entity_disabled");
      case FULL -> refuse(batch, "queue_full");
      case BUSY -> returnAll(batch, send -> send.retry("throttled"), "throttled");
      case TOO_LARGE -> reject(batch, "too_large", cause);
      case NOT_ALLOWED -> notAllowed(batch, cause);
      case INVALID -> reject(batch, "invalid_message", cause);
      case UNAVAILABLE -> unavailable(batch, cause);
      case LOST -> end(failures.of("sending to " + batch.entity.name, cause));
    }
  }

  /**
   * Handles the not-allowed error. It can mean a missing session id, a batch that mixes partitions,
   * or a message without an id on an entity that partitions by id. Resending the messages one by
   * one reveals the cause.
   */
  private void notAllowed(BatchSend batch, Throwable cause) {
    Outgoing first = batch.messages.get(0);
    boolean lacksId = first.hasNoKey() && first.message().getMessageId() == null;
    if (batch.messages.size() > 1 || lacksId) {
      if (batch.messages.size() == 1) {
        first.message().setMessageId(first.send().message().deduplicationId());
      }
      batch.split(first.hasNoKey());
      done(batch);
      return;
    }
    Optional<BrokerException> missingSession = config.missingSession();
    if (missingSession.isEmpty()) {
      reject(batch, "not_allowed", cause);
      return;
    }
    batch
        .entity
        .hasSessions
        .defaultIfEmpty(ServiceBusFailures.namesMissingSession(cause))
        .subscribe(has ->
            run(has ? () -> end(missingSession.get()) : () -> reject(batch, "not_allowed", cause)));
  }

  /**
   * Rejects a single message, or splits a batch, since one message can make Service Bus refuse the
   * whole batch.
   */
  private void reject(BatchSend batch, String reason, Throwable cause) {
    if (batch.messages.size() > 1) {
      batch.split(false);
    } else {
      Outgoing refused = batch.messages.get(0);
      boolean mayLackSession =
          reason.equals("not_allowed") && refused.message().getSessionId() == null;
      String remedy =
          config.sessionId() == null
              ? "for sessions, set " + ServiceBusSinkConfig.SESSION_ID + "=${key}"
              : ServiceBusSinkConfig.SESSION_ID + " has no value for the record";
      refused
          .send()
          .rejected(
              reason,
              batch.entity.name
                  + " refused the message"
                  + (mayLackSession ? ", sent without a session id (" + remedy + "): " : ": ")
                  + ServiceBusFailures.reason(cause));
    }
    done(batch);
  }

  private void refuse(BatchSend batch, String reason) {
    String detail = batch.entity.name + " is full or disabled";
    returnAll(
        batch,
        send -> send.refused(reason, detail),
        batch.messages.isEmpty() ? reason : GroupedSends.FOLLOWS);
  }

  /**
   * Returns all of an entity's messages to the engine, since the entity currently accepts nothing
   * from any group.
   */
  private void returnAll(BatchSend batch, Consumer<Send> report, String reasonOfWaiting) {
    sends.failDestination(batch.entity.name, batch.messages, report, reasonOfWaiting);
    done(batch);
  }

  /** Handles a server error. It ends the session if the entity is fixed. */
  private void unavailable(BatchSend batch, Throwable cause) {
    BrokerException outage = failures.of("sending to " + batch.entity.name, cause);
    if (config.destination().isFixed()) {
      end(outage);
      return;
    }
    sends.unavailable(batch.entity.name, batch.messages, outage);
    done(batch);
  }

  private void missing(BatchSend batch, Throwable cause) {
    entityFailed(
        batch,
        cause,
        send ->
            send.rejected(
                "destination",
                ServiceBusSinkConfig.ENTITY
                    + " routes this record to a queue or topic that does not exist"));
  }

  private void forbidden(BatchSend batch, Throwable cause) {
    String detail = "no permission to send to " + batch.entity.name;
    entityFailed(batch, cause, send -> send.unroutable("forbidden", detail));
  }

  /**
   * Handles a failure of the entity. It ends the session if the entity is fixed, and otherwise
   * fails each record that names it.
   */
  private void entityFailed(BatchSend batch, Throwable cause, Consumer<Send> report) {
    if (config.fixedEntity().isPresent()) {
      end(failures.of("sending to " + batch.entity.name, cause));
      return;
    }
    List<Outgoing> waiting = sends.drain(batch.entity.name);
    batch.messages.forEach(outgoing -> report.accept(outgoing.send()));
    waiting.forEach(outgoing -> report.accept(outgoing.send()));
    done(batch);
  }

  private void end(BrokerException cause) {
    if (failure == null) {
      failure = cause;
      lost.accept(cause);
    }
  }

  /**
   * Closes the session. Messages in flight may or may not arrive. Called by the thread that closes
   * the sender.
   */
  @Override
  public void close() {
    thread.shutdown();
    try {
      thread.awaitTermination(1, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    thread.shutdownNow();
    entities.values().forEach(entity -> entity.client.close());
  }
}
