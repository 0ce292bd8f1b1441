package com.babelqueue.connect.source.servicebus;

import static com.babelqueue.connect.source.servicebus.OpenReceiver.LIMIT;
import static com.babelqueue.connect.source.servicebus.OpenReceiver.bodies;
import static com.babelqueue.connect.source.servicebus.OpenReceiver.body;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.emulator.servicebus.EntityOptions;
import com.babelqueue.connect.emulator.servicebus.ServiceBusEmulator;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.testbroker.servicebus.ServiceBusTestBroker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a link was asked for while messages were small does not fill the heap (SOURCE-3). */
class OverflowTest {
  private static final long FREE_BYTES = 1 << 20;
  private static final int LARGE = 100;
  private static final String PADDING = " ".repeat(250_000);

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void largeMessagesBehindSmallOnesComeWholeAndInTheirOrder(boolean sessions) throws Exception {
    EntityOptions options = EntityOptions.standard().withLockDuration(Duration.ofMinutes(5));
    try (ServiceBusTestBroker broker = ServiceBusTestBroker.on(ServiceBusEmulator.start())) {
      broker.createQueue("orders", sessions ? options.withSessions() : options);
      broker.send("orders", bodies(20));
      try (OpenReceiver receiver =
          OpenReceiver.of(
              broker, "orders", "servicebus.sessions.enabled", String.valueOf(sessions))) {
        receiver.get().accept(receiver.receiveWithRoom(20));
        assertThat(receiver.get().receive(1_000, FREE_BYTES, Duration.ZERO)).isEmpty();
        broker.send("orders", bodies(LARGE).stream().map(body -> body + PADDING).toList());
        Await.until("all are pushed", LIMIT, () -> broker.ready("orders") == 0);

        List<Delivery> all = new ArrayList<>();
        long end = System.nanoTime() + LIMIT.toNanos();
        while (all.size() < LARGE && System.nanoTime() < end) {
          List<Delivery> next = receiver.get().receive(1_000, FREE_BYTES, Duration.ofMillis(200));
          assertThat(next.size()).as("as many as fit into 17 MiB").isLessThanOrEqualTo(71);
          assertThat(receiver.get().accept(next)).isEmpty();
          all.addAll(next);
        }

        assertThat(all)
            .extracting(one -> OpenReceiver.body(one).replace(PADDING, "+"))
            .isEqualTo(bodies(LARGE).stream().map(body -> body + "+").toList());
        assertThat(all).extracting(Delivery::deliveryCount).isSubsetOf(1, sessions ? 1 : 2);
        assertThat(broker.unsettled("orders")).isZero();
      }
    }
  }
}
