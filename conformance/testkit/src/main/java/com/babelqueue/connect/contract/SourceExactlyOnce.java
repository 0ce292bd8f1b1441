package com.babelqueue.connect.contract;

import static com.babelqueue.connect.contract.SourceTest.IN_FLIGHT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.harness.ProducerGate;
import com.babelqueue.connect.harness.TcpProxy;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.harness.TopicReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * The scenarios of {@link SourceContract} for SOURCE-10, which a connector promises with {@code
 * exactly.once.support=required}: who reads committed records sees each message once.
 *
 * <p>{@code -Dexactlyonce.kills} and {@code -Dexactlyonce.messages} make them as long as one likes.
 */
final class SourceExactlyOnce {

  private static final int KILLS = Integer.getInteger("exactlyonce.kills", 1);
  static final int MESSAGES = Integer.getInteger("exactlyonce.messages", 1_000);

  /** Dead letters and messages for a topic that a transform filters, with each kill. */
  private static final int ODD = 5;

  private static final List<String> QUEUES = List.of("once-a", "once-b");
  private static final String FILTERED = "once-filtered";
  private static final String AGAIN = "again";

  private final Random random = new Random(7);

  private final SourceContract contract;
  private final TestBroker broker;

  SourceExactlyOnce(SourceContract contract) {
    this.contract = contract;
    this.broker = contract.broker;
  }

  Map<String, String> exactlyOnce(String queues, InetSocketAddress at) {
    Map<String, String> settings = contract.settings(queues, at);
    settings.putAll(contract.shortLocks());
    settings.put("kafka.topic", "${queue}");
    settings.put("exactly.once.support", "required");
    settings.put("transaction.boundary", "connector");
    // It would not wait long enough for a broker of a busy machine.
    settings.put("validate.connection", "false");
    settings.put("reconnect.backoff.max.ms", "1000");
    // A worker that starts waits until the transactions of a killed one are over.
    settings.put("producer.override.transaction.timeout.ms", "15000");
    return settings;
  }

  /**
   * The worker dies while its link to the broker hangs, so that messages are in Kafka and not
   * settled; links are cut, and queues move to another task.
   */
  void eachMessageIsInKafkaOnceWhateverCrashes() throws Exception {
    List<TopicReader> readers = new ArrayList<>();
    List<TopicReader> deadLetters = new ArrayList<>();
    for (String queue : QUEUES) {
      broker.createQueue(queue);
      contract.exactlyOnceStage().createTopic(queue);
      contract.exactlyOnceStage().createTopic(queue + ".dlq");
      readers.add(contract.exactlyOnceStage().kafka().committedReader(queue));
      deadLetters.add(contract.exactlyOnceStage().kafka().committedReader(queue + ".dlq"));
    }
    broker.createQueue(FILTERED);
    try (TcpProxy proxy =
        TcpProxy.to(broker.address().getHostString(), broker.address().getPort())) {
      Map<String, String> settings =
          exactlyOnce(
              String.join(",", QUEUES) + "," + FILTERED,
              new InetSocketAddress(InetAddress.getLoopbackAddress(), proxy.port()));
      settings.put("transforms", "drop");
      settings.put("transforms.drop.type", "org.apache.kafka.connect.transforms.Filter");
      settings.put("transforms.drop.predicate", "unwanted");
      settings.put("predicates", "unwanted");
      settings.put(
          "predicates.unwanted.type",
          "org.apache.kafka.connect.transforms.predicates.TopicNameMatches");
      settings.put("predicates.unwanted.pattern", FILTERED);
      int fed = 0;
      for (int kill = 0; kill <= KILLS; kill++) {
        // Two tasks, then one, then two: some queue changes its task each time.
        settings.put("tasks.max", Integer.toString(2 - kill % 2));
        contract.exactlyOnceStage().rest().put("once", settings);
        int from = fed;
        fed = (int) ((kill + 1L) * MESSAGES / (KILLS + 1));
        feed(from, fed, kill);
        awaitRecords(readers, from + random.nextInt(fed - from));
        proxy.dropConnections();
        awaitRecords(readers, from + random.nextInt(fed - from));
        if (kill < KILLS) {
          proxy.stall();
          // Long enough for some records to be committed, which then cannot be settled.
          Thread.sleep(random.nextInt(300));
          contract.exactlyOnceStage().worker().kill();
          proxy.dropConnections();
          proxy.unstall();
          contract.exactlyOnceStage().worker().restart();
        }
      }

      awaitRecords(readers, fed);
      for (TopicReader letters : deadLetters) {
        letters.read((KILLS + 1) * ODD, Stage.LIMIT);
      }
      awaitAllSettled("once", List.of(QUEUES.get(0), QUEUES.get(1), FILTERED));
      for (int i = 0; i < QUEUES.size(); i++) {
        int first = i;
        List<Integer> sent = IntStream.range(0, fed).filter(n -> n % 2 == first).boxed().toList();
        // Each of the two names what is wrong; both lists together are too long to be printed.
        assertThat(numbers(readers.get(i)))
            .as("messages of %s", QUEUES.get(i))
            .doesNotHaveDuplicates()
            .hasSameElementsAs(sent);
        assertThat(bodies(deadLetters.get(i)))
            .as("dead letters of %s", QUEUES.get(i))
            .hasSize((KILLS + 1) * ODD)
            .doesNotHaveDuplicates();
      }
    } finally {
      readers.forEach(TopicReader::close);
      deadLetters.forEach(TopicReader::close);
    }
    contract.exactlyOnceStage().rest().delete("once");
  }

  private void feed(int from, int to, int kill) throws Exception {
    for (int i = 0; i < QUEUES.size(); i++) {
      int first = i;
      String queue = QUEUES.get(i);
      broker.send(
          queue,
          IntStream.range(from, to).filter(n -> n % 2 == first).mapToObj(Envelopes::of).toList());
      broker.send(
          queue,
          IntStream.range(0, ODD).mapToObj(n -> "{\"odd\":" + kill + "." + n + "}").toList());
    }
    broker.send(FILTERED, Envelopes.range(0, 2 * IN_FLIGHT));
  }

  private static void awaitRecords(List<TopicReader> readers, int count) {
    Await.until(
        count + " messages have arrived",
        Stage.LIMIT,
        () -> {
          int arrived = 0;
          for (TopicReader reader : readers) {
            arrived += reader.readUntil(all -> false, Duration.ofMillis(50)).size();
          }
          return arrived >= count;
        });
  }

  /**
   * What a lost connection left locked comes again in its time. What was received and not settled
   * is in its queue again once the tasks have stopped.
   */
  void awaitAllSettled(String connector, List<String> queues) throws Exception {
    for (String queue : queues) {
      Await.until("queue " + queue + " is empty", Stage.LIMIT, () -> broker.unsettled(queue) == 0);
    }
    contract.exactlyOnceStage().rest().stop(connector);
    contract.exactlyOnceStage().rest().awaitState(connector, "STOPPED", 0, Stage.LIMIT);
    for (String queue : queues) {
      assertThat(broker.ready(queue)).as("messages left in %s", queue).isZero();
    }
  }

  private static List<Integer> numbers(TopicReader reader) {
    return reader.readToEnd(Stage.LIMIT).stream().map(Envelopes::number).toList();
  }

  private static List<String> bodies(TopicReader reader) {
    return reader.readToEnd(Stage.LIMIT).stream()
        .map(record -> new String(record.value(), StandardCharsets.UTF_8))
        .toList();
  }

  /** The second one is received, and its worker dies before it is in Kafka. */
  void theSameMessageSentAgainOnPurposeArrivesAgain(Path folder) throws Exception {
    broker.createQueue(AGAIN);
    contract.exactlyOnceStage().createTopic(AGAIN);
    Map<String, String> settings = exactlyOnce(AGAIN, broker.address());
    // A transform that fails on a record without a time, as an empty one would be.
    settings.put("transforms", "route");
    settings.put("transforms.route.type", "org.apache.kafka.connect.transforms.TimestampRouter");
    settings.put("transforms.route.topic.format", "${topic}");

    Path gate = folder.resolve("gate");
    settings.putAll(ProducerGate.settings(gate));
    contract.exactlyOnceStage().rest().put(AGAIN, settings);
    try (TopicReader reader = contract.exactlyOnceStage().kafka().committedReader(AGAIN)) {
      broker.send(AGAIN, List.of(Envelopes.of(0)));
      reader.read(1, Stage.LIMIT);
      awaitOffset(AGAIN);
      Await.until(
          "its content means nothing any more", Stage.LIMIT, () -> !isNamedByItsContent(AGAIN));

      Files.createFile(gate);
      broker.send(AGAIN, List.of(Envelopes.of(0)));
      Await.until("it is received", Stage.LIMIT, () -> Files.readString(gate).equals(AGAIN));
      contract.exactlyOnceStage().worker().kill();
      assertThat(reader.readToEnd(Stage.LIMIT)).as("records at the kill").hasSize(1);
      Files.delete(gate);
      contract.exactlyOnceStage().worker().restart();

      List<ConsumerRecord<byte[], byte[]>> all = reader.read(2, Stage.LIMIT);
      assertThat(all.stream().map(Envelopes::number)).containsExactly(0, 0);
      awaitAllSettled(AGAIN, List.of(AGAIN));
      assertThat(reader.readToEnd(Stage.LIMIT)).hasSize(2);
    }
    contract.exactlyOnceStage().rest().delete(AGAIN);
  }

  /** With Connect's default boundary the offset goes on naming the first, which is settled. */
  void theSameBodyWithOtherHeadersSurvivesACrash(Path folder) throws Exception {
    String name = "ping";
    String body = "{\"ping\":1}";
    Stage stage = contract.exactlyOnceStage();
    broker.createQueue(name);
    stage.createTopic(name);
    Map<String, String> settings = exactlyOnce(name, broker.address());
    settings.put("transaction.boundary", "poll");
    settings.put("poison.policy", "forward");
    Path gate = folder.resolve("gate");
    settings.putAll(ProducerGate.settings(gate));
    stage.rest().put(name, settings);
    try (TopicReader reader = stage.kafka().committedReader(name)) {
      broker.send(name, NativeMessage.of(body, Map.of("sender", "first")));
      reader.read(1, Stage.LIMIT);
      awaitOffset(name);
      assumeTrue(isNamedByItsContent(name), "this broker numbers its messages");
      Await.until("it is acknowledged", Stage.LIMIT, () -> broker.unsettled(name) == 0);

      Files.createFile(gate);
      broker.send(name, NativeMessage.of(body, Map.of("sender", "second")));
      Await.until("it is received", Stage.LIMIT, () -> Files.readString(gate).equals(name));
      stage.worker().kill();
      Files.delete(gate);
      stage.worker().restart();

      // Comes behind the redelivery, so that a loss shows at once.
      broker.send(name, List.of("last"));
      Await.until("the last has arrived", Stage.LIMIT, () -> bodies(reader).contains("last"));
      Await.until("all are acknowledged", Stage.LIMIT, () -> broker.unsettled(name) == 0);
      assertThat(bodies(reader)).containsExactlyInAnyOrder(body, body, "last");
    } finally {
      stage.rest().delete(name);
    }
  }

  /** Connect lists a connector's first offset only some time after its record can be read. */
  private void awaitOffset(String connector) {
    Await.until(
        "its offset is stored",
        Stage.LIMIT,
        () -> !contract.exactlyOnceStage().rest().offsets(connector).isEmpty());
  }

  private boolean isNamedByItsContent(String connector) {
    return contract.exactlyOnceStage().rest().offsets(connector).stream()
        .anyMatch(offset -> String.valueOf(offset.offset().get("messages")).startsWith("~"));
  }
}
