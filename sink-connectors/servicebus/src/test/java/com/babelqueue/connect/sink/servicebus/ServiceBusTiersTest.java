package com.babelqueue.connect.sink.servicebus;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.SendProbe;
import com.babelqueue.connect.contract.SendProbe.Kind;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.emulator.servicebus.EntityOptions;
import com.babelqueue.connect.emulator.servicebus.ServiceBusEmulator;
import com.babelqueue.connect.emulator.servicebus.Tier;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.sink.OutboundMessage;
import com.babelqueue.connect.testbroker.servicebus.ServiceBusTestBroker;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The sizes and the quota of the tiers. */
@SystemTest
class ServiceBusTiersTest extends SenderFixture {
  @ParameterizedTest
  @CsvSource({"STANDARD, 262144", "PREMIUM, 1048576", "PREMIUM, 104857600"})
  void aThousandSmallRecordsTakeAFewTransfers(Tier tier, int messageBytes) throws Exception {
    openOn(tier, messageBytes);
    List<SendProbe> probes = numbered("orders", 0, 1_000);

    send(probes);

    assertThat(kinds(probes)).containsOnly(Kind.SENT);
    assertThat(emulator.transfers("orders")).isLessThanOrEqualTo(4);
  }

  @ParameterizedTest
  @CsvSource({"STANDARD, 262144", "PREMIUM, 1048576", "PREMIUM, 8388608"})
  void aRecordJustUnderTheLimitArrivesAndOneAtTheLimitIsRejected(Tier tier, int messageBytes)
      throws Exception {
    openOn(tier, messageBytes);
    List<SendProbe> probes = List.of(raw(1), raw(messageBytes - 200), raw(messageBytes), raw(2));

    send(probes);

    assertThat(kinds(probes)).containsExactly(Kind.SENT, Kind.SENT, Kind.REJECTED, Kind.SENT);
    assertThat(probes.get(2).outcome(LIMIT).reason()).isEqualTo("too_large");
    assertThat(take("orders", 3))
        .extracting(message -> message.getBody().toBytes().length)
        .containsExactly(1, messageBytes - 200, 2);
  }

  @Test
  void batchesStayWithinAMebibyteOnALinkForLargeMessages() throws Exception {
    openOn(Tier.PREMIUM, 100 << 20);
    List<SendProbe> probes = Stream.generate(() -> raw(100_000)).limit(30).toList();

    send(probes);

    assertThat(kinds(probes)).containsOnly(Kind.SENT);
    assertThat(emulator.transfers("orders")).isEqualTo(3);
  }

  @Test
  void aThrottledBatchIsSentWhenTheQuotaAllows() throws Exception {
    openOn(Tier.STANDARD, 256 << 10);
    deliver(numbered("orders", 0, 1_000).toArray(SendProbe[]::new));
    SendProbe late = probe("orders", 1_000);

    send(List.of(late));
    Await.until("it is throttled", LIMIT, () -> emulator.throttled() > 0);
    clock.advance(Duration.ofSeconds(1));

    // On a machine that stands still for seconds, the sender leaves it to the engine.
    if (late.outcome(LIMIT).kind() == Kind.RETRY) {
      deliver(SendProbe.of(late.message()));
    }
    assertThat(emulator.depth("orders")).isEqualTo(1_001);
    assertThat(emulator.connectionsOpened()).isEqualTo(1);
  }

  private void openOn(Tier tier, int messageBytes) throws Exception {
    broker.close();
    emulator = ServiceBusEmulator.start(tier, clock);
    broker = ServiceBusTestBroker.on(emulator);
    broker.createQueue("orders", EntityOptions.standard().withMaxMessageBytes(messageBytes));
    open("orders");
  }

  private static SendProbe raw(int bytes) {
    return SendProbe.of(OutboundMessage.to("orders", new byte[bytes], "t-0@0").build());
  }
}
