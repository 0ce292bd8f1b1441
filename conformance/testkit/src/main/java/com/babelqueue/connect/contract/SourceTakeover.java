package com.babelqueue.connect.contract;

import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.ProducerGate;
import com.babelqueue.connect.harness.TcpProxy;
import com.babelqueue.connect.harness.TopicReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every source in a {@link Takeover}; a part of {@link SourceContract}. */
abstract class SourceTakeover extends SourceExactlyOnce {
  /**
   * Whether the order also holds when a frozen worker is replaced; as {@link #keepsOrder} by
   * default. docs/guarantees.md names each exception.
   */
  protected boolean keepsOrderInATakeover(boolean exactlyOnce) {
    return keepsOrder();
  }

  /** Creates an ordered queue, and returns the settings with which its locks expire soon. */
  Map<String, String> createQueueWithShortLocks(String name) throws Exception {
    createOrderedQueue(broker, name);
    return shortLocks();
  }

  @Test
  @Variant
  void nothingIsLostWhenAFrozenWorkerIsReplaced(@TempDir Path folder) throws Exception {
    takeOver(stage(), Takeover.NAME, Map.of(), folder)
        .assertAtLeastOnce(keepsOrderInATakeover(false));
  }

  @Test
  @Variant
  void eachMessageIsInKafkaOnceWhenAFrozenWorkerIsReplaced(@TempDir Path folder) throws Exception {
    Map<String, String> exactlyOnce =
        Map.of("exactly.once.support", "required", "transaction.boundary", "connector");
    takeOver(exactlyOnceStage(), Takeover.NAME + "-once", exactlyOnce, folder)
        .assertExactlyOnce(keepsOrderInATakeover(true));
  }

  private Arrivals takeOver(Stage stage, String name, Map<String, String> more, Path folder)
      throws Exception {
    Map<String, String> locks = createQueueWithShortLocks(name);
    stage.createTopic(name);
    Path gate = folder.resolve("gate");
    try (TcpProxy proxy = TcpProxy.to(broker.address());
        TopicReader reader = stage.kafka().committedReader(name)) {
      Map<String, String> settings = settings(name, proxy.address());
      settings.putAll(ordered());
      settings.putAll(locks);
      settings.putAll(ProducerGate.settings(gate));
      settings.putAll(more);
      Takeover takeover =
          new Takeover(name, stage, proxy, new QueueToTopic(stage, broker, name, reader));
      return takeover.run(
          settings,
          // Without capacity, and with a backlog behind what it holds.
          worker -> hold(takeover, ProducerGate.of(gate, worker.pid()), 3 * IN_FLIGHT, false),
          // With a receive call open, whose failure has it reconnect as soon as it resumes.
          worker -> hold(takeover, ProducerGate.of(gate, worker.pid()), IN_FLIGHT / 2, true));
    }
  }

  /** Holds up the task's producer at one message, and has so many more follow. */
  private static Takeover.Holding hold(Takeover takeover, Path gate, int more, boolean reconnects)
      throws Exception {
    Files.createFile(gate);
    takeover.feed(1);
    Await.until("the producer is held up", Takeover.LIMIT, () -> Files.size(gate) > 0);
    takeover.feed(more);
    // A task goes on receiving for a second after Connect's last poll; the freeze falls into that.
    Thread.sleep(300);
    return new Takeover.Holding(() -> Files.delete(gate), reconnects);
  }
}
