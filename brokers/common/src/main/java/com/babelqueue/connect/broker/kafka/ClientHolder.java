package com.babelqueue.connect.broker.kafka;

import com.babelqueue.connect.broker.BrokerException;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Holds one of Kafka's clients, and replaces it after a timeout or a refused login. The new one
 * starts from the bootstrap addresses and the current credentials, so it finds brokers that have
 * moved. Kafka's own rebootstrap skips the {@link BootstrapCheck}, floods the log, and is missing
 * in 3.7. For one thread.
 */
final class ClientHolder<C extends ClientHolder.Client> implements AutoCloseable {
  /**
   * How long a refused client is trusted, since its login module may hold credentials that we do
   * not see. Shorter than the default of {@code fatal.after.ms}.
   */
  static final Duration RENEWAL = Duration.ofMinutes(4);

  /** A class, so that these methods stay out of the API of public clients. */
  abstract static class Client {
    /** Whether it must be replaced for a reason that no request has reported. */
    boolean isStale() {
      return false;
    }

    /** Whether it logs less while its login is refused than a new client does at its start. */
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

  /** Whether a quiet client is kept after a failure, and so due for {@link #RENEWAL}. */
  private boolean failing;

  /** Why no client could be made. It is repeated until {@link #retryAt}. */
  private @Nullable BrokerException unreachable;

  private long retryAt;

  /**
   * @param ticker nanoseconds that only grow
   */
  ClientHolder(Factory<C> factory, LongSupplier ticker) {
    this.factory = factory;
    this.ticker = ticker;
  }

  /** Makes a client unless there is a usable one, which may take a few seconds. */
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
        // A silent Kafka holds up one request, and not each request of a batch.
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

  /** The client, usable or not, without making one. */
  @Nullable C current() {
    return client;
  }

  <T> T run(Request<C, T> request) throws BrokerException, InterruptedException {
    C asked = get();
    try {
      T result = request.at(asked);
      authenticated = true;
      failing = false;
      return result;
    } catch (BrokerException e) {
      throw failed(e);
    }
  }

  /** Closes the client if a new one may do better, and returns the failure. */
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
      // A client that has had metadata may not try another login until that expires.
      close();
    }
    return failure;
  }

  /** The next request makes a new client. */
  @Override
  public void close() {
    if (client != null) {
      client.close();
      client = null;
    }
  }
}
