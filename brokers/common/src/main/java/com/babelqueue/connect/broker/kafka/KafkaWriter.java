package com.babelqueue.connect.broker.kafka;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.Causes;
import com.babelqueue.connect.broker.client.LogContext;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.RecordBatchTooLargeException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Writes records to retry, dead-letter and work topics, and reports when all in-sync replicas have
 * them.
 *
 * <p>The producer is created for the first write, and closed when its authentication or
 * authorization fails. Left open, it would request its producer id in a tight loop, and log each
 * refusal.
 *
 * <p>Writes to one partition keep their order. One thread calls {@link #write} and {@link #close};
 * results arrive on that thread or the producer's.
 */
public final class KafkaWriter implements AutoCloseable {
  private static final Duration CLOSE_LIMIT = Duration.ofSeconds(2);

  private static final Duration LOGIN_CHECK = Duration.ofSeconds(1);

  private final KafkaSettings settings;
  private final String clientId;

  private final RefusedTopics refusals;
  private final CompactedReturns returns;

  private int producers;

  private final ClientHolder<Connection> connections =
      new ClientHolder<>(this::connect, System::nanoTime);

  /** One producer and its state, which the writing thread and the producer's thread share. */
  private static final class Connection extends ClientHolder.Client {
    private final Producer<byte[], byte[]> producer;
    private final AtomicInteger inFlight = new AtomicInteger();

    /**
     * Whether the producer must be replaced, since it is closed or may be the cause of failures.
     */
    private volatile boolean stale;

    private volatile boolean refused;

    /** Whether the producer was closed for a failed authentication that no write has reported. */
    private volatile boolean loginFailed;

    private final CountDownLatch closing = new CountDownLatch(1);

    Connection(Producer<byte[], byte[]> producer) {
      this.producer = producer;
    }

    /**
     * Whether the producer may have only outdated broker addresses: it received responses earlier,
     * but none in its metrics window (up to a minute). Such a producer finds no topic and never
     * looks for new brokers. One that never got a response does not count, since it still uses the
     * bootstrap addresses.
     */
    boolean mayHaveLostBrokers() {
      return isPositive("response-total") && !isPositive("response-rate");
    }

    /**
     * Counts a finished write. If Kafka has denied this producer access, closes the producer after
     * its last write in flight, so that it never writes concurrently with its replacement.
     */
    void writeEnded() {
      if (inFlight.decrementAndGet() == 0 && refused) {
        stale = true;
        LogContext.thread(() -> close(Duration.ZERO), "babelqueue-close-kafka").start();
      }
    }

    /**
     * Closes the producer if authentication fails on reconnect, as after a credential rotation.
     * Left open, the producer would notify no callback, retry every second, and hold its writes
     * until they expire. Closing fails those writes, and the next write reports the refusal.
     */
    void watchLogins() {
      try {
        while (!closing.await(LOGIN_CHECK.toMillis(), TimeUnit.MILLISECONDS)) {
          if (isPositive("failed-(re)?authentication-total")) {
            close(CLOSE_LIMIT);
            loginFailed = !refused;
            stale = true;
          }
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }

    private boolean isPositive(String names) {
      return producer.metrics().entrySet().stream()
          .filter(metric -> metric.getKey().name().matches(names))
          .anyMatch(metric -> metric.getValue().metricValue() instanceof Double n && n > 0);
    }

    @Override
    boolean isStale() {
      return stale;
    }

    /** Closes the producer in the background, where its writes in flight may still finish. */
    @Override
    void close() {
      LogContext.thread(() -> close(CLOSE_LIMIT), "babelqueue-close-kafka").start();
    }

    void close(Duration limit) {
      closing.countDown();
      try {
        producer.close(limit);
      } catch (org.apache.kafka.common.errors.InterruptException e) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private KafkaWriter(KafkaSettings settings, String clientId) {
    this.settings = settings;
    this.clientId = clientId;
    this.refusals = new RefusedTopics(settings, clientId, System::nanoTime);
    this.returns = new CompactedReturns(this::lookUp, System::nanoTime);
  }

  private TopicFacts lookUp(String topic) throws BrokerException, InterruptedException {
    try (KafkaAdmin kafka = KafkaAdmin.open(settings, clientId + "-compaction")) {
      return kafka.facts(topic);
    }
  }

  /**
   * Creates a writer and checks its settings, without connecting.
   *
   * @param clientId identifies the connector and its task in Kafka's logs and metrics
   * @throws BrokerException naming the setting, when the client refuses its settings
   */
  public static KafkaWriter open(KafkaSettings settings, String clientId) throws BrokerException {
    KafkaClients.check(ProducerConfig.configDef(), settings.producerProperties(clientId));
    return new KafkaWriter(settings, clientId);
  }

  /**
   * Returns a usable producer. If the last producer failed to authenticate, discards it and throws,
   * since a producer never recovers from failed authentication while requesting its producer id.
   */
  private Connection connection() throws BrokerException {
    Connection last = connections.current();
    if (last != null && last.loginFailed) {
      connections.close();
      throw BrokerException.misconfigured(
          KafkaSettings.CLIENT_PREFIX + "*",
          "Authentication failed when the producer connected to Kafka; check the producer's SASL credentials"
              + " and TLS stores",
          null);
    }
    return connections.get();
  }

  private Connection connect() throws BrokerException {
    String id = producers == 0 ? clientId : clientId + "-" + producers;
    Map<String, Object> properties =
        KafkaClients.probed(settings.producerProperties(id), KafkaClients.LIMIT);
    producers++;
    try {
      Connection connection = new Connection(new KafkaProducer<>(properties));
      LogContext.thread(connection::watchLogins, "babelqueue-watch-kafka").start();
      return connection;
    } catch (KafkaException e) {
      throw KafkaClients.rejected(e);
    }
  }

  /**
   * Writes one record without waiting for the result. Connecting may take a few seconds.
   *
   * @param result receives null once all in-sync replicas have the record, or else the failure. It
   *     runs on the producer's thread, or on the caller's if the write fails at once
   * @throws BrokerException when the client does not accept the record; {@code result} is not
   *     called then
   */
  public void write(ProducerRecord<byte[], byte[]> record, Consumer<BrokerException> result)
      throws BrokerException {
    String topic = record.topic();
    String attempted = "writing to topic " + topic;
    BrokerException refusal = refusals.of(topic);
    if (refusal != null) {
      result.accept(refusal);
      return;
    }
    Connection connection = connection();
    ProducerRecord<byte[], byte[]> prepared = returns.prepare(record);
    Thread writing = Thread.currentThread();
    AtomicBoolean completed = new AtomicBoolean();
    connection.inFlight.incrementAndGet();
    try {
      // The future can be ignored, since the callback gets the same result.
      Future<RecordMetadata> ignored =
          connection.producer.send(
              prepared,
              (metadata, failure) -> {

                // Replace the producer after a timeout. A timeout on the writing thread is the
                // exception: it normally means only that the topic was not found.
                if (failure instanceof TimeoutException
                    && (Thread.currentThread() != writing || connection.mayHaveLostBrokers())) {
                  connection.stale = true;
                }
                if (completed.compareAndSet(false, true)) {
                  BrokerException classified =
                      failure == null ? null : classify(connection, topic, failure);
                  connection.writeEnded();
                  result.accept(classified);
                }
              });
    } catch (org.apache.kafka.common.errors.InterruptException e) {
      if (completed.compareAndSet(false, true)) {
        connection.writeEnded();
      }
      Thread.currentThread().interrupt();
      throw BrokerException.outage(attempted + " was interrupted", e);
    } catch (KafkaException | IllegalStateException e) {
      // Record errors go to the callback. A producer that throws is permanently broken, and may
      // still have accepted the record.
      connections.close();
      if (completed.compareAndSet(false, true)) {
        BrokerException classified = classify(connection, topic, e);
        connection.writeEnded();
        throw classified;
      }
    }
  }

  private BrokerException classify(Connection connection, String topic, Exception failure) {
    // If Kafka denied the request for a producer id, that error is nested among the exception's
    // causes.
    Optional<Throwable> refusal =
        Causes.of(failure).stream()
            .filter(
                e -> e instanceof AuthorizationException || e instanceof AuthenticationException)
            .findFirst();
    BrokerException classified =
        KafkaFailures.of("writing to topic " + topic, refusal.orElse(failure));
    if (refusal.isPresent()) {
      connection.refused = true;
      refusals.add(topic, classified);
    }
    return classified;
  }

  /** Whether a write failed because the record is too large for its topic. */
  public static boolean isTooLarge(BrokerException failure) {
    return failure.getCause() instanceof RecordTooLargeException
        || failure.getCause() instanceof RecordBatchTooLargeException;
  }

  /** Closes the writer within 3 s. Writes without a result by then may or may not have arrived. */
  @Override
  public void close() {
    refusals.close();
    Connection connection = connections.current();
    if (connection != null) {
      connection.close(CLOSE_LIMIT);
    }
  }
}
