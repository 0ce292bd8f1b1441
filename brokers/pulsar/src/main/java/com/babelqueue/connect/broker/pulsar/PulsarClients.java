package com.babelqueue.connect.broker.pulsar;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.pulsar.internal.ExistingTopicsClient;
import com.babelqueue.connect.broker.pulsar.internal.FailoverLookup;
import com.babelqueue.connect.logging.EscapingLogger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.config.ConfigException;
import org.apache.pulsar.client.api.Authentication;
import org.apache.pulsar.client.api.ClientBuilder;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.PulsarClientException;
import org.jspecify.annotations.Nullable;

/**
 * Opens and closes Pulsar clients, and waits for their responses with a timeout.
 *
 * <p>Used by one thread at a time.
 */
public final class PulsarClients {
  private static final EscapingLogger LOG = EscapingLogger.of(PulsarClients.class);

  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(3);

  private final PulsarSettings settings;
  private final PulsarFailures failures;

  /**
   * Creates the client factory of one connector.
   *
   * @param topicsKey the setting to blame for a missing topic
   * @param subscriptionTypeKey the setting to blame if a subscription is in use; null for a
   *     connector without a subscription
   */
  public PulsarClients(
      PulsarSettings settings, String topicsKey, @Nullable String subscriptionTypeKey) {
    this.settings = settings;
    this.failures = new PulsarFailures(settings, topicsKey, subscriptionTypeKey);
  }

  PulsarSettings settings() {
    return settings;
  }

  public PulsarFailures failures() {
    return failures;
  }

  /**
   * Builds a client. It connects with its first call and reconnects by itself.
   *
   * @throws BrokerException for an outage, or naming a setting that the client refuses or that
   *     makes TLS fail
   */
  public PulsarClient open() throws BrokerException {
    return open(ClientBuilder::build);
  }

  /**
   * Builds a client that must not create topics: see {@link ExistingTopicsClient}.
   *
   * @throws BrokerException as {@link #open()}
   */
  public PulsarClient openForExistingTopics() throws BrokerException {
    return open(ExistingTopicsClient::of);
  }

  /**
   * Builds a client with the given factory, which may create a subclass of the client.
   *
   * @throws BrokerException as {@link #open()}
   */
  public PulsarClient open(Building building) throws BrokerException {
    List<String> hosts = settings.tryAddresses();
    settings.tryTls();
    try {
      Authentication authentication = settings.authentication();
      PulsarClient client = building.build(settings.builder(authentication));
      FailoverLookup.install(client, hosts);
      if (authentication != null && settings.usesOAuth2()) {
        fetchToken(client, authentication);
      }
      return client;
    } catch (ConfigException e) {
      throw BrokerException.misconfigured(
          PulsarSettings.AUTH_PLUGIN.key(), String.valueOf(e.getMessage()), e);
    } catch (PulsarClientException | RuntimeException e) {
      throw failures.judge("cannot create a client for Pulsar", e);
    }
  }

  /**
   * Fetches the OAuth 2 token in advance. The client would fetch it while connecting, and report
   * any failure as a closed connection.
   */
  private static void fetchToken(PulsarClient client, Authentication authentication)
      throws PulsarClientException {
    try {
      // The host is empty because all brokers use the same token, which the plugin caches.
      authentication.getAuthData("");
    } catch (PulsarClientException | RuntimeException e) {
      close(client);
      throw e;
    }
  }

  /**
   * Looks up the partitions of all topics in parallel, without creating any topic.
   *
   * @param limit the timeout for each response
   * @return each topic's partition names, or its own name if it is not partitioned
   * @throws BrokerException naming the topics' setting if a topic is missing
   */
  public List<List<String>> partitions(PulsarClient client, List<String> topics, Duration limit)
      throws BrokerException {
    List<CompletableFuture<List<String>>> lookups =
        topics.stream().map(topic -> client.getPartitionsForTopic(topic, false)).toList();
    List<List<String>> partitions = new ArrayList<>();
    for (int i = 0; i < topics.size(); i++) {
      partitions.add(await(lookups.get(i), limit, "looking up topic " + topics.get(i)));
    }
    return partitions;
  }

  /**
   * Checks the connection by looking up a dummy topic in the pattern's namespace, without listing
   * topics.
   *
   * @throws BrokerException if the cluster is unreachable or authentication fails
   */
  public void reach(PulsarClient client, String pattern, Duration limit) throws BrokerException {
    String namespace = pattern.substring(0, pattern.lastIndexOf('/') + 1);
    try {
      partitions(client, List.of(namespace + "babelqueue-connection-check"), limit);
    } catch (BrokerException e) {
      // A missing topic or a missing permission still proves that the cluster responds.
      if (!failures.isTopicsKey(e.setting())
          && !(e.getCause() instanceof PulsarClientException.AuthorizationException)) {
        throw e;
      }
    }
  }

  /**
   * Waits for a response.
   *
   * @param doing the operation, for the error message
   * @throws BrokerException as classified by {@link PulsarFailures}; an outage on a timeout or
   *     interrupt
   */
  public <T> T await(Future<T> response, Duration limit, String doing) throws BrokerException {
    try {
      return response.get(limit.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      throw failures.judge(doing, e.getCause());
    } catch (TimeoutException e) {
      throw BrokerException.outage(doing + ": Pulsar did not respond in time", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw BrokerException.outage(doing + ": interrupted", e);
    }
  }

  /** Begins to close a client and does not wait for its threads to end; never throws. */
  public static void abandon(PulsarClient client) {
    CompletableFuture<Void> closing = client.closeAsync();
    if (closing.isCompletedExceptionally()) {
      LOG.debug("A Pulsar client did not close cleanly");
    }
  }

  /** Closes a client with its producers and consumers, within a timeout. Never throws. */
  public static void close(PulsarClient client) {
    CompletableFuture<Void> closed = client.closeAsync();
    try {
      closed.get(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
      return;
    } catch (ExecutionException e) {
      LOG.debug("A Pulsar client did not close cleanly", e);
    } catch (TimeoutException e) {
      LOG.debug("A Pulsar client did not close in time; shutting it down");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    try {
      client.shutdown();
    } catch (PulsarClientException | RuntimeException e) {
      LOG.debug("A Pulsar client could not be shut down", e);
    }
  }

  /** Creates a client from a configured builder. */
  @FunctionalInterface
  public interface Building {
    PulsarClient build(ClientBuilder builder) throws PulsarClientException;
  }
}
