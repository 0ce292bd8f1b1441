package com.babelqueue.connect.source.sqs;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.Causes;
import com.babelqueue.connect.broker.sqs.AnswerLength;
import com.babelqueue.connect.broker.sqs.ResolvedQueue;
import com.babelqueue.connect.broker.sqs.SqsClients;
import com.babelqueue.connect.broker.sqs.SqsFailures;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.sqs.SqsReceiver.Receipt;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import software.amazon.awssdk.core.exception.AbortedException;
import software.amazon.awssdk.core.exception.ApiCallTimeoutException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.MessageSystemAttributeName;
import software.amazon.awssdk.services.sqs.model.ReceiveMessageRequest;
import software.amazon.awssdk.services.sqs.model.ReceiveMessageResponse;

/** Asks SQS for messages, between a connect and a disconnect. Thread-safe. */
final class ReceiveCalls implements AutoCloseable {
  /** The most messages SQS returns from one call. */
  static final int MAX_RECEIVE = 10;

  /** The SDK has paused and tried again several times before. */
  private static final Duration THROTTLED_PAUSE = Duration.ofSeconds(1);

  private static final EscapingLogger LOG = EscapingLogger.of(ReceiveCalls.class);

  private final SqsSourceConfig config;
  private final SqsClients clients;
  private final LongPolls longPolls;
  private final PollWaits waits;
  private final AnswerRoom room;
  private final LineSpeed line;
  private final MessageReader messages;

  /** Queues that the log says are slowed, and why; it says so once for each cause. */
  private final Map<String, Slowdown> slowed = new ConcurrentHashMap<>();

  ReceiveCalls(SqsSourceConfig config, SqsClients clients, LineSpeed line) {
    this.config = config;
    this.clients = clients;
    this.longPolls = new LongPolls(clients, config);
    this.waits = new PollWaits(SqsSourceConfig.WAIT.of(config));
    this.room = new AnswerRoom(SqsSourceConfig.MAX_IN_FLIGHT_BYTES.of(config));
    this.line = line;
    this.messages = new MessageReader(SqsSourceConfig.UNWRAP_SNS.of(config));
  }

  /** Waits for the answer. A throttled queue counts as empty. */
  List<Delivery> receive(ResolvedQueue queue, int max, Duration wait)
      throws BrokerException, InterruptedException {
    long begun = System.nanoTime();
    AnswerRoom.Reservation reservation = room.new Reservation(queue.visibilityTimeout());
    try (reservation) {
      ReceiveMessageResponse answer =
          clients.sqs().receiveMessage(request(queue, max, wait, reservation));
      if (!reservation.wasInVain()) {
        return answered(queue, begun, answer);
      }
    } catch (AbortedException e) {
      InterruptedException interrupted = new InterruptedException("receive call abandoned");
      interrupted.initCause(e);
      throw interrupted;
    } catch (SdkException e) {
      if (!reservation.wasInVain()) {
        failed(queue, e);
        return List.of();
      }
    }
    if (slowed.put(queue.name(), Slowdown.NO_ROOM) != Slowdown.NO_ROOM) {
      LOG.warn(
          "Queue {} has sent more than {} has room for. What stays unread comes again after its visibility timeout",
          queue.name(),
          SqsSourceConfig.MAX_IN_FLIGHT_BYTES);
    }
    return List.of();
  }

  /** The same without a thread that waits; a throttled queue rests before it is asked again. */
  CompletableFuture<List<Delivery>> longPoll(ResolvedQueue queue, int max, Duration wait) {
    long begun = System.nanoTime();
    return longPolls
        .receive(request(queue, max, wait, length -> {}))
        .thenApply(answer -> answered(queue, begun, answer))
        .exceptionallyCompose(
            failure -> {
              try {
                failed(
                    queue,
                    Causes.find(failure, SdkException.class)
                        .orElseThrow(() -> new IllegalStateException(failure)));
                return new CompletableFuture<List<Delivery>>()
                    .completeOnTimeout(
                        List.of(), THROTTLED_PAUSE.toMillis(), TimeUnit.MILLISECONDS);
              } catch (BrokerException e) {
                return CompletableFuture.failedFuture(e);
              }
            });
  }

  private List<Delivery> answered(ResolvedQueue queue, long begun, ReceiveMessageResponse answer) {
    line.answered(Duration.ofNanos(System.nanoTime() - begun), config.settings().requestTimeout());
    waits.received(queue.name(), answer.messages().size());
    if (slowed.remove(queue.name()) != null) {
      LOG.info("Queue {} is read at full speed again", queue.name());
    }
    List<Delivery> deliveries =
        answer.messages().stream().map(message -> delivery(queue, message)).toList();
    room.received(deliveries);
    return deliveries;
  }

  /** These are deleted, handed back, or left to their visibility timeout. */
  void settled(List<Delivery> deliveries) {
    waits.settled(deliveries);
    room.settled(deliveries);
  }

  /**
   * Returns where SQS asks for fewer calls for this queue, or has too many of its messages in
   * flight.
   */
  private void failed(ResolvedQueue queue, SdkException failure) throws BrokerException {
    if (failure instanceof ApiCallTimeoutException) {
      line.tooSlow();
    }
    String throttling = SqsFailures.throttling(failure);
    if (throttling == null) {
      throw clients.failure("receiving from queue " + queue.name(), failure);
    }
    if (slowed.put(queue.name(), Slowdown.THROTTLED) != Slowdown.THROTTLED) {
      LOG.warn("Queue {} is read more slowly, since SQS says {}", queue.name(), throttling);
    }
  }

  private ReceiveMessageRequest request(
      ResolvedQueue queue, int max, Duration wanted, LongConsumer beforeReading) {
    Duration wait = waits.bounded(queue.name(), wanted);
    return ReceiveMessageRequest.builder()
        .queueUrl(queue.url())
        .maxNumberOfMessages(line.messages(Math.min(max, MAX_RECEIVE)))
        .waitTimeSeconds((int) wait.toSeconds())
        .visibilityTimeout((int) queue.visibilityTimeout().toSeconds())
        .messageAttributeNames("All")
        .messageSystemAttributeNames(MessageSystemAttributeName.ALL)
        // When the answer is lost, the SDK's retry under the same id gets the same messages back;
        // otherwise their groups would stay locked until the visibility timeout is over.
        .receiveRequestAttemptId(queue.fifo() ? UUID.randomUUID().toString() : null)
        .overrideConfiguration(
            call ->
                call.apiCallTimeout(line.limit(config.settings().requestTimeout()).plus(wait))
                    .putExecutionAttribute(AnswerLength.LISTENER, beforeReading))
        .build();
  }

  private Delivery delivery(ResolvedQueue queue, Message message) {
    return Delivery.read(
        queue.name(),
        new Receipt(queue, message.receiptHandle()),
        SqsReceiver.ONLY_EPOCH,
        reading -> messages.read(message, reading));
  }

  @Override
  public void close() {
    longPolls.close();
  }

  private enum Slowdown {
    THROTTLED,
    NO_ROOM
  }
}
