package com.babelqueue.connect.source.servicebus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.azure.messaging.servicebus.ServiceBusMessage;
import com.azure.messaging.servicebus.ServiceBusReceiverClient;
import com.azure.messaging.servicebus.models.DeadLetterOptions;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.emulator.servicebus.EntityOptions;
import com.babelqueue.connect.emulator.servicebus.ServiceBusEmulator;
import com.babelqueue.connect.testbroker.servicebus.ServiceBusTestBroker;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Only a producer's own time to live becomes a message's property. */
@SystemTest
class TimeToLiveTest {
  private static final Duration OF_ENTITY = Duration.ofHours(1);
  private static final Duration OWN = Duration.ofMinutes(1);
  private static final EntityOptions LIMITED = EntityOptions.standard().withTimeToLive(OF_ENTITY);

  private static ServiceBusEmulator emulator;
  private static ServiceBusTestBroker broker;

  @BeforeAll
  static void startEmulator() {
    emulator = ServiceBusEmulator.start();
    broker = ServiceBusTestBroker.on(emulator);
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  @Test
  void dropsAQueuesDefaultFromTheFirstMessageOn() throws Exception {
    broker.createQueue("live", LIMITED);
    broker.send("live", living(OF_ENTITY), living(OWN));

    assertThat(timesToLive("live", 2)).containsExactly(null, OWN.toMillis());
  }

  @Test
  void dropsASubscriptionsDefault() throws Exception {
    emulator.createTopic("events");
    String subscription = emulator.createSubscription("events", "all", LIMITED);
    broker.send("events", living(OF_ENTITY), living(OWN));

    assertThat(timesToLive(subscription, 2)).containsExactly(null, OWN.toMillis());
  }

  @Test
  void dropsWhatExpiredAndTheDefaultOfOtherDeadLetters() throws Exception {
    broker.createQueue("dead", LIMITED);
    broker.send("dead", living(OWN), living(OF_ENTITY), living(OWN));
    try (ServiceBusReceiverClient receiver = broker.receiver("dead")) {
      for (String reason : List.of("TTLExpiredException", "poison", "poison")) {
        receiver.deadLetter(
            receiver.receiveMessages(1).iterator().next(),
            new DeadLetterOptions().setDeadLetterReason(reason));
      }
    }

    assertThat(timesToLive("dead" + ServiceBusTestBroker.DEAD_LETTERS, 3))
        .containsExactly(null, null, OWN.toMillis());
  }

  @Test
  void withoutManageEveryTimeToLiveIsOnlyMetadata() throws Exception {
    broker.createQueue("listened", LIMITED);
    broker.send("listened", living(OF_ENTITY), living(OWN));
    String setting = broker.administrator().userSetting();
    String listener = broker.administrator().login(List.of("Listen")).get(setting);

    try (OpenReceiver receiver =
        OpenReceiver.of(
            broker,
            "listened",
            "servicebus.management.url",
            broker.managementUrl(),
            setting,
            listener)) {
      assertThat(receiver.receiveAll(2))
          .extracting(
              delivery -> delivery.properties().ttlMillis(),
              delivery -> NativeHeader.valueOf(delivery.metadata(), "servicebus.ttl.ms"))
          .containsExactly(tuple(null, OF_ENTITY.toMillis()), tuple(null, OWN.toMillis()));
    }
  }

  /** Service Bus shortens a longer time to live, so this one is an earlier default. */
  @Test
  void dropsATimeToLiveAboveTheDefault() throws Exception {
    broker.createQueue("lowered", LIMITED);
    broker.send("lowered", living(OF_ENTITY.multipliedBy(2)));

    assertThat(timesToLive("lowered", 1)).containsExactly((Long) null);
  }

  /** Service Bus writes an entity's default into the same field as a producer's value. */
  private static ServiceBusMessage living(Duration timeToLive) {
    return new ServiceBusMessage("{}").setTimeToLive(timeToLive);
  }

  private static List<Long> timesToLive(String entity, int count) throws Exception {
    try (OpenReceiver receiver =
        OpenReceiver.of(broker, entity, "servicebus.management.url", broker.managementUrl())) {
      return receiver.receiveAll(count).stream()
          .map(delivery -> delivery.properties().ttlMillis())
          .toList();
    }
  }
}
