package com.babelqueue.connect.broker.pulsar.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.apache.pulsar.client.api.PulsarClient;
import org.junit.jupiter.api.Test;

class ExistingTopicsClientTest {
  private static final Duration NETTYS_QUIET_PERIOD = Duration.ofSeconds(2);

  @Test
  void closesWithoutWaitingForNettysQuietPeriod() throws Exception {
    // A client connects with its first call only.
    ExistingTopicsClient client =
        ExistingTopicsClient.of(PulsarClient.builder().serviceUrl("pulsar://localhost:1"));
    long begun = System.nanoTime();

    client.close();

    assertThat(Duration.ofNanos(System.nanoTime() - begun)).isLessThan(NETTYS_QUIET_PERIOD);
    assertThat(client.eventLoopGroup().isShutdown()).isTrue();
  }
}
