package com.babelqueue.connect.sink;

import static com.babelqueue.connect.sink.Records.ORDERS_0;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.metrics.TaskReport.Code;
import com.babelqueue.connect.harness.LogCapture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.connect.sink.SinkRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A failed call concerns its destination, and only the failure of all is an outage (SINK-10). */
class UnavailableDestinationsTest {
  private final ScriptedKafka kafka = new ScriptedKafka();
  private final SinkWalk walk =
      SinkWalk.writingTo(
              kafka,
              "message.format",
              "raw",
              TestSinkConfig.DESTINATION,
              "${header.to}",
              TestSinkConfig.ALLOWED,
              "*")
          .open(ORDERS_0);
  private final Set<String> failing = new HashSet<>();
  private final Set<String> silent = new HashSet<>();
  private long offset;

  @BeforeEach
  void script() {
    walk.sender.reaction =
        send -> {
          if (failing.contains(send.message().destination())) {
            fail(send);
          } else if (silent.contains(send.message().destination())) {
            walk.sender.open.add(send);
          } else {
            walk.sender.confirm(send);
          }
        };
  }

  @Test
  void backsOffAloneAndIsNamed() {
    failing.add("bad");
    try (LogCapture log = LogCapture.of("destination bad is")) {
      for (int second = 1; second <= 45; second++) {
        put("good", "bad");
        assertThat(walk.sender.holds).hasSize(second);
        run(1);
      }
      assertThat(walk.metrics.report(0).code()).isEqualTo(Code.BLOCKED);
      assertThat(walk.metrics.report(0).text()).contains("destination bad is unavailable", "500");
      assertThat(walk.metrics.getRetried()).isLessThan(10);

      failing.clear();
      run(30);

      assertThat(log.lines())
          .as("a warning, a summary and the end")
          .hasSize(3)
          .last()
          .asString()
          .contains("available again");
    }
    assertThat(arrived("bad")).hasSize(45).isSorted();
    assertThat(walk.sender.opened).isOne();
  }

  @Test
  void namesASecondLastingFailureAtOnce() {
    failing.addAll(List.of("bad", "worse"));
    put("good", "bad");
    try (LogCapture log = LogCapture.of("destination worse is unavailable")) {
      put("worse");
      run(5);

      assertThat(log.lines()).hasSize(1);
    }
  }

  @Test
  void isNoOutageBesideIdleDestinationsWhileTheBrokerResponds() {
    put("good");
    failing.add("bad");
    put("bad");
    run(120);

    assertThat(walk.sender.opened).isOne();
    assertThat(walk.metrics.getConnected()).isOne();
    assertThat(walk.sender.probes).isEqualTo(walk.metrics.getRetried());
  }

  @Test
  void isAnOutageBesideIdleDestinationsIfTheProbeFails() {
    put("good", "bad");
    failing.add("bad");
    walk.sender.probe = CompletableFuture.failedFuture(new IllegalStateException());
    try (LogCapture log = LogCapture.of("is unavailable", "lost its broker")) {
      put("bad");
      run(20);

      assertThat(log.lines()).singleElement().asString().contains("1 messages are unconfirmed");
    }
    assertThat(walk.metrics.report(0).code()).isEqualTo(Code.NO_CONNECTION);

    walk.sender.probe = CompletableFuture.completedFuture(null);
    run(40);

    assertThat(walk.metrics.getConnected()).as("the outage has ended").isOne();
    assertThat(walk.metrics.report(0).text()).contains("destination bad is unavailable");
  }

  @Test
  void ignoresAFailedProbeAfterAConfirmation() {
    put("good");
    failing.add("bad");
    walk.sender.probe = new CompletableFuture<>();
    put("bad");
    put("good");

    walk.sender.probe.completeExceptionally(new IllegalStateException());
    walk.putAgain();

    assertThat(walk.sender.closed).isZero();
  }

  @Test
  void reportsAnOutageWhileAllFailAndFindsTheFirstThatRecovers() {
    put("a", "b", "c");
    failing.addAll(List.of("a", "b", "c"));
    put("a", "b", "c");
    run(5);
    for (int second = 0; second < 120; second++) {
      run(1);
      assertThat(walk.metrics.report(0).code()).isEqualTo(Code.NO_CONNECTION);
    }

    failing.remove("c");
    run(31);

    assertThat(arrived("c")).hasSize(2);
    assertThat(walk.metrics.getConnected()).isOne();
  }

  @Test
  void treatsTheOnlyDestinationAsTheConnectionUntilAnotherComes() {
    failing.add("bad");
    put("bad");
    assertThat(walk.sender.closed).isOne();
    put(IntStream.range(0, 2_000).mapToObj(i -> "bad").toArray(String[]::new));
    run(100);
    assertThat(walk.metrics.report(0).code()).isEqualTo(Code.NO_CONNECTION);
    assertThat(walk.context.paused).isEmpty();

    put("good");

    assertThat(arrived("good")).hasSize(1);
  }

  @Test
  void neverBlamesARecordAndStartsNoRefusalTimeout() {
    put("good");
    failing.add("bad");
    put("bad", "bad");
    for (int minute = 0; minute < 20; minute++) {
      put("good");
      run(60);
    }
    walk.sender.script("1", send -> send.retry("throttled"));
    failing.clear();
    run(120);

    assertThat(kafka.holds).isEmpty();
    assertThat(arrived("bad")).containsExactly(1, 2);
  }

  @Test
  void forgetsADestinationWhosePartitionIsRevoked() {
    put("good");
    failing.addAll(List.of("bad", "worse"));
    put("bad");
    walk.close(ORDERS_0);
    walk.open(ORDERS_0, offset);
    put("worse");
    run(20);

    assertThat(walk.metrics.report(0).text()).contains("destination worse is unavailable");
  }

  @Test
  void namesASilentDestinationAndDoesNotWaitForIt() {
    silent.add("mute");
    put(IntStream.range(0, 900).mapToObj(i -> "mute").toArray(String[]::new));
    for (int second = 0; second < 25; second++) {
      put("good");
      run(1);
    }
    long before = walk.metrics.now();
    put("good");
    walk.putAgain();
    walk.committable(ORDERS_0);

    assertThat(Duration.ofNanos(walk.metrics.now() - before)).isLessThan(SinkEngine.PUT_WAIT);
    assertThat(arrived("good")).hasSize(26);
    assertThat(walk.metrics.report(0).text()).contains("destination mute does not respond");

    before = walk.metrics.now();
    walk.close(ORDERS_0);
    assertThat(Duration.ofNanos(walk.metrics.now() - before))
        .as("the last commit still waits")
        .isEqualTo(SinkEngine.COMMIT_WAIT);
  }

  @Test
  void resumesSoonAfterALongWaitForCredit() {
    walk.sender.reaction = send -> send.retrySoon("no credit");
    put("full");
    run(40);

    walk.sender.reaction = walk.sender::confirm;
    run(1);

    assertThat(arrived("full")).hasSize(1);
  }

  @Test
  void passesASilentDestinationAfterALostConnection() {
    silent.add("mute");
    put("mute", "mute");
    walk.sender.breakDown();
    walk.putAgain();
    put("good", "good", "good");
    run(4);

    assertThat(arrived("good")).hasSize(3);
    assertThat(walk.sender.opened).isEqualTo(2);
  }

  @Test
  void keepsMovingWhileAFifthOfAllSendsFail() {
    Random random = new Random(148);
    walk.sender.reaction =
        send -> {
          if (random.nextInt(5) == 0) {
            fail(send);
          } else {
            walk.sender.confirm(send);
          }
        };
    for (int round = 0; round < 10; round++) {
      put(IntStream.range(0, 300).mapToObj(i -> "q" + i).toArray(String[]::new));
      run(1);
    }
    run(60);

    assertThat(walk.sender.holds).hasSize(3_000).doesNotHaveDuplicates();
    assertThat(walk.sender.opened).isOne();
  }

  private static void fail(Send send) {
    send.unavailable(BrokerException.outage("status 500", null));
  }

  /** Puts a record for each destination; its offset is its label. */
  private void put(String... destinations) {
    List<SinkRecord> records = new ArrayList<>();
    for (String destination : destinations) {
      records.add(Records.raw(ORDERS_0, offset, Long.toString(offset), "to", destination));
      offset++;
    }
    walk.put(records);
  }

  private void run(int seconds) {
    for (int second = 0; second < seconds; second++) {
      walk.pass(Duration.ofSeconds(1));
      walk.putAgain();
    }
  }

  private List<Integer> arrived(String destination) {
    return walk.sender.holds.stream()
        .filter(held -> held.startsWith(destination + ":"))
        .map(held -> Integer.valueOf(held.substring(destination.length() + 1)))
        .toList();
  }
}
