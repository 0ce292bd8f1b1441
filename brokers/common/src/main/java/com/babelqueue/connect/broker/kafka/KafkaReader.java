package com.babelqueue.connect.broker.kafka;

import com.babelqueue.connect.broker.BrokerException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * Reads Kafka outside of Connect's consumer: metadata with an admin client, and committed records
 * with consumers that belong to no group. For one thread.
 */
public final class KafkaReader implements AutoCloseable {
  private static final int MAX_POLL_RECORDS = 1_000;

  /** The default of 50 MiB does not fit a small heap. A larger record is still fetched. */
  private static final int MAX_FETCH_BYTES = 4 * 1024 * 1024;

  /** The fetch behind the end of one partition holds up the first of the next. */
  private static final int MAX_FETCH_WAIT_MS = 25;

  private final Duration timeout;
  private final ClientHolder<Connection> clients;

  private static final class Connection extends ClientHolder.Client {
    private final Map<String, Object> properties;
    private final Admin admin;

    Connection(Map<String, Object> properties) throws BrokerException {
      this.properties = properties;
      admin = KafkaClients.admin(properties);
    }

    @Override
    void close() {
      admin.close(Duration.ZERO);
    }
  }

  /** Kafka's clients register their id over JMX, so each needs its own. */
  private int consumers;

  private KafkaReader(KafkaSettings settings, String clientId, Duration timeout) {
    this.timeout = timeout;
    clients =
        new ClientHolder<>(
            () -> new Connection(KafkaClients.probed(settings.adminProperties(clientId), timeout)),
            System::nanoTime);
  }

  /**
   * Makes the admin client, which connects by itself.
   *
   * @param timeout how long Kafka may take to respond
   * @throws BrokerException when Kafka is not there, or the client rejects its settings
   */
  public static KafkaReader open(KafkaSettings settings, String clientId, Duration timeout)
      throws BrokerException {
    KafkaReader reader = new KafkaReader(settings, clientId, timeout);
    reader.clients.get();
    return reader;
  }

  /** How long Kafka may take to respond. */
  public Duration timeout() {
    return timeout;
  }

  /**
   * Makes one request of the admin client and waits for its response.
   *
   * @param attempted the subject of an error message, such as {@code "describing topic orders"}
   * @throws BrokerException with the client's exception as its cause
   */
  public <T> T ask(String attempted, Function<Admin, KafkaFuture<T>> request)
      throws BrokerException, InterruptedException {
    return clients.run(
        client -> KafkaFailures.await(attempted, request.apply(client.admin), timeout));
  }

  /**
   * Makes a consumer, which the caller assigns and closes. It creates no topic.
   *
   * @throws BrokerException when the client rejects its settings
   */
  public Consumer<byte[], byte[]> consumer() throws BrokerException {
    Map<String, Object> own = new HashMap<>(clients.get().properties);
    own.remove(ConsumerConfig.GROUP_ID_CONFIG);
    own.put(
        ConsumerConfig.CLIENT_ID_CONFIG,
        own.get(ConsumerConfig.CLIENT_ID_CONFIG) + "-" + consumers++);
    own.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, false);
    own.put(ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG, false);
    own.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "earliest");
    own.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_committed");
    own.put(ConsumerConfig.MAX_POLL_RECORDS_CONFIG, MAX_POLL_RECORDS);
    own.putIfAbsent(ConsumerConfig.FETCH_MAX_BYTES_CONFIG, MAX_FETCH_BYTES);
    own.put(ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG, MAX_FETCH_WAIT_MS);
    try {
      return new KafkaConsumer<>(own, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    } catch (KafkaException e) {
      throw KafkaClients.rejected(e);
    }
  }

  /** Classifies what a client threw as an outage or a misconfiguration. */
  public BrokerException failed(String attempted, Throwable failure) {
    return clients.failed(KafkaFailures.of(attempted, failure));
  }

  /** The outage of a request without a response. */
  public BrokerException timedOut(String attempted) {
    return clients.failed(KafkaFailures.timedOut(attempted, timeout));
  }

  /** Closes a consumer without waiting for its last fetch. */
  @SuppressWarnings("deprecation") // Its replacement came with Kafka 4.1.
  public static void close(Consumer<?, ?> consumer) {
    consumer.close(Duration.ZERO);
  }

  @Override
  public void close() {
    clients.close();
  }
}
