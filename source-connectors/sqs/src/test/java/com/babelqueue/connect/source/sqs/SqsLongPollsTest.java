package com.babelqueue.connect.source.sqs;

import static com.babelqueue.connect.source.sqs.OpenReceiver.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.testbroker.sqs.SqsGateway;
import com.babelqueue.connect.testbroker.sqs.SqsTestBroker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/**
 * No open long poll is abandoned. The gateway gives messages to an abandoned poll, as SQS does, and
 * they would stay invisible for longer than any test waits.
 */
@SystemTest
class SqsLongPollsTest {
  /** With more queues than pull threads, even the first polls are long. */
  private static final int QUEUES = 20;

  @AutoClose private final SqsTestBroker broker = SqsTestBroker.start();
  private final SqsGateway gateway = broker.gateway();

  @Test
  void aChangedMatchLeavesTheOtherQueuesTheirPolls() throws Exception {
    List<String> queues = create();
    broker.createQueue("added", 60);
    try (OpenReceiver receiver = polling(config("switching", queues), queues)) {
      List<String> changed = new ArrayList<>(queues.subList(1, QUEUES));
      changed.add("added");
      broker.deleteQueue(queues.getFirst());

      assertThat(receiver.get().switchQueues(config("switching", changed))).isTrue();

      changed.forEach(queue -> broker.send(queue, List.of("x")));
      List<Delivery> received = receiver.receiveAll(QUEUES);
      assertThat(received).extracting(Delivery::deliveryCount).containsOnly(1);
      assertThat(receiver.get().lockDuration()).isEqualTo(Duration.ofSeconds(60));
      assertThat(receiver.get().unreadable()).isEmpty();
    }
  }

  @Test
  void aClosedReceiverReleasesWhatItsPollsReturnAndThenEnds() throws Exception {
    List<String> queues = create();
    polling(config("leaving", queues), queues).close();

    queues.forEach(queue -> broker.send(queue, List.of("x")));

    Await.until("its threads have ended", LIMIT, () -> !hasThreads("leaving"));
    assertThat(queues).allMatch(queue -> broker.ready(queue) == 1);
    assertThat(queues).allMatch(queue -> gateway.receives(queue) == 1);
  }

  @Test
  void thePollsOfManyClosedReceiversDoNotPassAMessageToTheDeadLetterQueue() throws Exception {
    List<String> queues = create();
    broker.createQueue("dead");
    broker.createQueue(queues.getFirst(), 600, "dead", 5);
    for (int task = 1; task <= 6; task++) {
      polling(config("many", queues, "sqs.wait.seconds", "10"), queues).close();
    }

    AtomicInteger releases = new AtomicInteger();
    gateway.failCalls((action, queue) -> {
      releases.addAndGet(action.equals("ChangeMessageVisibilityBatch") ? 1 : 0);
      return null;
    });

    broker.send(queues.getFirst(), List.of("good"));

    Await.until("their threads have ended", LIMIT, () -> !hasThreads("many"));
    assertThat(broker.unsettled("dead")).isZero();
    assertThat(broker.unsettled(queues.getFirst())).isOne();
    assertThat(releases).hasValue(1);
  }

  private static boolean hasThreads(String connector) {
    return Thread.getAllStackTraces().keySet().stream()
        .anyMatch(thread -> thread.getName().matches("sqs-.*-" + connector + "-.*"));
  }

  private List<String> create() {
    List<String> queues = IntStream.range(0, QUEUES).mapToObj(i -> "tenant-" + i).toList();
    queues.forEach(queue -> broker.createQueue(queue, 600));
    return queues;
  }

  /** Opens a receiver, and returns when it polls each queue. */
  private OpenReceiver polling(SqsSourceConfig config, List<String> queues) throws Exception {
    long before = gateway.receives(queues.getFirst());
    OpenReceiver receiver = OpenReceiver.of(new SqsReceiver(config, System::nanoTime));
    receiver.receive(100, Duration.ZERO);
    Await.until(
        "each queue is polled",
        LIMIT,
        () -> queues.stream().allMatch(queue -> gateway.receives(queue) > before));
    return receiver;
  }

  private SqsSourceConfig config(String name, List<String> queues, String... pairs) {
    List<String> all = new ArrayList<>(List.of("name", name, "sqs.endpoint", gateway.endpoint()));
    all.addAll(List.of(pairs));
    return OpenReceiver.config(broker, String.join(",", queues), all.toArray(String[]::new));
  }
}
