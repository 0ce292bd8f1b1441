package com.babelqueue.connect.sink.sqs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.metrics.TaskReport.Code;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.sink.RunningSink;
import com.babelqueue.connect.testbroker.sqs.SqsGateway;
import com.babelqueue.connect.testbroker.sqs.SqsGateway.Fault;
import com.babelqueue.connect.testbroker.sqs.SqsTestBroker;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.sqs.model.Message;

/** A task that routes to several queues, of which some or all fail. */
@SystemTest
class SqsFailingQueueTest {
  private static final String SEND = "SendMessageBatch";

  private static SqsTestBroker broker;

  private final SqsGateway gateway = broker.gateway();
  private RunningSink sink;

  @BeforeAll
  static void start() {
    broker = SqsTestBroker.start();
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  @AfterEach
  void close() {
    sink.close();
    gateway.refuseNoMore();
  }

  @ParameterizedTest
  @CsvSource({
    "SERVER_ERROR, SendMessageBatch",
    "RESET, SendMessageBatch",
    "SILENCE, SendMessageBatch",
    "SERVER_ERROR, GetQueueAttributes",
    "SILENCE, GetQueueAttributes"
  })
  void deliversToTheOthersAndLaterInOrderToTheFailedQueue(Fault fault, String failingAction) {
    open(List.of("bad.fifo", "good.fifo"));
    gateway.failCalls(
        (action, queue) -> action.equals(failingAction) && queue.equals("bad.fifo") ? fault : null);

    for (int i = 0; i < 20; i++) {
      sink.add("bad.fifo", "b", Integer.toString(i));
      sink.add("good.fifo", "g", Integer.toString(i));
      sink.runUntilSent(i + 1);
    }
    assertThat(gateway.failedCalls("bad.fifo")).isPositive();
    if (fault == Fault.SERVER_ERROR) {
      assertThat(gateway.connections()).isLessThan(6);
    }
    gateway.refuseNoMore();
    sink.runUntilSent(40);

    assertThat(sink.metrics().getConnectionsLost()).isZero();
    assertThat(take("bad.fifo", 20)).isEqualTo(numbers(20));
    assertThat(take("good.fifo", 20)).isEqualTo(numbers(20));
  }

  @Test
  void waitsLongerForALargeMessageThatKeepsTimingOutBesideABusyQueue() {
    open(List.of("far", "near"), "send.timeout.ms", "2000", "sqs.request.timeout.ms", "1000");
    gateway.answerLate("large", Duration.ofMillis(1_800));
    sink.add("far", "k", "large".repeat(10_000));

    for (int added = 1; sink.metrics().getSent() < added; added++) {
      sink.add("near", "k", "x");
      sink.runUntilSent(added);
      assertThat(broker.unsettled("far")).as("its copies").isLessThan(5);
    }
  }

  @Test
  void returnsToTheUsualTimeoutAfterPromptLargeCalls() {
    open(List.of("fast", "other"), "send.timeout.ms", "4000", "sqs.request.timeout.ms", "1000");
    String large = "x".repeat(40_000);
    sink.add("other", "k", "x");
    int sent = 1;
    sink.runUntilSent(sent);

    for (int late = 1; late <= 2; late++) {
      gateway.answerLate("late", Duration.ofMillis(3_500));
      long retried = sink.metrics().getRetried();
      long confirmed = sent + 1L;
      sink.add("fast", "k", "late" + large);
      sink.runUntil(
          "the call ends",
          () -> sink.metrics().getRetried() > retried || sink.metrics().getSent() == confirmed);
      assertThat(sink.metrics().getRetried()).as("late call %d", late).isGreaterThan(retried);
      gateway.answerLate("late", Duration.ZERO);
      sink.runUntilSent(++sent);
      for (int prompt = 0; prompt < 5; prompt++) {
        sink.add("fast", "k", large);
        sink.runUntilSent(++sent);
      }
    }
  }

  /** Small messages would take all threads, and large ones all of the link. */
  @ParameterizedTest
  @CsvSource({"700, 1", "20, 100000"})
  void keepsCapacityBesideTheBacklogOfASilentQueue(int backlog, int bytes) {
    open(List.of("bad", "good"), "send.timeout.ms", "600000", "sqs.request.timeout.ms", "60000");
    gateway.failCalls(
        (action, queue) -> action.equals(SEND) && queue.equals("bad") ? Fault.SILENCE : null);
    IntStream.range(0, backlog).forEach(i -> sink.add("bad", "b", "x".repeat(bytes)));
    sink.runUntil("the queue is silent", () -> gateway.failedCalls("bad") >= (bytes > 1 ? 2 : 63));

    for (int i = 0; i < 5; i++) {
      sink.add("good", "g", "x");
      sink.runUntilSent(i + 1);
    }

    assertThat(sink.metrics().getRetried()).isZero();
  }

  @ParameterizedTest
  @EnumSource(names = {"SERVER_ERROR", "RESET"})
  void reportsAFullOutageThoughOnlyOneQueueHasMessages(Fault fault) {
    open(List.of("busy", "idle"));
    sink.add("busy", "k", "0");
    sink.add("idle", "k", "0");
    sink.runUntilSent(2);

    gateway.failCalls((action, queue) -> fault);
    sink.add("busy", "k", "1");
    sink.runUntil("an outage", () -> sink.metrics().stall().code() == Code.NO_CONNECTION);

    gateway.refuseNoMore();
    sink.runUntilSent(3);
    assertThat(sink.metrics().getConnected()).isOne();
    assertThat(sink.metrics().getConnectionsLost()).isOne();
  }

  @ParameterizedTest
  @ValueSource(strings = {SEND, "GetQueueAttributes"})
  void reportsAnOutageIfAllQueuesFailThoughSqsListsThem(String failingAction) {
    open(List.of("one", "two"));
    gateway.failCalls((action, queue) -> action.equals(failingAction) ? Fault.SERVER_ERROR : null);
    sink.add("one", "k", "0");
    sink.add("two", "k", "0");
    sink.runUntil("an outage", () -> sink.metrics().stall().code() == Code.NO_CONNECTION);

    gateway.refuseNoMore();
    sink.runUntilSent(2);
    assertThat(sink.metrics().getConnected()).isOne();
  }

  @Test
  void failsForCredentialsThatAreRefusedOnASend() {
    open(List.of("one", "two"));
    sink.add("one", "k", "0");
    sink.runUntilSent(1);
    gateway.refuseAll(SEND, "two", "InvalidClientTokenId");
    sink.add("two", "k", "0");

    assertThatThrownBy(() -> sink.runUntilSent(2)).hasStackTraceContaining("sqs.access.key.id");
  }

  @Test
  void losesAndReordersNothingOf300QueuesWhileAFifthOfAllCallsFail() {
    List<String> queues = IntStream.range(0, 300).mapToObj(i -> "many-" + i + ".fifo").toList();
    open(queues);
    sink.runUntil("a connection", () -> sink.metrics().getConnected() == 1);
    Random random = new Random(148);
    gateway.failCalls((action, queue) ->
        switch (random.nextInt(10)) {
          case 0 -> Fault.SERVER_ERROR;
          case 1 -> Fault.RESET;
          default -> null;
        });

    for (int i = 0; i < 5; i++) {
      String body = Integer.toString(i);
      queues.forEach(queue -> sink.add(queue, queue, body));
      sink.runUntilSent(i * 250L);
    }
    sink.runUntilSent(1_500);

    assertThat(sink.metrics().getRetried()).isPositive();
    assertThat(gateway.overlaps()).isEmpty();
    assertThat(queues).allSatisfy(queue -> assertThat(take(queue, 5)).isEqualTo(numbers(5)));
  }

  private void open(List<String> queues, String... pairs) {
    queues.forEach(broker::createQueue);
    Map<String, String> settings = broker.connection(broker.address());
    settings.put("sqs.endpoint", gateway.endpoint());
    settings.put("sqs.queue", RunningSink.TEMPLATE);
    settings.put("sqs.queue.allowed", String.join(",", queues));
    settings.put("sqs.message.group.id", "${key}");
    settings.put("reconnect.backoff.max.ms", "1000");
    for (int i = 0; i < pairs.length; i += 2) {
      settings.put(pairs[i], pairs[i + 1]);
    }
    sink = new RunningSink(new SqsSinkTask(), settings);
  }

  private static List<String> take(String queue, int count) {
    return broker.consumer(queue).take(count, OpenSender.LIMIT).stream()
        .map(Message::body)
        .toList();
  }

  private static List<String> numbers(int count) {
    return IntStream.range(0, count).mapToObj(Integer::toString).toList();
  }
}
