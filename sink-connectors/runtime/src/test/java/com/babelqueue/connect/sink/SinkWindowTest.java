package com.babelqueue.connect.sink;

import static com.babelqueue.connect.sink.Records.ORDERS_0;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.LongStream;
import org.apache.kafka.connect.sink.SinkRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A bounded queue on a virtual clock, whose consumer takes messages once a second. Each refusal is
 * an extra copy for the other queues of a fanout exchange.
 */
class SinkWindowTest {
  private static final int UNLIMITED = 1_000_000;

  private final Deque<Response> responses = new ArrayDeque<>();
  private final SinkWalk walk =
      SinkWalk.over("message.format", "raw", TestSinkConfig.DESTINATION, "orders").open(ORDERS_0);
  private final long start = walk.metrics.now();
  private int roundTrip = 20;
  private int capacity = UNLIMITED;
  private int consumedPerSecond;
  private long second;
  private long depth;
  private long position;
  private int taken;
  private int refused;

  SinkWindowTest() {
    walk.sender.reaction = this::publish;
    walk.whileWaiting = () -> pass(responses.isEmpty() ? 0 : responses.element().due() - now());
  }

  /** The last two columns are the time and the copies that the sink must stay below. */
  @ParameterizedTest
  @CsvSource({
    "500, 500, 20, 3000, 57071, 2003",
    "500, 500, 20, 20000, 110731, 2497",
    "500, 500, 1, 20000, 43888, 1158",
    "500, 100, 20, 5000, 77561, 2199",
    "50, 50, 20, 3000, 76594, 2165"
  })
  void aBoundedQueueIsKeptBusyWithFewCopies(
      int length, int perSecond, int distance, int records, long millis, int copies) {
    capacity = length;
    consumedPerSecond = perSecond;
    roundTrip = distance;

    assertThat(deliver(records)).isLessThan(millis);
    assertThat(refused).isLessThan(copies);
  }

  @Test
  void withoutRefusalsTheWindowOpensOnceAndStaysOpen() {
    assertThat(deliver(10_000) / roundTrip).as("round trips, five at best").isLessThan(12);
    pass(3_600_000);

    assertThat(deliver(2_000) / roundTrip).isLessThan(5);
  }

  @Test
  void theWindowStaysNarrowBetweenBurstsAndOpensWhenRefusalsEnd() {
    capacity = 100;
    consumedPerSecond = 100;
    deliver(300);
    pass(4_000);
    refused = 0;
    deliver(300);
    assertThat(refused).isLessThan(50);

    capacity = UNLIMITED;
    deliver(20_000);

    assertThat(deliver(2_000) / roundTrip).isLessThan(15);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFailureIsForgottenAfterAQuietTime(boolean lostConnection) {
    roundTrip = 150;
    if (lostConnection) {
      walk.sender.breakAfter = 0;
    } else {
      walk.sender.script("m", send -> send.refused("nacked", "full"));
    }
    deliver(1);
    pass(5_000);

    assertThat(deliver(4_000)).isLessThan(2_000);
  }

  @Test
  void aBurstAfterAQuietTimeOverrunsABoundedQueueOnce() {
    capacity = 100;
    consumedPerSecond = 100;
    long first = deliver(300);
    int refusedAtFirst = refused;
    pass(3_600_000 - now());
    refused = 0;

    assertThat(deliver(300)).isLessThanOrEqualTo(first);
    assertThat(refused).isLessThanOrEqualTo(refusedAtFirst);
  }

  /** Routing keys are destinations, and may all lead to one queue. */
  @Test
  void withoutRefusalsARareDestinationDoesNotOvertakeABusyOne() {
    SinkWalk routed =
        SinkWalk.over("message.format", "raw", TestSinkConfig.DESTINATION, "${topic}")
            .open(ORDERS_0, Records.INVOICES_0);
    List<String> published = new ArrayList<>();
    routed.sender.reaction = send -> published.add(send.message().queue());
    List<SinkRecord> records =
        LongStream.range(0, 100)
            .mapToObj(i -> Records.raw(i % 10 == 9 ? Records.INVOICES_0 : ORDERS_0, i, "m"))
            .toList();

    routed.put(records);

    assertThat(published).isEqualTo(records.stream().map(SinkRecord::topic).toList());
  }

  /** Calls the task as Connect does until so many more records are confirmed; the ms that took. */
  private long deliver(int records) {
    long begun = now();
    long end = position + records;
    while (walk.metrics.getSent() < end) {
      assertThat(now() - begun).as("it ends within an hour").isLessThan(3_600_000);
      long to = walk.context.paused.isEmpty() ? Math.min(end, position + 500) : position;
      pass(to > position ? 1 : Math.max(1, walk.context.timeout));
      walk.put(
          LongStream.range(position, to).mapToObj(i -> Records.raw(ORDERS_0, i, "m")).toList());
      position = to;
    }
    assertThat(taken).isEqualTo(end);
    return now() - begun;
  }

  private void publish(Send send) {
    depth = Math.max(0, depth - (now() / 1_000 - second) * consumedPerSecond);
    second = now() / 1_000;
    if (depth < capacity) {
      depth++;
      taken++;
      responses.add(new Response(now() + roundTrip, send::sent));
    } else {
      refused++;
      responses.add(new Response(now() + roundTrip, () -> send.refused("nacked", "full")));
    }
  }

  private void pass(long millis) {
    walk.pass(Duration.ofMillis(Math.max(0, millis)));
    while (!responses.isEmpty() && responses.element().due() <= now()) {
      responses.remove().report().run();
    }
  }

  private long now() {
    return (walk.metrics.now() - start) / 1_000_000;
  }

  private record Response(long due, Runnable report) {}
}
