package com.babelqueue.connect.contract;

import static com.babelqueue.connect.contract.SourceTest.IN_FLIGHT;

import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.ConnectWorkerProcess;
import com.babelqueue.connect.harness.ProducerGate;
import com.babelqueue.connect.harness.TcpProxy;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.harness.TopicReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** The scenarios of {@link SourceContract} that run a source in a {@link Takeover}. */
final class SourceTakeover {

  private final SourceContract contract;
  private final TestBroker broker;

  SourceTakeover(SourceContract contract) {
    Variants.assumeFullForm(contract.getClass());
    this.contract = contract;
    this.broker = contract.broker;
  }

  /** Creates an ordered queue, and returns the settings with which its locks expire soon. */
  private Map<String, String> createQueueWithShortLocks(String name) throws Exception {
    Optional<Map<String, String>> locking =
        contract.createLockingQueue(broker, name, Duration.ofSeconds(10));
    if (locking.isPresent()) {
      return locking.get();
    }
    contract.createOrderedQueue(broker, name);
    return contract.shortLocks();
  }

  void nothingIsLostWhenAFrozenWorkerIsReplaced(Path folder) throws Exception {
    takeOver(contract.stage(), Takeover.NAME, Map.of(), folder)
        .assertAtLeastOnce(contract.keepsOrderInATakeover(false));
  }

  void eachMessageIsInKafkaOnceWhenAFrozenWorkerIsReplaced(Path folder) throws Exception {
    Map<String, String> exactlyOnce =
        Map.of("exactly.once.support", "required", "transaction.boundary", "connector");
    takeOver(contract.exactlyOnceStage(), Takeover.NAME + "-once", exactlyOnce, folder)
        .assertExactlyOnce(contract.keepsOrderInATakeover(true));
  }

  private Arrivals takeOver(Stage stage, String name, Map<String, String> more, Path folder)
      throws Exception {
    Map<String, String> locks = createQueueWithShortLocks(name);
    stage.createTopic(name);
    Path gate = folder.resolve("gate");
    try (TcpProxy proxy = TcpProxy.to(broker.address());
        TopicReader reader = stage.kafka().committedReader(name)) {
      Map<String, String> settings = contract.settings(name, proxy.address());
      settings.putAll(contract.ordered());
      settings.putAll(locks);
      settings.putAll(ProducerGate.settings(gate));
      settings.putAll(more);
      Takeover takeover =
          new Takeover(name, stage, proxy, new QueueToTopic(stage, broker, name, reader));
      return takeover.run(
          settings,
          // Without capacity, and with a backlog behind what it holds.
          workers -> hold(takeover, workers, gate, 3 * IN_FLIGHT, false),
          // With a receive call open, whose failure has it reconnect as soon as it resumes.
          workers -> hold(takeover, workers, gate, IN_FLIGHT / 2, true));
    }
  }

  /**
   * Holds up the task's producer at one message, and has so many more follow. The gate tells which
   * worker has the task; Connect's status may lag behind a rebalance.
   */
  private static Takeover.Holding hold(
      Takeover takeover,
      List<ConnectWorkerProcess> workers,
      Path gates,
      int more,
      boolean reconnects)
      throws Exception {
    Function<ConnectWorkerProcess, Path> gate = worker -> ProducerGate.of(gates, worker.pid());
    for (ConnectWorkerProcess worker : workers) {
      Files.createFile(gate.apply(worker));
    }
    takeover.feed(1);
    ConnectWorkerProcess held =
        Await.value(
            "the producer is held up",
            Takeover.LIMIT,
            () -> {
              takeover.restartIfFenced();
              return workers.stream()
                  .filter(one -> gate.apply(one).toFile().length() > 0)
                  .findAny();
            });
    Files.delete(gate.apply(workers.get(1 - workers.indexOf(held))));
    takeover.feed(more);
    // A task goes on receiving for a second after Connect's last poll; the freeze falls into that.
    Thread.sleep(300);
    return new Takeover.Holding(held, () -> Files.delete(gate.apply(held)), reconnects);
  }
}
