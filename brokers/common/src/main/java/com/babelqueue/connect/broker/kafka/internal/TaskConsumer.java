package com.babelqueue.connect.broker.kafka.internal;

import static org.apache.kafka.common.IsolationLevel.READ_COMMITTED;
import static org.apache.kafka.common.IsolationLevel.READ_UNCOMMITTED;

import com.babelqueue.connect.logging.EscapingLogger;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.Metadata;
import org.apache.kafka.clients.consumer.internals.SubscriptionState;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.sink.SinkTaskContext;

/**
 * The consumer with which Connect reads a sink task's records, which Connect's API hides
 * (CONNECT-31). If a worker's internals differ, a result is empty or false. Call it on the task's
 * thread.
 */
public final class TaskConsumer {
  private static final EscapingLogger LOG = EscapingLogger.of(TaskConsumer.class);

  /** The private fields that lead from a task's context to the consumer's implementation. */
  private static final String CONSUMER = "consumer.delegate";

  private static final String LEVEL = "isolationLevel";

  /** The parts of a consumer that copy its isolation level, with {@code group.protocol=classic}. */
  private static final List<String> CLASSIC_PARTS =
      List.of("fetcher.fetchConfig", "fetcher.fetchCollector.fetchConfig", "offsetFetcher");

  private static final String MANAGERS = "applicationEventHandler.networkThread.requestManagers";

  /** The same with {@code group.protocol=consumer}. */
  private static final List<String> ASYNC_PARTS =
      List.of(
          "fetchCollector.fetchConfig",
          MANAGERS + ".fetchRequestManager.fetchConfig",
          MANAGERS + ".offsetsRequestManager");

  private static final Duration NETWORK_THREAD_WAIT = Duration.ofSeconds(10);
  private static final long NETWORK_THREAD_POLL_MS = 10;

  private final SinkTaskContext context;

  public TaskConsumer(SinkTaskContext context) {
    this.context = context;
  }

  /** Returns the cluster id, after the first record was read. It is empty if Kafka has no id. */
  public Optional<String> clusterId() {
    return attempt(() ->
        Optional.ofNullable(((Metadata) part("metadata")).fetch().clusterResource().clusterId()));
  }

  public Optional<IsolationLevel> isolationLevel() {
    return attempt(() -> Optional.of((IsolationLevel) part(LEVEL)));
  }

  /**
   * Sets the isolation level to {@code read_committed}. Call it before the first poll.
   *
   * @return whether every part of the consumer now has that level
   */
  public boolean readCommitted() {
    return attempt(
            () -> {
              Object consumer = follow(context, CONSUMER);
              boolean async = consumer.getClass().getSimpleName().startsWith("Async");
              if (async) {
                awaitNetworkThread();
              }
              for (String path : async ? ASYNC_PARTS : CLASSIC_PARTS) {
                if (!setLevel(part(path))) {
                  return Optional.of(false);
                }
              }
              // The consumer's own field comes last, since isolationLevel() reports it.
              return Optional.of(setLevel(consumer));
            })
        .orElse(false);
  }

  /** Waits for the request managers. A 3.x consumer's constructor returns before they exist. */
  private void awaitNetworkThread() throws InterruptedException {
    for (long waited = 0;
        waited < NETWORK_THREAD_WAIT.toMillis() && !hasRequestManagers();
        waited += NETWORK_THREAD_POLL_MS) {
      Thread.sleep(NETWORK_THREAD_POLL_MS);
    }
  }

  private boolean hasRequestManagers() {
    return attempt(() -> Optional.of(part(MANAGERS))).isPresent();
  }

  private static boolean setLevel(Object owner) throws ReflectiveOperationException {
    Field level = field(owner, LEVEL);
    level.set(owner, READ_COMMITTED);
    return level.get(owner) == READ_COMMITTED;
  }

  /**
   * Returns the partitions in which a {@code read_committed} consumer has reached an open
   * transaction, each with the offset at which that begins. Sends no request: the offsets are those
   * of the last fetch. Paused partitions are left out, since they are not fetched.
   */
  public Map<TopicPartition, Long> openTransactions() {
    return attempt(() -> Optional.of(openTransactions((SubscriptionState) part("subscriptions"))))
        .orElse(Map.of());
  }

  private static Map<TopicPartition, Long> openTransactions(SubscriptionState state) {
    Map<TopicPartition, Long> open = new HashMap<>();
    // The state's own lock keeps the consumer's network thread from changing the assignment.
    synchronized (state) {
      for (TopicPartition partition : state.assignedPartitions()) {
        Long stable = state.partitionEndOffset(partition, READ_COMMITTED);
        Long end = state.partitionEndOffset(partition, READ_UNCOMMITTED);
        if (stable != null
            && end != null
            && !state.isPaused(partition)
            && state.hasValidPosition(partition)) {
          long position = state.position(partition).offset;
          if (stable <= position && position < end) {
            open.put(partition, stable);
          }
        }
      }
    }
    return open;
  }

  private Object part(String path) throws ReflectiveOperationException {
    return follow(context, CONSUMER + "." + path);
  }

  private static Object follow(Object start, String path) throws ReflectiveOperationException {
    Object owner = start;
    for (String name : path.split("\\.", -1)) {
      owner = field(owner, name).get(owner);
    }
    return owner;
  }

  private static Field field(Object owner, String name) throws NoSuchFieldException {
    for (Class<?> type = owner.getClass(); type != null; type = type.getSuperclass()) {
      for (Field field : type.getDeclaredFields()) {
        if (field.getName().equals(name)) {
          field.setAccessible(true);
          return field;
        }
      }
    }
    throw new NoSuchFieldException(owner.getClass().getName() + "." + name);
  }

  private static <T> Optional<T> attempt(Callable<Optional<T>> access) {
    try {
      return access.call();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (Exception | LinkageError e) {
      LOG.debug("Cannot access the internals of this worker's consumer", e);
    }
    return Optional.empty();
  }
}
