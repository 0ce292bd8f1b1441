package com.babelqueue.connect.source.servicebus;

import static org.assertj.core.api.Assertions.assertThat;

import com.azure.messaging.servicebus.ServiceBusMessage;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.emulator.servicebus.EntityOptions;
import com.babelqueue.connect.emulator.servicebus.ServiceBusEmulator;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.LogCapture;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.testbroker.servicebus.ServiceBusTestBroker;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One lost response neither stops a queue in silence nor disturbs its neighbour (SOURCE-13). */
@SystemTest
class LinkDeadlineTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  private final List<Delivery> received = new ArrayList<>();
  private final AtomicLong skipped = new AtomicLong();

  @ParameterizedTest
  @CsvSource({"put-token,false", "attach,false", "put-token,true"})
  void aLinkWhoseRequestGetsNoResponseIsReportedAndOpenedAgain(String request, boolean sessions)
      throws Exception {
    ServiceBusEmulator emulator = ServiceBusEmulator.start();
    try (ServiceBusTestBroker broker = ServiceBusTestBroker.on(emulator);
        LogCapture log = LogCapture.of("Queue mute cannot be read");
        ServiceBusReceiver receiver = open(broker, sessions)) {
      if (request.equals("attach")) {
        emulator.ignoreNextAttach("mute");
      } else {
        emulator.ignoreNextToken("mute");
      }

      Await.until(
          "the queue is reported", LIMIT, () -> receive(receiver) >= 20 && !log.lines().isEmpty());
      assertThat(received).extracting(Delivery::queue).containsOnly("busy");
      assertThat(receiver.unreadable().get("mute")).contains(request);

      skipped.set(Duration.ofSeconds(10).toNanos());
      Await.until(
          "it is read again",
          LIMIT,
          () -> receive(receiver) == 40 && receiver.unreadable().isEmpty());
      assertThat(received).extracting(Delivery::deliveryCount).containsOnly(1);
    }
  }

  private ServiceBusReceiver open(ServiceBusTestBroker broker, boolean sessions) throws Exception {
    for (String queue : List.of("mute", "busy")) {
      broker.createQueue(
          queue, sessions ? EntityOptions.standard().withSessions() : EntityOptions.standard());
      broker.send(
          queue,
          OpenReceiver.bodies(20).stream()
              .map(body -> new ServiceBusMessage(body).setSessionId("s"))
              .toArray(ServiceBusMessage[]::new));
    }
    ServiceBusSourceConfig config =
        OpenReceiver.config(
            broker,
            "mute,busy",
            "servicebus.operation.timeout.ms",
            "3000",
            "servicebus.sessions.max.concurrent",
            "1");
    ServiceBusReceiver receiver =
        new ServiceBusReceiver(config, Clock.systemUTC(), () -> System.nanoTime() + skipped.get());
    receiver.open();
    return receiver;
  }

  /** Returns how many messages have come so far. */
  private int receive(ServiceBusReceiver receiver) throws Exception {
    List<Delivery> more = receiver.receive(100, Long.MAX_VALUE, Duration.ofMillis(200));
    received.addAll(more);
    assertThat(receiver.accept(more)).isEmpty();
    return received.size();
  }
}
