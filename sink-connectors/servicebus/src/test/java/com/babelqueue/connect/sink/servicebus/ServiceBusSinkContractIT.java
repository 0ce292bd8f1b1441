package com.babelqueue.connect.sink.servicebus;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.SinkContract;
import com.babelqueue.connect.contract.UnfitQueue;
import com.babelqueue.connect.emulator.servicebus.EntityOptions;
import com.babelqueue.connect.emulator.servicebus.Tier;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.servicebus.ServiceBusTestBroker;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The promises of every sink, with a queue without sessions on the Standard tier. */
class ServiceBusSinkContractIT extends SinkContract {
  /** With its envelope and properties, above what the queue takes. */
  private static final int BYTES = Tier.STANDARD.messageBytes() - 400;

  @Override
  protected TestBroker startBroker() {
    return ServiceBusTestBroker.start(Tier.STANDARD, EntityOptions.standard());
  }

  @Override
  protected boolean honoursDelays() {
    return true;
  }

  @Override
  protected Untakable untakable() {
    return new Untakable(Envelopes.of(1).replace("ğ ☕", "x".repeat(BYTES)), Map.of(), "too_large");
  }

  /** It takes no message without a session. */
  @Override
  protected UnfitQueue createUnfitQueue(TestBroker at, String name) throws Exception {
    ((ServiceBusTestBroker) at).createQueue(name, EntityOptions.standard().withSessions());
    return new UnfitQueue("servicebus.session.id");
  }

  /**
   * Azure documents that a time to live counts from the enqueued time, while its .NET client counts
   * from the creation time. Only a real namespace can tell whether the message expires at once.
   */
  @Test
  void aTimeToLiveBesideAnOldCreationTimeCountsFromTheSend() throws Exception {
    Map<String, String> old =
        Map.of("mq_timestamp", "2020-01-01T00:00:00Z", "mq_ttl_ms", "3600000");

    assertThat(deliverRaw("old", "still alive", old).text()).isEqualTo("still alive");
  }
}
