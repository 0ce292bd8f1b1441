package com.babelqueue.connect.source.servicebus;

import static com.babelqueue.connect.contract.ConnectFixture.LIMIT;
import static com.babelqueue.connect.harness.RecordText.header;
import static com.babelqueue.connect.harness.RecordText.text;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;
import static org.assertj.core.api.Assertions.assertThat;

import com.azure.messaging.servicebus.ServiceBusClientBuilder;
import com.azure.messaging.servicebus.ServiceBusMessage;
import com.azure.messaging.servicebus.ServiceBusSenderClient;
import com.babelqueue.connect.contract.ConnectFixture;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.emulator.servicebus.EntityOptions;
import com.babelqueue.connect.emulator.servicebus.ServiceBusEmulator;
import com.babelqueue.connect.harness.TopicReader;
import com.babelqueue.connect.harness.WorkerSettings;
import com.babelqueue.connect.testbroker.servicebus.ServiceBusTestBroker;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** More busy sessions than slots, with the plugin jar in a worker and Kafka's six partitions. */
@SystemTest
class SessionTurnsIT {
  private static final String NAME = "devices";
  private static final int SESSIONS = 20;
  private static final int ROUNDS_OF_A_TURN = 80;

  /** How many messages each session has got; counted by the sending thread. */
  private final AtomicInteger rounds = new AtomicInteger();

  @ParameterizedTest
  @CsvSource({"2,false", "1,true"})
  void everySessionArrivesOnceAndInOrderAlsoOverAPause(int tasks, boolean exactlyOnce)
      throws Exception {
    ServiceBusEmulator emulator = ServiceBusEmulator.start();
    ScheduledExecutorService traffic = Executors.newSingleThreadScheduledExecutor();
    List<ConsumerRecord<byte[], byte[]>> records;
    try (ConnectFixture<ServiceBusTestBroker> fixture =
            ConnectFixture.start(
                ServiceBusTestBroker.on(emulator),
                exactlyOnce ? WorkerSettings::withExactlyOnce : worker -> worker);
        ServiceBusSenderClient sender =
            new ServiceBusClientBuilder()
                .connectionString(emulator.fixtureConnectionString())
                .sender()
                .queueName(NAME)
                .buildClient()) {
      connect(fixture, tasks, exactlyOnce);
      Future<?> sending =
          traffic.scheduleWithFixedDelay(() -> sendRound(sender), 0, 40, TimeUnit.MILLISECONDS);

      try (TopicReader reader = fixture.kafka().committedReader(NAME)) {
        readNewMessagesOfAllSessions(reader);
        fixture.rest().pause(NAME);
        fixture.rest().awaitState(NAME, "PAUSED", tasks, LIMIT);
        fixture.rest().resume(NAME);
        readNewMessagesOfAllSessions(reader);

        assertThat(sending).as("the traffic").isNotDone();
        traffic.shutdown();
        assertThat(traffic.awaitTermination(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        fixture.awaitEmpty(NAME);
        records = reader.readToEnd(LIMIT);
      }
    } finally {
      traffic.shutdownNow();
    }

    List<Integer> sent = IntStream.range(0, rounds.get()).boxed().toList();
    assertThat(bySession(records).values()).hasSize(SESSIONS).containsOnly(sent);
    assertThat(records)
        .map(record -> header(record, "servicebus.delivery.count"))
        .containsOnly("1");
  }

  private static void connect(
      ConnectFixture<ServiceBusTestBroker> fixture, int tasks, boolean exactlyOnce) {
    fixture.broker().createQueue(NAME, EntityOptions.standard().withSessions());
    fixture.kafka().createTopic(NAME, 6, Map.of());
    Map<String, String> settings = ConnectFixture.sourceSettings(fixture.broker(), NAME, NAME);
    settings.put("message.format", "raw");
    settings.put("kafka.key", "group");
    settings.put("headers.metadata", "true");
    settings.put("tasks.max", Integer.toString(tasks));
    settings.put("consumers.per.queue", Integer.toString(tasks));
    if (exactlyOnce) {
      settings.put("exactly.once.support", "required");
    }
    fixture.rest().put(NAME, settings);
    fixture.rest().awaitRunning(NAME, tasks, LIMIT);
  }

  private void sendRound(ServiceBusSenderClient sender) {
    String body = Integer.toString(rounds.getAndIncrement());
    sender.sendMessages(
        IntStream.range(0, SESSIONS)
            .mapToObj(i -> new ServiceBusMessage(body).setSessionId("device-" + i))
            .toList());
  }

  /** Each session must bring a message that is sent a whole turn from now, or later. */
  private void readNewMessagesOfAllSessions(TopicReader reader) {
    int round = rounds.get() + ROUNDS_OF_A_TURN;
    assertThat(
            sessionsWith(
                round, reader.readUntil(all -> sessionsWith(round, all) == SESSIONS, LIMIT)))
        .as("sessions that were read")
        .isEqualTo(SESSIONS);
  }

  private static long sessionsWith(int round, List<ConsumerRecord<byte[], byte[]>> records) {
    return bySession(records).values().stream().filter(numbers -> numbers.contains(round)).count();
  }

  private static Map<String, List<Integer>> bySession(
      List<ConsumerRecord<byte[], byte[]>> records) {
    return records.stream()
        .collect(
            groupingBy(
                record -> text(record.key()),
                mapping(record -> Integer.valueOf(text(record.value())), toList())));
  }
}
