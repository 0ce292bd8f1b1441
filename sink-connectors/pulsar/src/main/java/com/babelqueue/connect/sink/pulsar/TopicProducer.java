package com.babelqueue.connect.sink.pulsar;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.pulsar.EncodedSchema;
import com.babelqueue.connect.broker.pulsar.PulsarProjection;
import com.babelqueue.connect.broker.pulsar.SendRefusal;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.sink.OutboundMessage;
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
 * Sends to one topic and tells the engine what became of each message.
 *
 * <p>The cluster, and the client, refuse a batch as a whole. A message that may have had company in
 * one is therefore tried again, and from then on no message of the topic shares a batch, so that
 * only the one at fault is rejected in the end.
 *
 * <p>Owned by the task's thread; outcomes are reported on the client's.
 */
final class TopicProducer {
  /** The reason's code for a topic that a record names in vain; the engine's own word too. */
  static final String DESTINATION = "destination";

  private static final String SCHEMA = "schema";

  private static final EscapingLogger LOG = EscapingLogger.of(TopicProducer.class);

  private final SendingSession session;
  private final ProducerKey key;
  private final String topic;
  private final boolean batched;
  private final TopicSchemas schemas;
  private final CompletableFuture<Producer<byte[]>> making;

  /** Null until {@link #awaitReady} has seen it. */
  private @Nullable Producer<byte[]> producer;

  /** The last offset that the topic had from its namesakes; nothing up to it is sent again. */
  private long stored = -1;

  private final BatchBounds batch = new BatchBounds();

  /** Of the last message, where offsets are sequence ids; null for the producer's own. */
  private @Nullable EncodedSchema lastSchema;

  /** Done when every send so far has its outcome. */
  private CompletableFuture<Void> answered = CompletableFuture.completedFuture(null);

  /** Null until it is retired. */
  private @Nullable CompletableFuture<Void> closing;

  /** In ms. */
  private long lastUsed;

  /** Whether it must not be used any more; set by any thread. */
  private volatile boolean worn;

  /** Whether a batch was refused that a message at fault may share with others; any thread. */
  private volatile boolean batchRefused;

  /** Whether it was closed on purpose; set by the task's thread before the client hears of it. */
  private volatile boolean retired;

  private TopicProducer(
      SendingSession session,
      ProducerKey key,
      boolean batched,
      TopicSchemas schemas,
      CompletableFuture<Producer<byte[]>> making) {
    this.schemas = schemas;
    this.session = session;
    this.key = key;
    this.topic = key.topic();
    this.batched = batched;
    this.making = making;
  }

  /**
   * Begins to make a producer. A missing topic is looked for first, unless it may be made, since
   * the cluster may make topics for whoever wants to produce.
   *
   * @param free done when nobody uses its name any more
   */
  static TopicProducer begin(
      SendingSession session, ProducerKey key, boolean batched, CompletableFuture<Void> free) {
    CompletableFuture<List<String>> found =
        PulsarSinkConfig.TOPIC_CREATE.of(session.config())
            ? CompletableFuture.completedFuture(List.of())
            : session.client().getPartitionsForTopic(key.topic(), false);
    TopicSchemas schemas = new TopicSchemas(session, key.topic());
    CompletableFuture<Producer<byte[]>> making =
        free.handle((done, failure) -> null)
            .thenCompose(any -> found)
            .thenCompose(
                any ->
                    session
                        .config()
                        .producer(
                            session.client(),
                            key,
                            schemas.ofProducer(),
                            batched,
                            session.patience())
                        .createAsync());
    return new TopicProducer(session, key, batched, schemas, making);
  }

  /** Whether waiting for it takes no time. */
  boolean isReady() {
    return making.isDone();
  }

  boolean isWorn() {
    return worn;
  }

  /** Whether its successor may put several messages into one batch. */
  boolean mayBatch() {
    return batched && !batchRefused;
  }

  boolean isIdle() {
    return answered.isDone();
  }

  /** In ms. */
  long lastUsed() {
    return lastUsed;
  }

  void usedAt(long millis) {
    lastUsed = millis;
  }

  /**
   * Waits until messages can be sent.
   *
   * @throws BrokerException as the failure table says
   */
  void open(Duration limit) throws BrokerException {
    if (producer == null) {
      producer = session.clients().await(making, limit, "making a producer for " + topic);
      session.clients().failures().prove();
      stored = key.isNamed() ? producer.getLastSequenceId() : -1;
    }
  }

  /**
   * Waits until messages can be sent.
   *
   * @return why this topic takes none, where that is no matter of the settings
   * @throws BrokerException for whatever else keeps it from being ready
   */
  Optional<SendRefusal> awaitReady(Duration limit) throws BrokerException {
    schemas.forgetRefusals();
    try {
      open(limit);
      return Optional.empty();
    } catch (BrokerException e) {
      worn = true;
      Optional<SendRefusal> refusal = SendRefusal.of(e);
      if (refusal.isEmpty() || (session.isFixed() && refusal.get() != SendRefusal.QUOTA)) {
        throw e;
      }
      return refusal;
    }
  }

  /** Reports a message that was not sent, because its topic takes none. */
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

  /** Sends in this order, except what the topic has from an earlier producer of this name. */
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
  }

  /** Sends without waiting; what comes behind a failure is to be tried again behind it. */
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
      keepInStep(send.message(), choice.schema());
    }
    if (worn) {
      send.retry("an earlier message of topic " + topic + " failed");
      return;
    }
    // The client ends batches by their bodies alone, so it would let large headers share one.
    boolean alone = batched && isLarge(send.message());
    if (alone) {
      flush();
    }
    CompletableFuture<MessageId> answer =
        PulsarMessages.send(Objects.requireNonNull(producer), send, choice, key.isNamed())
            .whenComplete(
                (id, failure) -> {
                  if (failure == null) {
                    send.sent();
                  } else {
                    failed(send, failure);
                  }
                });
    answered = CompletableFuture.allOf(answered, answer);
    if (alone) {
      flush();
    }
  }

  /**
   * Waits where the message begins another batch. Pulsar takes everything for an old message that
   * is not behind the last one it stored, and says that it has it: so a batch that is refused must
   * have nothing behind it that is not.
   */
  private void keepInStep(OutboundMessage next, @Nullable EncodedSchema schema)
      throws BrokerException, InterruptedException {
    // A batch has one schema, and the client batches nothing while it asks for a schema's version.
    boolean otherSchema = !Objects.equals(schema, lastSchema);
    lastSchema = schema;
    if (batch.isOverWith(next.size(), otherSchema || !mayHaveHadCompany(next))) {
      flush();
      session.awaitAnswers(answered, topic);
    }
  }

  /** Sends the batch that is not full. Its messages report for themselves. */
  private void flush() {
    CompletableFuture<Void> flushed = Objects.requireNonNull(producer).flushAsync();
    if (flushed.isCompletedExceptionally()) {
      LOG.debug("A flush of {} failed", topic);
    }
  }

  /** The client's thread, or the task's where the client fails at once. */
  private void failed(Send send, Throwable failure) {
    if (retired) {
      send.retry("the producer of topic " + topic + " was closed");
      return;
    }
    if (failure instanceof SchemaSerializationException) {
      // Its own text quotes the body.
      reject(send, SCHEMA, "the body does not fit the schema of topic " + topic);
      return;
    }
    SendRefusal refusal = SendRefusal.of(failure).orElse(null);
    boolean ofTopic = refusal == SendRefusal.DESTINATION || refusal == SendRefusal.FORBIDDEN;
    if (refusal == null || (ofTopic && session.isFixed())) {
      worn = true;
      session.lost(session.clients().failures().judge("sending to " + topic, failure));
    } else if (refusal == SendRefusal.QUOTA) {
      worn = true;
      overQuota(send);
    } else if (ofTopic) {
      worn = true;
      refuse(send, refusal);
    } else if (mayHaveHadCompany(send.message())) {
      unbatch(send, refusal);
    } else {
      reject(send, refusal);
    }
  }

  private boolean mayHaveHadCompany(OutboundMessage message) {
    return batched && !PulsarProjection.isDelay(message.delay()) && !isLarge(message);
  }

  private static boolean isLarge(OutboundMessage message) {
    return message.size() >= PulsarSinkConfig.BATCH_BYTES;
  }

  private void unbatch(Send send, SendRefusal refusal) {
    worn = true;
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
                  + " bytes, with what goes with it, is larger"
                  + " than topic "
                  + topic
                  + " takes");
      case DELAY -> reject(send, "delay", "topic " + topic + " does not allow so long a delay");
      default -> reject(send, "not_allowed", "the policies of topic " + topic + " forbid it");
    }
  }

  /** What follows comes back: stored first, it would make the next task skip this one. */
  private void reject(Send send, String reason, String detail) {
    if (key.isNamed()) {
      worn = true;
    }
    send.rejected(reason, detail);
  }

  private void overQuota(Send send) {
    if (key.isNamed() && producer == null) {
      send.retry(
          "topic " + topic + " is full, or the partition's previous task is still connected");
      return;
    }
    send.refused(
        "quota", "topic " + topic + " has reached its backlog quota or its producer limit");
  }

  /**
   * Closes it; whatever is in flight is to be tried again.
   *
   * @return done when it is closed, or failed
   */
  CompletableFuture<Void> retire() {
    if (closing == null) {
      worn = true;
      retired = true;
      closing = making.thenCompose(Producer::closeAsync);
    }
    return closing;
  }
}
