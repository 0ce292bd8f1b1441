package com.babelqueue.connect.source.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.source.TestSourceConfig;
import com.babelqueue.connect.source.TestTicker;
import com.babelqueue.connect.source.offsets.DeliveryTracking;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.source.TransactionContext;
import org.junit.jupiter.api.Test;

/** When a record waits for others to share its transaction, and when one is aborted. */
class TransactionsTest {
  private final TestTicker ticker = new TestTicker();
  private final DeliveryTracking tracking =
      DeliveryTracking.of(
          new TestSourceConfig(TestSourceConfig.settings()), null, null, Clock.systemUTC());
  private final RecordHandoff handoff = new RecordHandoff(tracking, ticker);
  private final Transactions transactions =
      new Transactions(handoff, tracking, null, Map.of(), 2_000, ticker);

  /** The records come within 100 ms, and their commit takes 5 ms. */
  private Duration lingerAfter(int records) throws InterruptedException {
    for (int i = 0; i < records; i++) {
      handoff.add(List.of(RecordHandoffTest.message("m")));
    }
    ticker.advance(Duration.ofMillis(100));
    assertThat(transactions.poll(1_000)).hasSize(records);
    ticker.advance(Duration.ofMillis(5));
    return transactions.linger();
  }

  @Test
  void batchesLongerUnderLoadAndStopsWhenItIsOver() throws Exception {
    assertThat(lingerAfter(1)).isEqualTo(Duration.ofMillis(25));
    assertThat(lingerAfter(500)).isEqualTo(Duration.ofMillis(45));
    assertThat(lingerAfter(10)).isEqualTo(Duration.ofMillis(25));
  }

  @Test
  void nothingWaitsAfterABatchOfHalfTheMessagesInFlight() throws Exception {
    assertThat(lingerAfter(999)).isEqualTo(Duration.ofMillis(45));
    assertThat(lingerAfter(1_000)).isZero();
  }

  /** A pause within a batch leaves its last records in a transaction that is still open. */
  @Test
  void noCorrectionAbortsATransactionThatMayHoldRecords() throws Exception {
    // Another queue's offset is always due for a correction.
    DeliveryTracking correcting =
        proxy(
            DeliveryTracking.class,
            (self, method, arguments) ->
                method.getName().equals("corrections")
                    ? List.of(arguments[0])
                    : method.invoke(tracking, arguments));
    List<String> calls = new ArrayList<>();
    TransactionContext context =
        proxy(TransactionContext.class, (self, method, arguments) -> calls.add(method.getName()));
    Transactions own = new Transactions(handoff, correcting, context, Map.of(), 2_000, ticker);
    handoff.add(List.of(RecordHandoffTest.message("m")));
    ticker.advance(Duration.ofMillis(100));
    own.committed(own.poll(1_000).getFirst());

    own.poll(1_000);
    assertThat(calls).doesNotContain("abortTransaction");

    handoff.transactionEnded();
    own.poll(1_000);
    assertThat(calls).endsWith("abortTransaction");
  }

  private static <T> T proxy(Class<T> type, InvocationHandler calls) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, calls));
  }

  @Test
  void aRecordAfterAQuietTimeDoesNotWait() throws Exception {
    lingerAfter(1);
    ticker.advance(Duration.ofMillis(100));

    assertThat(transactions.poll(1_000)).isNull();
    ticker.advance(Duration.ofMillis(5));

    assertThat(transactions.linger()).isZero();
  }
}
