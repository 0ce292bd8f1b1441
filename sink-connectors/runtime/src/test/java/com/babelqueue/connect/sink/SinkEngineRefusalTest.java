package com.babelqueue.connect.sink;

import static com.babelqueue.connect.sink.Records.INVOICES_0;
import static com.babelqueue.connect.sink.Records.ORDERS_0;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.kafka.StallReport;
import com.babelqueue.connect.broker.metrics.TaskProgress.Stage;
import com.babelqueue.connect.envelope.EnvelopeScanner;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.sink.SinkRecord;
import org.junit.jupiter.api.Test;

/** A place that refuses messages holds up no other, and its end is that of whoever chose it. */
class SinkEngineRefusalTest {
  private static final Duration LIMIT = Duration.ofMinutes(5);
  private static final int BLOCKED = 2_600;

  private final List<String> reported = new ArrayList<>();

  @Test
  void whatARecordChoseIsItsOwnFaultOnceThePlaceHasRefusedForLong() {
    SinkWalk walk = choosing().open(ORDERS_0);
    walk.sender.reaction = send -> refuseUnless(walk, send, "good");

    walk.put(List.of(to("bad", 0), to("good", 1), to("bad", 2), to("bad", 3)));
    assertThat(walk.sender.holds).containsExactly("good:1");
    pass(walk, LIMIT.minusSeconds(40));
    assertThat(reported).isEmpty();
    pass(walk, Duration.ofMinutes(2));

    assertThat(reported).containsExactly("0", "2", "3");
    assertThat(walk.committable(ORDERS_0)).isEqualTo(4);
  }

  @Test
  void aPlaceThatTheSettingsChoseMayBeFullForAnyTime() {
    SinkWalk walk = SinkWalk.reportingTo(this::report).open(ORDERS_0);
    walk.sender.reaction = send -> send.refused("queue_full", "no room");

    walk.put(Records.of(ORDERS_0, 0, "a", "b", "c"));
    pass(walk, Duration.ofHours(1));
    walk.sender.reaction = walk.sender::confirm;
    pass(walk, Duration.ofMinutes(1));

    assertThat(walk.sender.holds).containsExactly("orders:a", "orders:b", "orders:c");
    assertThat(reported).isEmpty();
  }

  @Test
  void reportsAStallWithItsOffsetUntilItEnds() {
    SinkWalk walk = SinkWalk.reportingTo(this::report).open(ORDERS_0);
    walk.put(Records.of(ORDERS_0, 0, "sent"));
    walk.sender.reaction = send -> send.refused("queue_full", "redis/2 has no room");
    Supplier<String> metadata =
        () ->
            walk.engine
                .preCommit(Map.of(ORDERS_0, new OffsetAndMetadata(2)))
                .get(ORDERS_0)
                .metadata();

    walk.put(Records.of(ORDERS_0, 1, "a"));
    pass(walk, Duration.ofSeconds(10));
    assertThat(StallReport.in(metadata.get())).isEmpty();
    assertThat(walk.context.commitRequests).isZero();
    pass(walk, Duration.ofMinutes(1));

    assertThat(walk.context.commitRequests).isBetween(1, 3);
    assertThat(metadata.get()).doesNotContain("redis/");
    assertThat(StallReport.in(metadata.get()).orElseThrow().cause())
        .contains("queue_full (redis/2 has no room)");

    walk.context.commitRequests = 0;
    walk.sender.reaction = walk.sender::confirm;
    pass(walk, Duration.ofMinutes(1));

    assertThat(walk.context.commitRequests).isPositive();
    assertThat(StallReport.in(metadata.get())).isEmpty();
  }

  @Test
  void reportsTheRefusalOfItsFirstMessageAtOnceAndUntilItEnds() {
    SinkWalk walk = SinkWalk.reportingTo(this::report).open(ORDERS_0);
    walk.sender.reaction = send -> send.unroutable("no_route", "no binding");

    walk.put(Records.of(ORDERS_0, 0, "a"));
    walk.put(List.of());

    assertThat(walk.metrics.stall().text()).contains("no_route (no binding)");
    assertThat(walk.metrics.progress().stage()).isEqualTo(Stage.REFUSED);
    assertThat(walk.context.commitRequests).isOne();

    walk.sender.reaction = walk.sender::confirm;
    pass(walk, Duration.ofSeconds(5));

    assertThat(walk.sender.holds).containsExactly("orders:a");
    assertThat(walk.metrics.stall().text()).isEmpty();
  }

  /** Artemis' client blocks for half a minute while an address is full. */
  @Test
  void reportsItsFirstMessageAsPendingWhileTheSendBlocks() {
    SinkWalk walk = SinkWalk.reportingTo(this::report).open(ORDERS_0);
    List<Stage> stages = new ArrayList<>();
    walk.sender.onSend = labels -> stages.add(walk.metrics.progress().stage());

    walk.put(Records.of(ORDERS_0, 0, "a"));

    assertThat(stages).containsExactly(Stage.PENDING);
  }

  @Test
  void onePlaceForAllThatDoesNotExistFailsTheTaskAndNamesItsSetting() {
    SinkWalk walk = SinkWalk.over(TestSinkConfig.DESTINATION, "typo").open(ORDERS_0);
    walk.sender.reaction = send -> send.unroutable("no_route", "no queue");
    walk.put(Records.of(ORDERS_0, 0, "a"));
    pass(walk, LIMIT.minusSeconds(40));

    assertThatThrownBy(() -> pass(walk, Duration.ofMinutes(2)))
        .isInstanceOf(ConnectException.class)
        .hasMessageContaining(TestSinkConfig.DESTINATION);
    assertThat(walk.committable(ORDERS_0)).isZero();
  }

  @Test
  void oneOfSeveralPlacesThatDoesNotExistConcernsItsOwnRecordsOnly() {
    SinkWalk walk = SinkWalk.reportingTo(this::report).open(ORDERS_0, INVOICES_0);
    walk.sender.reaction =
        send -> {
          if (send.message().destination().equals("orders")) {
            send.unroutable("no_route", "no queue");
          } else {
            walk.sender.confirm(send);
          }
        };

    walk.put(Records.of(ORDERS_0, 0, "a"));
    walk.put(Records.of(INVOICES_0, 0, "x"));
    pass(walk, LIMIT.plusMinutes(1));

    assertThat(reported).containsExactly("a");
    assertThat(walk.sender.holds).containsExactly("invoices:x");
  }

  @Test
  void whatBefallsAllPlacesIsNoRecordsFault() {
    SinkWalk walk = choosing().open(ORDERS_0);
    walk.sender.reaction = send -> send.retry("memory is full");

    walk.put(List.of(to("one", 0), to("two", 1)));
    pass(walk, Duration.ofHours(1));
    assertThat(reported).isEmpty();

    walk.sender.reaction =
        send -> {
          if (send.message().destination().equals("one")) {
            send.retry("still full");
          } else {
            walk.sender.confirm(send);
          }
        };
    pass(walk, Duration.ofMinutes(1));
    assertThat(walk.sender.holds).containsExactly("two:1");
    assertThat(reported).containsExactly("0");
  }

  @Test
  void aRouteThatNobodyBoundHoldsUpNoOtherRouteOfItsExchange() {
    SinkWalk walk =
        SinkWalk.reportingTo(
                this::report,
                TestSinkConfig.DESTINATION,
                "exchange",
                TestSinkConfig.ROUTE,
                "${header.to}")
            .open(ORDERS_0);
    walk.sender.script("0", send -> send.unroutable("no_route", "nobody"));

    walk.put(List.of(to("unbound", 0)));
    walk.put(List.of(to("bound", 1), to("bound", 2)));

    assertThat(walk.sender.holds).containsExactly("exchange:1", "exchange:2");
  }

  @Test
  void whatWaitsForABlockedPlaceTakesNoRoomFromOthers() {
    SinkWalk walk = choosing().open(ORDERS_0);
    walk.sender.reaction = send -> refuseUnless(walk, send, "good");

    for (int from = 0; from < BLOCKED; from += 100) {
      assertThat(walk.context.paused).isEmpty();
      walk.put(IntStream.range(from, from + 100).mapToObj(i -> to("bad", i)).toList());
    }
    assertThat(walk.context.paused).isEmpty();
    walk.put(List.of(to("good", BLOCKED)));

    assertThat(walk.sender.holds).containsExactly("good:" + BLOCKED);
  }

  @Test
  void aPlaceThatNeverAnswersLeavesRoomToOthers() {
    SinkWalk walk = choosing(SinkConfig.MAX_IN_FLIGHT_MESSAGES.key(), "100").open(ORDERS_0);
    walk.sender.reaction =
        send -> {
          if (send.message().destination().equals("good")) {
            walk.sender.confirm(send);
          }
        };

    walk.put(IntStream.range(0, 60).mapToObj(i -> to("silent", i)).toList());
    walk.put(IntStream.range(60, 120).mapToObj(i -> to("mute", i)).toList());
    walk.put(List.of(to("good", 120)));

    assertThat(walk.sender.holds).containsExactly("good:120");
  }

  /** Room for ten, and a consumer that takes them all between two calls. */
  @Test
  void aSmallQueueWithABusyConsumerIsServedInOrderAndWithoutLongPauses() {
    SinkWalk walk = SinkWalk.over().open(ORDERS_0);
    int[] room = {10};
    List<String> taken = new ArrayList<>();
    walk.sender.reaction =
        send -> {
          if (room[0] == 0) {
            send.refused("nacked", "full");
          } else {
            room[0]--;
            taken.add(ScriptedSender.label(send));
            walk.sender.confirm(send);
          }
        };
    List<String> labels = IntStream.range(0, 300).mapToObj(i -> "m" + i).toList();

    walk.put(Records.of(ORDERS_0, 0, labels.toArray(new String[0])));
    int calls = 0;
    while (taken.size() < labels.size()) {
      room[0] = 10;
      walk.pass(Duration.ofMillis(300));
      walk.putAgain();
      calls++;
    }

    assertThat(taken).isEqualTo(labels);
    assertThat(calls).isLessThan(60);
  }

  private SinkWalk choosing(String... more) {
    List<String> settings =
        new ArrayList<>(
            List.of(TestSinkConfig.DESTINATION, "${header.to}", TestSinkConfig.ALLOWED, "*"));
    settings.addAll(List.of(more));
    return SinkWalk.reportingTo(this::report, settings.toArray(new String[0]));
  }

  private static SinkRecord to(String place, long offset) {
    return Records.raw(
        ORDERS_0,
        offset,
        Records.body(Long.toString(offset)),
        "to",
        place.getBytes(StandardCharsets.UTF_8));
  }

  private static void refuseUnless(SinkWalk walk, Send send, String place) {
    if (send.message().destination().equals(place)) {
      walk.sender.confirm(send);
    } else {
      send.refused("queue_full", "no room");
    }
  }

  /** Time passes, in steps shorter than any backoff. */
  private static void pass(SinkWalk walk, Duration time) {
    Duration step = Duration.ofSeconds(10);
    for (Duration gone = Duration.ZERO; gone.compareTo(time) < 0; gone = gone.plus(step)) {
      walk.pass(step);
      walk.putAgain();
    }
  }

  private CompletableFuture<Void> report(SinkRecord record, Throwable error) {
    reported.add(new EnvelopeScanner().scan((byte[]) record.value()).id());
    return CompletableFuture.completedFuture(null);
  }
}
