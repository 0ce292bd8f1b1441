package com.babelqueue.connect.sink.pulsar;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.pulsar.EncodedSchema;
import com.babelqueue.connect.broker.pulsar.SendRefusal;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.sink.OutboundMessage;
import com.babelqueue.connect.sink.ParkedSends;
import com.babelqueue.connect.sink.Send;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.SchemaSerializationException;
import org.jspecify.annotations.Nullable;

/**
 * Sends to one topic and reports each message's outcome.
 *
 * <p>A refusal by the cluster or the client fails a whole batch. A refused message that may have
 * shared a batch is therefore retried, and batching is turned off for the topic, so that only the
 * faulty message is rejected.
 *
 * <p>Owned by the task thread; outcomes are reported on the client's threads.
 */
final class TopicProducer {
  /** Below the ten send timeouts after which the engine gives up on any confirmation. */
  private static final int MAX_TIMEOUT_FACTOR = 8;

  /** The reason code for a record that names an unusable topic. The engine uses the same code. */
  static final String DESTINATION = "destination";

  private static final String SCHEMA = "schema";

  private static final EscapingLogger LOG = EscapingLogger.of(TopicProducer.class);

  private final SendingSession session;
  private final ProducerKey key;
  private final String topic;
  private final boolean batched;
  private final TopicSchemas schemas;
  private final CompletableFuture<Producer<byte[]>> creation;

  /** The client's producer, or null until {@link #open} has succeeded. */
  private @Nullable Producer<byte[]> producer;

  /**
   * The last Kafka offset that Pulsar stored from an earlier producer with the same name. Records
   * up to it are skipped.
   */
  private long stored = -1;

  private final BatchBounds batch = new BatchBounds();

  /**
   * The previous message's schema, or null for the producer's default schema. Tracked only with
   * exactly-once.
   */
  private @Nullable EncodedSchema lastSchema;

  /** Completes when every send so far has its outcome. */
  private CompletableFuture<Void> allOutcomes = CompletableFuture.completedFuture(null);

  /** The pending close, or null until the producer is retired. */
  private @Nullable CompletableFuture<Void> closing;

  /** The time of the last use, in ms. */
  private long lastUsed;

  /** Whether this producer must be replaced. Set by any thread. */
  private volatile boolean unusable;

  /** Whether a batch was refused, possibly for just one of its messages. Set by any thread. */
  private volatile boolean batchRefused;

  /** Whether {@link #retire} has closed the producer. The task thread sets it before closing. */
  private volatile boolean retired;

  /** The outage of this topic alone that made the producer unusable, or null. Set by any thread. */
  private volatile @Nullable BrokerException outage;

  /** The multiplier of the session's send timeout. */
  private final int timeoutFactor;

  /** Whether the next sends are parked at once, even if the producer is ready. */
  private boolean parksNext;

  private TopicProducer(
      SendingSession session,
      ProducerKey key,
      boolean batched,
      int timeoutFactor,
      TopicSchemas schemas,
      CompletableFuture<Producer<byte[]>> creation) {
    this.schemas = schemas;
    this.session = session;
    this.key = key;
    this.topic = key.topic();
    this.batched = batched;
    this.timeoutFactor = timeoutFactor;
    this.creation = creation;
  }

  /**
   * Starts creating a producer. Unless topics may be created, it first checks that the topic
   * exists, since the cluster may otherwise auto-create it.
   *
   * @param timeoutFactor the multiplier of the session's send timeout
   * @param free completes when the producer's name is no longer in use
   */
  static TopicProducer begin(
      SendingSession session,
      ProducerKey key,
      boolean batched,
      int timeoutFactor,
      CompletableFuture<Void> free) {
    CompletableFuture<List<String>> found =
        PulsarSinkConfig.TOPIC_CREATE.of(session.config())
            ? CompletableFuture.completedFuture(List.of())
            : session.client().getPartitionsForTopic(key.topic(), false);
    TopicSchemas schemas = new TopicSchemas(session, key.topic());
    CompletableFuture<Producer<byte[]>> creation =
        free.handle((done, failure) -> null)
            .thenCompose(ignored -> found)
            .thenCompose(ignored ->
                session
                    .config()
                    .producer(
                        session.client(),
                        key,
                        schemas.ofProducer(),
                        batched,
                        session.timeoutFactor() * timeoutFactor)
                    .createAsync());
    return new TopicProducer(session, key, batched, timeoutFactor, schemas, creation);
  }

  /** Whether the producer's creation has finished, successfully or not, and sends may follow. */
  boolean isReady() {
    return creation.isDone() && !parksNext;
  }

  /** Whether the producer is yet to take its first message. */
  boolean isOpening() {
    return producer == null && !unusable;
  }

  /**
   * Whether an outage or a slow creation concerns this topic alone. Not with exactly-once, where
   * Pulsar would drop a resent record if a later one had passed it.
   */
  boolean failsAlone() {
    return !session.isFixed() && !key.isNamed();
  }

  /**
   * Returns the timeout factor for the topic's next producer. It doubles after an outage, since a
   * slow topic stores a message that timed out, and would otherwise get it again for ever.
   */
  int nextTimeoutFactor() {
    return metOutage() ? Math.min(MAX_TIMEOUT_FACTOR, 2 * timeoutFactor) : 1;
  }

  boolean metOutage() {
    return outage != null;
  }

  /**
   * Parks the first sends, after the topic's previous producer met an outage. The engine may have
   * made their call before it saw that failure, and the topic is not worth a wait.
   */
  void parkFirstSends() {
    parksNext = true;
  }

  /** Returns the creation if the task thread should wait briefly for it. */
  Optional<CompletableFuture<?>> awaitedCreation() {
    return failsAlone() && !parksNext ? Optional.of(creation) : Optional.empty();
  }

  /** Parks sends until the creation has finished. */
  void park(List<Send> sends, ParkedSends into) {
    parksNext = false;
    sends.forEach(send -> into.park(send, creation));
  }

  /**
   * Reports sends as unavailable, if a failure is an outage of this topic alone.
   *
   * @return false, without any report, if the failure concerns the session
   */
  boolean unavailable(List<Send> sends, BrokerException failure) {
    if (!failsAlone() || !failure.isRetriable()) {
      return false;
    }
    outage = failure;
    unusable = true;
    session.failing(topic);
    sends.forEach(send -> send.unavailable(failure));
    return true;
  }

  boolean isUnusable() {
    return unusable;
  }

  /** Whether the next producer for this topic may batch messages. */
  boolean mayBatch() {
    return batched && !batchRefused;
  }

  boolean isIdle() {
    return allOutcomes.isDone();
  }

  long lastUsed() {
    return lastUsed;
  }

  void usedAt(long millis) {
    lastUsed = millis;
  }

  /**
   * Waits until messages can be sent.
   *
   * @throws BrokerException if creating the producer fails or times out
   */
  void open(Duration limit) throws BrokerException {
    if (producer == null) {
      producer = session.clients().await(creation, limit, "creating a producer for " + topic);
      session.clients().failures().prove();
      stored = key.isNamed() ? producer.getLastSequenceId() : -1;
    }
  }

  /**
   * Waits until messages can be sent.
   *
   * @return why the topic refuses messages, or empty if the producer is ready
   * @throws BrokerException on an outage or a misconfiguration
   */
  Optional<SendRefusal> awaitReady(Duration limit) throws BrokerException {
    schemas.forgetRefusals();
    try {
      open(limit);
      return Optional.empty();
    } catch (BrokerException e) {
      unusable = true;
      Optional<SendRefusal> refusal = SendRefusal.of(e);
      if (refusal.isEmpty() || (session.isFixed() && refusal.get() != SendRefusal.QUOTA)) {
        throw e;
      }
      return refusal;
    }
  }

  /** Reports a message as failed because its topic refuses all messages. */
  void refuse(Send send, SendRefusal refusal) {
    if (refusal == SendRefusal.QUOTA) {
      overQuota(send);
    } else if (refusal == SendRefusal.FORBIDDEN) {
      send.unroutable("forbidden", "no permission to produce to " + topic);
    } else {
      send.rejected(
          DESTINATION, topic + " does not exist, is terminated, or has an incompatible schema");
    }
  }

  /** Sends messages in order, skipping those that an earlier producer of this name has stored. */
  void send(List<Send> sends) throws BrokerException, InterruptedException {
    int skipped = 0;
    for (Send send : sends) {
      if (key.isNamed() && send.origin().offset() <= stored) {
        skipped++;
        send.sent();
      } else {
        sendOne(send);
      }
    }
    if (skipped > 0) {
      LOG.info("Skipped {} records as already sent to topic {}", skipped, topic);
    }
    flush();
    if (metOutage()) {
      // A message may have reached the client just after it had failed the earlier ones.
      CompletableFuture<Void> unused = retire();
    }
  }

  /** Sends a message asynchronously, or marks it for retry if an earlier message failed. */
  private void sendOne(Send send) throws BrokerException, InterruptedException {
    if (!PulsarMessages.isWellFormed(send.message())) {
      reject(send, "illegal_characters", PulsarMessages.MALFORMED);
      return;
    }
    TopicSchemas.Choice choice = schemas.choose(send.message());
    if (choice.refusal() != null) {
      reject(send, SCHEMA, choice.refusal());
      return;
    }
    if (key.isNamed()) {
      awaitPreviousBatch(send.message(), choice.schema());
    }
    if (unusable) {
      retry(send, "an earlier message of topic " + topic + " failed");
      return;
    }
    // Flush before and after a large message: the client's batch size counts only bodies, so large
    // headers could overfill a batch.
    boolean alone = batched && isLarge(send.message());
    if (alone) {
      flush();
    }
    CompletableFuture<MessageId> outcome =
        PulsarMessages.send(Objects.requireNonNull(producer), send, choice, key.isNamed())
            .whenComplete((id, failure) -> {
              if (failure == null) {
                send.sent();
              } else {
                failed(send, failure);
              }
            });
    allOutcomes = CompletableFuture.allOf(allOutcomes, outcome);
    if (alone) {
      flush();
    }
  }

  /**
   * Waits for all outcomes if the message starts a new batch. Otherwise Pulsar could refuse one
   * batch and store the next. It would then drop the resent batch as a duplicate, because that
   * batch has lower sequence ids.
   */
  private void awaitPreviousBatch(OutboundMessage next, @Nullable EncodedSchema schema)
      throws BrokerException, InterruptedException {
    // A batch has one schema, and the client batches nothing while it asks for a schema's version.
    boolean otherSchema = !Objects.equals(schema, lastSchema);
    lastSchema = schema;
    if (batch.startsNewBatch(next.size(), otherSchema || !mayShareBatch(next))) {
      flush();
      session.awaitOutcomes(allOutcomes, topic);
    }
  }

  /** Sends the incomplete batch. Its messages report their outcomes separately. */
  private void flush() {
    CompletableFuture<Void> flushed = Objects.requireNonNull(producer).flushAsync();
    if (flushed.isCompletedExceptionally()) {
      LOG.debug("A flush of {} failed", topic);
    }
  }

  /**
   * Reports a failed send. Runs on the client's thread, or on the task thread if the client fails
   * immediately.
   */
  private void failed(Send send, Throwable failure) {
    if (retired) {
      retry(send, "the producer of topic " + topic + " was closed");
      return;
    }
    if (failure instanceof SchemaSerializationException) {
      // The exception's message quotes the body, so it is not used.
      reject(send, SCHEMA, "the body does not fit the schema of topic " + topic);
      return;
    }
    SendRefusal refusal = SendRefusal.of(failure).orElse(null);
    boolean ofTopic = refusal == SendRefusal.DESTINATION || refusal == SendRefusal.FORBIDDEN;
    if (refusal == null || (ofTopic && session.isFixed())) {
      BrokerException judged = session.clients().failures().judge("sending to " + topic, failure);
      if (!unavailable(List.of(send), judged)) {
        unusable = true;
        session.lost(judged);
      }
    } else if (refusal == SendRefusal.QUOTA) {
      unusable = true;
      overQuota(send);
    } else if (ofTopic) {
      unusable = true;
      refuse(send, refusal);
    } else if (mayShareBatch(send.message())) {
      unbatch(send, refusal);
    } else {
      reject(send, refusal);
    }
  }

  /** Reports a message that shares the fate of an earlier one. */
  private void retry(Send send, String reason) {
    BrokerException cause = outage;
    if (cause == null) {
      send.retry(reason);
    } else {
      send.unavailable(cause);
    }
  }

  private boolean mayShareBatch(OutboundMessage message) {
    return batched && !message.isDelayed() && !isLarge(message);
  }

  private static boolean isLarge(OutboundMessage message) {
    return message.size() >= PulsarSinkConfig.BATCH_BYTES;
  }

  private void unbatch(Send send, SendRefusal refusal) {
    unusable = true;
    if (!batchRefused) {
      batchRefused = true;
      LOG.warn(
          "Topic {} refused a batch ({}); from now on its messages are sent one by one",
          topic,
          refusal);
    }
    send.retry("topic " + topic + " refused a batch");
  }

  private void reject(Send send, SendRefusal refusal) {
    switch (refusal) {
      case TOO_LARGE ->
          reject(
              send,
              "too_large",
              "a body of "
                  + send.message().body().length
                  + " bytes, with its key and properties, exceeds the size limit of topic "
                  + topic);
      case DELAY -> reject(send, "delay", "topic " + topic + " does not allow so long a delay");
      default ->
          reject(send, "not_allowed", "the policies of topic " + topic + " forbid the message");
    }
  }

  /**
   * Rejects a message. With exactly-once, later messages are then marked for retry: if Pulsar
   * stored their offsets first, a restarted task would skip the rejected record.
   */
  private void reject(Send send, String reason, String detail) {
    if (key.isNamed()) {
      unusable = true;
    }
    send.rejected(reason, detail);
  }

  private void overQuota(Send send) {
    if (key.isNamed() && producer == null) {
      send.retry(
          "topic "
              + topic
              + " is full, or the partition's previous task is still connected with the same producer name");
      return;
    }
    send.refused(
        "quota", "topic " + topic + " has reached its backlog quota or its producer limit");
  }

  /**
   * Closes the producer. Messages in flight are retried.
   *
   * @return a future that completes when the close has succeeded or failed
   */
  CompletableFuture<Void> retire() {
    if (closing == null) {
      unusable = true;
      retired = true;
      closing = creation.thenCompose(Producer::closeAsync);
    }
    return closing;
  }
}
