package com.babelqueue.connect.sink.servicebus;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.LogContext;
import com.babelqueue.connect.broker.servicebus.EntityPath;
import com.babelqueue.connect.broker.servicebus.ServiceBusClients;
import com.babelqueue.connect.broker.servicebus.ServiceBusFailures;
import com.babelqueue.connect.broker.servicebus.ServiceBusFailures.Undelivered;
import com.babelqueue.connect.sink.GroupedSends;
import com.babelqueue.connect.sink.Send;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * One connection's worth of sending, from an open to its failure or close: keeps several batches in
 * flight, each of another group, and turns the responses into outcomes.
 *
 * <p>A thread of its own owns everything that is not said to be shared. The first failure that lies
 * in no message ends the work: nothing more is sent, so that nothing overtakes, and what has no
 * outcome is the engine's to repeat.
 */
final class SendSession implements AutoCloseable {
  /** More are kept only while they have something to send. */
  private static final int MOST_ENTITIES = 100;

  private final ServiceBusSinkConfig config;
  private final ServiceBusClients clients;
  private final ServiceBusFailures failures;
  private final Consumer<BrokerException> lost;
  private final ExecutorService thread;

  /** By name, the one used last at the end. */
  private final Map<String, EntityLink> entities = new LinkedHashMap<>(16, 0.75f, true);

  /** Shared: the task's thread adds to it. */
  private final GroupedSends<Outgoing> sends = new GroupedSends<>();

  private int batchesInFlight;

  /** What has ended the work; null while it goes on. Written by this session's thread. */
  private volatile @Nullable BrokerException failure;

  /**
   * @param lost takes the failure that ends the work; called on this session's thread
   */
  SendSession(
      ServiceBusSinkConfig config, ServiceBusClients clients, Consumer<BrokerException> lost) {
    this.config = config;
    this.clients = clients;
    this.failures = config.failures();
    this.lost = lost;
    String name = "babelqueue-servicebus-" + config.connectorName() + "-" + config.taskId();
    this.thread = Executors.newSingleThreadExecutor(work -> LogContext.thread(work, name));
  }

  /**
   * Connects to an entity and looks whether it can be sent to. To be called before anything else,
   * by the thread that opens.
   *
   * @throws BrokerException naming the setting at fault, or an outage
   */
  void check(EntityPath entity) throws BrokerException, InterruptedException {
    EntityLink link = newLink(entity.name());
    run(() -> entities.put(entity.name(), link));
    CompletableFuture<?> look = link.client.createMessageBatch().toFuture();
    try {
      look.get(config.settings().operationTimeout().toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      throw failures.of("looking up " + entity, e.getCause());
    } catch (TimeoutException e) {
      throw BrokerException.outage(
          "looking up " + entity + " failed: Service Bus did not answer in time", e);
    } finally {
      look.cancel(true);
    }
  }

  /**
   * Takes messages of one call of the engine; does not wait. For the task's thread.
   *
   * @throws BrokerException the failure that has ended the work
   */
  void add(List<Outgoing> messages) throws BrokerException {
    if (failure != null) {
      throw failure;
    }
    sends.add(messages);
    run(this::startBatches);
  }

  /** Returns the messages that are in no batch yet. For any thread. */
  void returnUnsent() {
    run(sends::returnUnsent);
  }

  /** Does something on this session's thread, unless it is closed. For any thread. */
  void run(Runnable work) {
    try {
      thread.execute(() -> runOrEnd(work));
    } catch (RejectedExecutionException e) {
      // Closed: what the SDK still says is of no interest to anybody.
      return;
    }
  }

  /** What nobody expects must not leave messages without an outcome until their time is up. */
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
    if (entities.size() >= MOST_ENTITIES) {
      entities.values().stream()
          .filter(link -> sends.isIdle(link.name))
          .findFirst()
          .ifPresent(
              idle -> {
                entities.remove(idle.name);
                idle.client.close();
              });
    }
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
    while (failure == null && batchesInFlight < ServiceBusSinkConfig.SEND_CONCURRENCY.of(config)) {
      GroupedSends<Outgoing>.Group group = sends.claim();
      if (group == null) {
        return;
      }
      batchesInFlight++;
      new BatchSend(
              this, entity(group.destination()), group, ServiceBusSinkConfig.BATCH_BYTES.of(config))
          .start();
    }
  }

  /** Ends a batch whose messages have an outcome or were put back. */
  void done(BatchSend batch) {
    batch.group.release();
    batchesInFlight--;
    startBatches();
  }

  /** There is no link to the entity, so the batch is empty. */
  void linkFailed(BatchSend batch, Throwable cause) {
    switch (ServiceBusFailures.undelivered(cause)) {
      case NO_ENTITY, FORBIDDEN, DISABLED, BUSY, FULL -> failed(batch, cause);
      case NOT_ALLOWED ->
          ofEntity(
              batch,
              cause,
              send -> send.unroutable("not_allowed", batch.entity.name + " accepts no sender"));
      default -> end(failures.of("connecting to " + batch.entity.name, cause));
    }
  }

  /** Service Bus took none of the batch's messages, or nobody knows. */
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
      case LOST -> end(failures.of("sending to " + batch.entity.name, cause));
    }
  }

  /**
   * One condition stands for a missing session id, for a batch that mixes partitions, and for a
   * message without an id where ids select partitions. What gets through then tells which it was.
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
        .subscribe(
            has ->
                run(
                    has
                        ? () -> end(missingSession.get())
                        : () -> reject(batch, "not_allowed", cause)));
  }

  /** A batch is refused as a whole for what one message holds: its neighbours must not suffer. */
  private void reject(BatchSend batch, String reason, Throwable cause) {
    if (batch.messages.size() > 1) {
      batch.split(false);
    } else {
      Outgoing refused = batch.messages.get(0);
      boolean mayLackSession =
          reason.equals("not_allowed") && refused.message().getSessionId() == null;
      refused
          .send()
          .rejected(
              reason,
              batch.entity.name
                  + " refused the message"
                  + (mayLackSession
                      ? ", sent without a session id (" + ServiceBusSinkConfig.SESSION_ID + "): "
                      : ": ")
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

  /** The entity takes nothing for now, so its other groups need not try. */
  private void returnAll(BatchSend batch, Consumer<Send> report, String reasonOfWaiting) {
    sends.failDestination(batch.entity.name, batch.messages, report, reasonOfWaiting);
    done(batch);
  }

  private void missing(BatchSend batch, Throwable cause) {
    ofEntity(
        batch,
        cause,
        send ->
            send.rejected(
                "destination",
                ServiceBusSinkConfig.ENTITY
                    + " names a queue or topic for this record that does not exist"));
  }

  private void forbidden(BatchSend batch, Throwable cause) {
    String detail = "no permission to send to " + batch.entity.name;
    ofEntity(batch, cause, send -> send.unroutable("forbidden", detail));
  }

  /** A fault of the settings where they name the entity, and of each record that names it. */
  private void ofEntity(BatchSend batch, Throwable cause, Consumer<Send> report) {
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

  /** Abandons what is in flight; it may or may not arrive. For the thread that opened. */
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
