package com.babelqueue.connect.broker.kafka;

import com.babelqueue.connect.broker.BrokerException;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Holds one of Kafka's clients, and replaces it after a timeout or failed authentication. The new
 * client starts from the bootstrap addresses and the current credentials, so it finds brokers that
 * have moved. Kafka's own rebootstrap is not used, since it skips the {@link BootstrapCheck},
 * floods the log, and is missing in 3.7. Not thread-safe.
 */
final class ClientHolder<C extends ClientHolder.Client> implements AutoCloseable {
  /**
   * The age at which a failing client is replaced, since its JAAS login module may have credentials
   * whose rotation this class cannot detect. Shorter than the default of {@code fatal.after.ms}.
   */
  static final Duration RENEWAL = Duration.ofMinutes(4);

  /** A wrapper for a Kafka client. */
  abstract static class Client {
    /**
     * Whether the client must be replaced before the next request, as after a credential rotation.
     */
    boolean isStale() {
      return false;
    }

    /**
     * Whether to keep this client after an authentication failure, because replacing it would write
     * more log lines.
     */
    boolean isQuietWhenRefused() {
      return false;
    }

    abstract void close();
  }

  @FunctionalInterface
  interface Factory<C> {
    C open() throws BrokerException;
  }

  @FunctionalInterface
  interface Request<C, T> {
    T at(C client) throws BrokerException, InterruptedException;
  }

  private final Factory<C> factory;
  private final LongSupplier ticker;

  private @Nullable C client;
  private long openedAt;
  private boolean authenticated;

  /**
   * Whether the client has failed but was kept, because replacing it would write more log lines.
   * The client is still replaced at the age of {@link #RENEWAL}.
   */
  private boolean failing;

  /** The last failure to create a client, which is rethrown until {@link #retryAt}. */
  private @Nullable BrokerException unreachable;

  private long retryAt;

  /** Creates an empty holder. The ticker gives monotonic nanoseconds. */
  ClientHolder(Factory<C> factory, LongSupplier ticker) {
    this.factory = factory;
    this.ticker = ticker;
  }

  /** Returns the client, creating one if none is usable. That may take a few seconds. */
  C get() throws BrokerException {
    long start = ticker.getAsLong();
    if (client != null
        && (client.isStale() || (failing && start - openedAt >= RENEWAL.toNanos()))) {
      close();
    }
    if (client == null) {
      if (unreachable != null && start - retryAt < 0) {
        throw unreachable;
      }
      try {
        client = factory.open();
      } catch (BrokerException e) {
        // Cache the failure for as long as the attempt took, so that an unresponsive Kafka delays
        // only one request of a batch.
        long now = ticker.getAsLong();
        retryAt = now + (now - start);
        unreachable = e;
        throw e;
      }
      openedAt = start;
      authenticated = false;
      failing = false;
    }
    return client;
  }

  /** The current client, usable or not; null if there is none. */
  @Nullable C current() {
    return client;
  }

  <T> T run(Request<C, T> request) throws BrokerException, InterruptedException {
    C active = get();
    try {
      T result = request.at(active);
      authenticated = true;
      failing = false;
      return result;
    } catch (BrokerException e) {
      throw failed(e);
    }
  }

  /** Closes the client if a new client may fix the failure, and returns the failure. */
  BrokerException failed(BrokerException failure) {
    boolean quiet = client != null && client.isQuietWhenRefused();
    failing = quiet;
    Throwable cause = failure.getCause();
    if (cause instanceof TimeoutException
        || cause instanceof java.util.concurrent.TimeoutException) {
      close();
    } else if (!(cause instanceof AuthenticationException)) {
      authenticated = true;
    } else if (authenticated || !quiet) {
      // A client with cached metadata might not retry authentication until the metadata expires.
      close();
    }
    return failure;
  }

  /** Closes the client; the next request creates a new one. */
  @Override
  public void close() {
    if (client != null) {
      client.close();
      client = null;
    }
  }
}
