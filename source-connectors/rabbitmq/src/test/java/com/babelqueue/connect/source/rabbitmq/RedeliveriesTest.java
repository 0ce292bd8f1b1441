package com.babelqueue.connect.source.rabbitmq;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.message.NativeHeader;
import com.rabbitmq.client.Connection;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RedeliveriesTest {
  @ParameterizedTest
  @CsvSource({
    "3.13.7, 2, , 3",
    // The publisher copied a header from another broker.
    "4.2.5, 2, 50, 3",
    // One lost connection, and three nacks of another consumer.
    "4.3.0, 1, 4, 2",
    "4.10.1, 1, 4, 2",
    // Only nacks, up to and beyond the default limit.
    "4.3.5, , 20, 1",
    "4.4.2, , 25, 1",
    "4.4.2, 20, 45, 21",
    // The publisher copied the header, and a consumer nacked the message once.
    "4.4.2, 20, 1, 1",
    "unknown, 2, , 3",
    "4.3.5, , , 0"
  })
  void countsTheDeliveriesThatTheLimitCounts(
      String version, Long deliveryCount, Long acquiredCount, int expected) {
    List<NativeHeader> headers = new ArrayList<>();
    if (deliveryCount != null) {
      headers.add(new NativeHeader("x-delivery-count", deliveryCount));
    }
    if (acquiredCount != null) {
      headers.add(new NativeHeader("x-acquired-count", acquiredCount));
    }
    Connection connection =
        (Connection)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Connection.class},
                (proxy, method, arguments) -> Map.of("product", "RabbitMQ", "version", version));

    assertThat(Redeliveries.of(connection).deliveryCount(headers)).isEqualTo(expected);
  }
}
