package com.babelqueue.connect.source.sqs;

import static com.babelqueue.connect.source.sqs.OpenReceiver.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.LogCapture;
import com.babelqueue.connect.harness.TcpProxy;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.testbroker.sqs.SqsGateway;
import com.babelqueue.connect.testbroker.sqs.SqsTestBroker;
import io.netty.buffer.PooledByteBufAllocator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Large messages stay within the limit in bytes, and that costs each one receive at most. */
@SystemTest
class SqsFlowTest {
  private static final String LARGE = "x".repeat(240_000);

  @AutoClose private final SqsTestBroker broker = SqsTestBroker.start();

  /** The engine offers all slots, as it does after small messages, and Kafka takes nothing. */
  @Test
  void anUnreadAnswerCostsItsMessagesOneReceiveAtMost() throws Exception {
    broker.createQueue("dead");
    broker.createQueue("orders", 10, "dead", 2);
    IntStream.range(0, 100).forEach(i -> broker.send("orders", List.of(LARGE)));
    try (OpenReceiver receiver =
        OpenReceiver.of(broker, "orders", "max.in.flight.bytes", "1048576")) {
      List<Delivery> held = new ArrayList<>();

      // Messages beyond the limit come in spite of it once they have been requeued, or die.
      Await.until(
          "every message is received or dead",
          LIMIT,
          () -> {
            held.addAll(receiver.receive(2_000, Duration.ofMillis(100)));
            receiver.get().renew(held);
            return held.size() + broker.unsettled("dead") >= 100;
          });

      assertThat(broker.unsettled("dead")).as("dead letters").isZero();
      assertThat(held).extracting(Delivery::deliveryCount).containsOnly(1, 2);
      assertThat(receiver.get().takeRequeued())
          .isEqualTo(held.stream().filter(one -> one.deliveryCount() == 2).count());
    }
  }

  /** A receive that timed out would throw, and its messages would be delivered again. */
  @Test
  void aBacklogOverANarrowLinkIsReceivedOnce() throws Exception {
    broker.createQueue("backlog", 30);
    IntStream.range(0, 160)
        .forEach(i -> broker.send("backlog", Collections.nCopies(5, "x".repeat(50_000))));
    try (TcpProxy link = TcpProxy.to(broker.address());
        OpenReceiver receiver =
            OpenReceiver.of(
                broker,
                "backlog",
                "sqs.endpoint",
                SqsTestBroker.endpoint(link.address()),
                "sqs.request.timeout.ms",
                "5000")) {
      link.limitTo(1_000_000);

      for (int left = 800; left > 0; ) {
        List<Delivery> next = receiver.receive(2_000, LIMIT);
        assertThat(next).extracting(Delivery::deliveryCount).containsOnly(1);
        assertThat(receiver.get().accept(next)).isEmpty();
        left -= next.size();
      }

      assertThat(broker.unsettled("backlog")).isZero();
    }
  }

  /** A server or a proxy may end a connection whose response waits, and the SDK then asks again. */
  @Test
  void aResponseThatIsLostWhileItWaitsIsReportedAndCounted() throws Exception {
    broker.createQueue("full", 600);
    broker.createQueue("cut", 15);
    broker.createQueue("small", 600);
    IntStream.range(0, 18).forEach(i -> broker.send("full", List.of(LARGE)));
    SqsGateway gateway = broker.gateway();
    try (LogCapture log = LogCapture.of("Queue cut has sent more than");
        OpenReceiver receiver =
            OpenReceiver.of(
                broker,
                "full,cut,small",
                "sqs.endpoint",
                gateway.endpoint(),
                "max.in.flight.bytes",
                "1048576",
                "sqs.wait.seconds",
                "1",
                "sqs.request.timeout.ms",
                "120000")) {
      List<Delivery> held = receiver.receiveAll(18);
      gateway.cutNext("\\\"\\\"");
      // Escaped, it is too large for the allowance that small responses have.
      broker.send("cut", List.of("\"".repeat(200_000)));
      Await.until("its response is cut off", LIMIT, () -> gateway.cuts() == 1);
      // One thread reads all long polls, so it has seen the other response by then.
      broker.send("small", List.of("small"));
      held.addAll(receiver.receiveAll(1));

      receiver.get().accept(held);

      assertThat(receiver.receiveAll(1)).extracting(Delivery::deliveryCount).containsExactly(2);
      assertThat(receiver.get().takeRequeued()).isOne();
      assertThat(log.lines()).isNotEmpty();
    }
  }

  /**
   * Left unread, the empty response to a long poll would keep its queue from being polled again.
   */
  @Test
  void anIdleQueueIsStillPolledWhileOthersHaveUsedUpTheLimit() throws Exception {
    long pinned = PooledByteBufAllocator.DEFAULT.pinnedDirectMemory();
    List<String> full = IntStream.range(0, 40).mapToObj(i -> "full-" + i).toList();
    full.forEach(queue -> broker.createQueue(queue, 600));
    full.forEach(queue -> broker.send(queue, List.of(LARGE)));
    broker.createQueue("idle", 600);
    SqsGateway gateway = broker.gateway();
    try (OpenReceiver receiver =
        OpenReceiver.of(
            broker,
            "idle," + String.join(",", full),
            "sqs.endpoint",
            gateway.endpoint(),
            "max.in.flight.bytes",
            "1048576",
            "sqs.wait.seconds",
            "1",
            "sqs.request.timeout.ms",
            "120000")) {
      receiver.receive(1, Duration.ZERO);
      Await.until(
          "SQS has sent all",
          LIMIT,
          () -> full.stream().allMatch(queue -> broker.ready(queue) == 0));
      long before = gateway.receives("idle");

      Await.until("it is polled on", LIMIT, () -> gateway.receives("idle") > before + 3);
    }
    Await.until(
        "the unread responses have left no buffer behind",
        LIMIT,
        () -> PooledByteBufAllocator.DEFAULT.pinnedDirectMemory() <= pinned);
  }

  @Test
  void aMessageFannedOutToIdleQueuesStaysWithinTheLimit() throws Exception {
    List<String> queues = IntStream.range(0, 80).mapToObj(i -> "idle-" + i).toList();
    queues.forEach(queue -> broker.createQueue(queue, 3_600));
    try (OpenReceiver receiver =
        OpenReceiver.of(
            broker,
            String.join(",", queues),
            "max.in.flight.bytes",
            "1048576",
            "sqs.request.timeout.ms",
            "120000")) {
      assertThat(receiver.receive(40, Duration.ofSeconds(1))).isEmpty();
      queues.forEach(queue -> broker.send(queue, List.of(LARGE)));
      Await.until(
          "SQS has answered every long poll",
          LIMIT,
          () -> queues.stream().allMatch(queue -> broker.ready(queue) == 0));

      List<Delivery> all = new ArrayList<>();
      Await.until(
          "all are received",
          LIMIT,
          () -> {
            List<Delivery> next = receiver.get().late();
            assertThat(next.size()).as("twice 4 MiB and one response").isLessThanOrEqualTo(36);
            receiver.get().accept(next);
            all.addAll(next);
            return all.size() == queues.size();
          });

      assertThat(all).extracting(Delivery::deliveryCount).containsOnly(1);
    }
  }
}
