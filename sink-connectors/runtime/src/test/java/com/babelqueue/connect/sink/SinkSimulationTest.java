package com.babelqueue.connect.sink;

import static com.babelqueue.connect.sink.Records.ORDERS_0;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.BrokerException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.apache.kafka.connect.sink.SinkRecord;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;

/**
 * Seeded histories of the engine, a broker and Kafka, with an outage or a crash between any two
 * steps. Under exactly-once the broker skips what is not behind its last offset, as Pulsar does.
 */
class SinkSimulationTest {
  private static final int RECORDS = 40;

  private final List<Long> queue = new ArrayList<>();
  private final ScriptedKafka kafka = new ScriptedKafka();
  private final Random random = new Random();
  private String guarantee = "at-least-once";
  private SinkWalk walk;
  private long position;
  private long committed;
  private long remembered = -1;

  /** An outage that lets the task connect, and now and then send. */
  private boolean failing;

  /** Whether the broker has rejected a message of this call, and returns the rest. */
  private boolean returning;

  @RepeatedTest(100)
  void outagesAndCrashesLoseReorderAndBlameNothing(RepetitionInfo repetition) {
    random.setSeed(repetition.getCurrentRepetition() * 0x9E3779B97F4A7C15L);
    boolean exact = random.nextBoolean();
    guarantee = exact ? "exactly-once" : "at-least-once";
    kafka.mute = true;
    start();
    for (int step = 0; step < 200; step++) {
      switch (random.nextInt(16)) {
        case 0, 1 -> failing = !failing;
        case 2 -> start();
        case 3 -> committed = walk.committable(ORDERS_0);
        case 4 -> kafka.acknowledge();
        case 5 -> kafka.fail(ScriptedKafka.outage());
        case 6 -> walk.sender.openFailures.add(BrokerException.outage("nobody there", null));
        // Under at-least-once an outage stays shorter than refused.timeout.ms.
        default -> poll(random.nextInt(3), exact ? 100 : 1);
      }
    }
    failing = false;
    for (int step = 0; step < 100; step++) {
      kafka.acknowledge();
      poll(3, 31);
    }

    assertThat(queue).as("nothing is lost").containsAll(offsets(false));
    assertThat(exact ? queue : queue.stream().distinct().toList()).isEqualTo(offsets(false));
    assertThat(
            kafka.holds.stream()
                .map(letter -> Long.valueOf(ScriptedKafka.header(letter, "bq-message-id"))))
        .hasSameElementsAs(offsets(true));
    assertThat(walk.committable(ORDERS_0)).isEqualTo(RECORDS);
  }

  @Test
  void aCrashRepeatsFewerRecordsThanArtemisRemembers() {
    walk = SinkWalk.over().open(ORDERS_0);
    int commits = 0;
    while (position < 25_000) {
      walk.put(
          Records.of(ORDERS_0, position, Collections.nCopies(500, "m").toArray(String[]::new)));
      position += 500;
      if (walk.context.commitRequests > commits) {
        commits = walk.context.commitRequests;
        committed = walk.committable(ORDERS_0);
      }
      assertThat(position - committed).isLessThanOrEqualTo(5_000);
    }
    assertThat(commits).isEqualTo(5);
  }

  private static List<Long> offsets(boolean tooLarge) {
    return LongStream.range(0, RECORDS).filter(one -> (one % 13 == 5) == tooLarge).boxed().toList();
  }

  /** Whatever the last task had not written to Kafka is gone. */
  private void start() {
    kafka.open.clear();
    walk = SinkWalk.writingTo(kafka, "delivery.guarantee", guarantee);
    walk.sender.onSend =
        labels -> {
          returning = false;
          walk.sender.breakAfter = failing && random.nextInt(4) > 0 ? 0 : -1;
        };
    walk.sender.reaction = this::store;
    position = committed;
    walk.open(ORDERS_0, committed);
  }

  private void store(Send send) {
    long offset = send.origin().offset();
    if (returning) {
      send.retry("an earlier message failed");
    } else if (guarantee.equals("exactly-once") && offset <= remembered) {
      send.sent();
    } else if (offsets(true).contains(offset)) {
      returning = true;
      send.rejected("too_large", "no");
    } else {
      remembered = Math.max(remembered, offset);
      queue.add(offset);
      send.sent();
    }
  }

  private void poll(int most, int seconds) {
    walk.pass(Duration.ofSeconds(seconds));
    List<SinkRecord> records = new ArrayList<>();
    for (; records.size() < most && position < RECORDS; position++) {
      records.add(Records.envelope(ORDERS_0, position, Long.toString(position)));
    }
    walk.put(records);
  }
}
