package com.babelqueue.connect.sink.reinject;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.kafka.RetryTiers;
import com.babelqueue.connect.contract.GoldenFile;
import java.time.Clock;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Records that sinks of release 1.0.0 left in retry topics. */
class RetryGoldenTest {
  private final GoldenFile golden = GoldenFile.of("sink-retries-and-dead-letters");

  @ParameterizedTest
  @ValueSource(strings = {"retry", "raw retry"})
  void returnsToItsWorkTopicWithItsAttempts(String name) {
    Parcel parked = Parcel.at(golden.get(name + " topic"), 0, 0).value(golden.get(name + " value"));
    for (String header : golden.get(name + " headers").split(" ", -1)) {
      String[] nameAndValue = header.split("=", 2);
      parked.header(nameAndValue[0], nameAndValue[1]);
    }
    RetryTiers tiers = RetryTiers.parse("retry.tiers", List.of("5s"));

    ProducerRecord<byte[], byte[]> returned =
        new Reinjection(tiers, Set.of(), Clock.systemUTC())
            .decide(parked.partition(), parked.record())
            .target();

    assertThat(returned.topic()).isEqualTo("orders");
    assertThat(returned.value()).asString(UTF_8).isEqualTo(golden.get(name + " value"));
    assertThat(returned.headers().lastHeader("bq-attempts").value()).asString(UTF_8).isEqualTo("1");
    assertThat(returned.headers().lastHeader("tenant").value()).asString(UTF_8).isEqualTo("a");
    assertThat(returned.headers().headers("bq-delay")).isEmpty();
    assertThat(returned.headers().headers("bq-original-topic")).isEmpty();
  }
}
