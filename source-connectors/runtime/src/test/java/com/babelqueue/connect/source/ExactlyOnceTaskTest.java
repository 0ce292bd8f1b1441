package com.babelqueue.connect.source;

import static com.babelqueue.connect.source.ScriptedTask.IN_KAFKA;
import static com.babelqueue.connect.source.ScriptedTask.PATIENCE;
import static com.babelqueue.connect.source.TestSourceConfig.envelopesOnly;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.source.offsets.TransactionsOfConnect;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTaskContext;
import org.apache.kafka.connect.source.TransactionContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The whole task as a worker with exactly-once support calls it (SOURCE-10). */
class ExactlyOnceTaskTest {
  private final ScriptedBroker broker =
      new ScriptedBroker(System::nanoTime).withSettlementBatch(50);
  private final ScriptedTask task = new ScriptedTask(broker);

  @AfterEach
  void stop() {
    task.stop();
  }

  /** CONNECT-15: {@code commit} after each poll is all that such a worker says of them. */
  @Test
  void whatAnExactlyOnceWorkerDropsWithoutAWordDoesNotStopTheTask() throws Exception {
    broker.sendMany(100);
    task.start(TestSourceConfig.settings(SourceConfig.MAX_IN_FLIGHT_MESSAGES.key(), "20"));

    for (int i = 0; i < PATIENCE && broker.settledBodies().size() < 100; i++) {
      task.pollOnce();
      task.commit();
    }

    assertThat(broker.settledBodies()).hasSize(100);
  }

  @Test
  void aCommitDecidesNothingOfTheLastBatchNorOfATaskThatStops() throws Exception {
    broker.sendMany(5);
    task.start(TestSourceConfig.settings());
    List<SourceRecord> records = new ArrayList<>();
    while (records.size() < 5) {
      records.addAll(task.pollSome());
      // A worker that is paused commits while the rest of a batch waits to be sent again.
      task.commit();
    }
    task.pollOnce();
    task.commit();

    task.stop();

    assertThat(broker.readyCount()).isEqualTo(5);
  }

  /**
   * CONNECT-21: one that stays open would do so while the connector is paused. CONNECT-15: after a
   * batch that a transform dropped only the end of the next, empty one tells so.
   */
  @Test
  void eachPollEndsATransactionWhateverCame() throws Exception {
    broker.sendMany(30);
    AtomicInteger commits = new AtomicInteger();
    task.initialize(worker(Map.of("commitTransaction", commits::incrementAndGet)));
    task.start(TestSourceConfig.settings(SourceConfig.MAX_BATCH_RECORDS.key(), "10"));

    int polls = 0;
    for (int last = 1, seen = 0; seen < 30 || last > 0; seen += last) {
      last = task.pollOnce().size();
      assertThat(commits).hasValue(++polls);
    }
  }

  /** CONNECT-23. A transform may fail on an empty record, and a compacted topic needs a key. */
  @ParameterizedTest
  @CsvSource({"'',none,true", "some,none,false", "'',id,false"})
  void theOffsetOfAQuietQueueIsStoredAnewInAnAbortedTransaction(
      String transforms, String key, boolean empty) throws Exception {
    broker.numberNothing();
    broker.sendMany(1);
    AtomicInteger aborts = new AtomicInteger();
    task.initialize(worker(Map.of("abortTransaction", aborts::incrementAndGet)));
    task.start(
        TestSourceConfig.settings(
            envelopesOnly(
                "exactly.once.support", "required", "transforms", transforms, "kafka.key", key)));
    SourceRecord record = task.pollSome().getFirst();
    assertThat(record.sourceOffset().get("messages")).isNotEqualTo("");
    task.commitRecord(record, IN_KAFKA);

    List<SourceRecord> updates = new ArrayList<>();
    while (broker.settledBodies().isEmpty()) {
      updates.addAll(task.pollOnce());
    }
    for (int left = PATIENCE; left > 0 && updates.isEmpty(); left--) {
      updates.addAll(task.pollOnce());
    }

    assertThat(aborts).hasValue(1);
    assertThat(updates).hasSize(1);
    updates.forEach(update -> {
      assertThat(update.sourceOffset().get("messages")).isEqualTo("");
      assertThat(update.topic()).isEqualTo(record.topic());
      assertThat(update.key()).isEqualTo(record.key());
      assertThat(update.value()).isEqualTo(empty ? null : record.value());
      task.commitRecord(update, IN_KAFKA);
    });
  }

  /** CONNECT-36: not one record is reported, as if a filter had dropped them all. */
  @Test
  void aTransactionThatLeftItsRecordsBehindFailsTheTask() throws Exception {
    broker.sendMany(1);
    task.start(TestSourceConfig.settings());

    new TransactionsOfConnect().abort(List.copyOf(task.pollSome()));
    task.commit();

    assertThatThrownBy(task::pollOnce).hasMessageContaining("restart the task");
    task.stop();
    assertThat(broker.readyCount()).isOne();
  }

  /** Where it takes all the capacity, an equal message may wait behind it unseen. */
  @ParameterizedTest
  @CsvSource({"1000000,true", "1024,false"})
  void aLoneMessageWithoutAnIdIsNamedOnlyIfAnotherCouldHaveCome(String bytes, boolean named)
      throws Exception {
    broker.numberNothing();
    broker.sendOdd("a".repeat(2_000), delivery -> delivery.messageId(null));
    task.initialize(worker(Map.of()));
    task.start(
        TestSourceConfig.settings(
            "identical.messages",
            "may-lose",
            "exactly.once.support",
            "required",
            "transaction.boundary",
            "connector",
            "message.format",
            "raw",
            "max.in.flight.bytes",
            bytes));

    String messages = (String) task.pollSome().getFirst().sourceOffset().get("messages");

    assertThat(!messages.isEmpty()).isEqualTo(named);
  }

  @Test
  void exactlyOnceFailsOnAWorkerWithoutTransactions() throws Exception {
    broker.sendMany(3);
    task.initialize(worker(Map.of()));
    task.start(TestSourceConfig.settings(envelopesOnly("exactly.once.support", "required")));
    List<SourceRecord> records = task.pollSome();

    // Without transactions the producer's thread reports records.
    Thread producer = new Thread(() -> task.commitRecord(records.getFirst(), IN_KAFKA));
    producer.start();
    producer.join();

    assertThatThrownBy(task::pollOnce)
        .isInstanceOf(ConnectException.class)
        .hasMessageContaining("exactly.once.source.support");
    task.stop();
    assertThat(broker.readyCount()).isEqualTo(3);
  }

  /** What a worker with exactly-once support gives to a task; not all of it is in Kafka 3.9. */
  private static SourceTaskContext worker(Map<String, Supplier<?>> transactions) {
    return proxy(
        SourceTaskContext.class,
        Map.of(
            "offsetStorageReader",
            TransactionsOfConnect::new,
            "transactionContext",
            () -> proxy(TransactionContext.class, transactions)));
  }

  private static <T> T proxy(Class<T> type, Map<String, Supplier<?>> methods) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (self, method, arguments) -> {
              Object answer = methods.getOrDefault(method.getName(), () -> null).get();
              return method.getReturnType() == void.class ? null : answer;
            }));
  }
}
