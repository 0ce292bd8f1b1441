package com.babelqueue.connect.sink.artemis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.SendProbe;
import com.babelqueue.connect.contract.SendProbe.Kind;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.ClientTimeouts;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.testbroker.artemis.AmazonMqProfile;
import com.babelqueue.connect.testbroker.artemis.ClassicTestBroker;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The sink under the rules of Amazon MQ for ActiveMQ. */
@SystemTest
class AmazonMqSinkTest {
  @Test
  void writesMoreQueuesThanItMayHaveConnectionsBeforeAndAfterAFailover() throws Exception {
    try (ClassicTestBroker broker = ClassicTestBroker.start();
        AmazonMqProfile amazon = new AmazonMqProfile(broker)) {
      Map<String, String> settings = broker.sink("${meta.queue}", broker.address());
      settings.putAll(Map.of("name", "test", "topics", "t", "artemis.queue.allowed", "q*"));
      settings.putAll(amazon.connection());
      CompletableFuture<BrokerException> loss = new CompletableFuture<>();
      ArtemisSender sender =
          new ArtemisSender(new ArtemisSinkConfig(ClientTimeouts.generous(settings)));
      try {
        sender.open(loss::complete);
        sendToEachQueue(sender, 1);

        amazon.failOver();
        assertThat(loss.get(SenderFixture.LIMIT.toSeconds(), TimeUnit.SECONDS).isRetriable())
            .isTrue();
        sender.close();
        sender.open(failure -> {});
        sendToEachQueue(sender, 2);
      } finally {
        sender.close();
      }

      assertThat(broker.take("q" + AmazonMqProfile.CONNECTIONS, 2, SenderFixture.LIMIT))
          .extracting(NativeMessage::text)
          .containsExactly(Envelopes.of(1), Envelopes.of(2));
    }
  }

  private static void sendToEachQueue(ArtemisSender sender, int number) throws Exception {
    List<SendProbe> probes =
        IntStream.rangeClosed(0, AmazonMqProfile.CONNECTIONS)
            .mapToObj(n -> SendProbe.of("q" + n, Envelopes.of(number).getBytes(UTF_8), List.of()))
            .toList();
    sender.send(SenderFixture.sends(probes));
    for (SendProbe probe : probes) {
      assertThat(probe.outcome(SenderFixture.LIMIT).kind()).isEqualTo(Kind.SENT);
    }
  }
}
