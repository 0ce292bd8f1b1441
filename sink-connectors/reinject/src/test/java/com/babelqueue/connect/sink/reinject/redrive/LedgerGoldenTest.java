package com.babelqueue.connect.sink.reinject.redrive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.GoldenFile;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The ledger that redrives of the second 1.0.0 wrote. */
class LedgerGoldenTest {
  private final GoldenFile golden = GoldenFile.of("redrive-ledger");
  private final LedgerState state =
      new LedgerState(
          new TopicRange("orders.dlq", "id", List.of(0L), List.of(10L)),
          Clock.fixed(Instant.EPOCH, ZoneOffset.UTC));

  @Test
  void namesAndEntriesAreUnchanged() {
    golden.assertUnchanged("topic of orders.dlq", TopicLedger.topicOf("orders.dlq"));
    golden.assertUnchanged("topic of 249 times x", TopicLedger.topicOf("x".repeat(249)));
    golden.assertUnchanged(
        "fallback topic of orders.dlq", TopicLedger.fallbackTopicOf("orders.dlq"));
    golden.assertUnchanged("offset metadata", TopicLedger.OFFSET_METADATA);
    assertUnchanged("lock", state.lock(0, "a", 7));
    assertUnchanged("unlock", state.redriven(0, List.of(), "a"));
    assertUnchanged("redriven", state.redriven(0, LedgerState.ranges(List.of(5L, 1L, 2L)), "a"));
  }

  private void assertUnchanged(String name, LedgerState.Entry entry) {
    golden.assertUnchanged(name + " key", entry.key());
    golden.assertUnchanged(name + " value", entry.value());
  }

  @Test
  void readsTheLockAndTheOffsetsOfTheRelease() throws Exception {
    state.apply(7, 0, golden.get("lock value").getBytes(UTF_8));
    assertThat(state.holder(0)).isEqualTo("a");

    state.apply(8, 0, golden.get("redriven value").getBytes(UTF_8));
    assertThat(state.holder(0)).isNull();
    assertThat(LongStream.range(0, 10).filter(offset -> state.contains(0, offset)))
        .containsExactly(1L, 2L, 5L);
  }
}
