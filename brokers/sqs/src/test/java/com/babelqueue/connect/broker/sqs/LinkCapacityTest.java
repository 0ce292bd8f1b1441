package com.babelqueue.connect.broker.sqs;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A backlog on a virtual clock, over a network whose calls share its bandwidth equally. */
class LinkCapacityTest {
  private static final int THREADS = 64;

  private long millis;
  private final LinkCapacity link =
      new LinkCapacity(Duration.ofSeconds(5), () -> millis * 1_000_000);
  private final Deque<Call> calls = new ArrayDeque<>();
  private long slowest;

  @ParameterizedTest
  @CsvSource({
    "100,10000",
    "100,100000",
    "1000,50000",
    "1000,500000",
    "1000,1000000",
    "10000,1000000"
  })
  void fillsANarrowLinkAndNoCallTimesOut(int bytesPerMilli, int callBytes) {
    long carried = run(600_000, bytesPerMilli, callBytes);

    assertThat(slowest).isLessThan(5_000);
    assertThat(carried).isGreaterThan(590_000L * bytesPerMilli);
  }

  @Test
  void aFastLinkSoonHasAllThreadsAndHasToShowItAgainAfterAPause() {
    long atFirst = link.limit();
    run(200, 1_000_000, 500_000);
    assertThat(link.limit()).isGreaterThan(THREADS * 500_000L);

    calls.forEach(call -> call.transfer().end(0));
    millis += 60_000;

    assertThat(link.free()).isEqualTo(atFirst);
  }

  private long run(long end, int bytesPerMilli, int callBytes) {
    long carried = 0;
    double share = 0;
    for (; millis < end; millis++) {
      while (calls.size() < THREADS && link.free() > 0) {
        calls.add(new Call(link.begin(callBytes), millis, share + callBytes));
      }
      share += (double) bytesPerMilli / calls.size();
      while (!calls.isEmpty() && calls.element().endsAtShare() <= share) {
        Call call = calls.remove();
        call.transfer().end(callBytes);
        carried += callBytes;
        slowest = Math.max(slowest, millis - call.begun());
      }
    }
    return carried;
  }

  private record Call(LinkCapacity.Transfer transfer, long begun, double endsAtShare) {}
}
