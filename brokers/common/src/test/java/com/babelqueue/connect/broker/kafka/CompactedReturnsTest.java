package com.babelqueue.connect.broker.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.BrokerException;
import java.time.Duration;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which retries and redrives may return to a compacted topic. */
class CompactedReturnsTest {
  private final BrokerException outage = BrokerException.outage("no response", null);

  /** The state of the topic prices; null while Kafka is unavailable. */
  private TopicState prices = TopicState.COMPACTED;

  private long nanos;

  private final CompactedReturns returns =
      new CompactedReturns(
          topic -> {
            if (prices == null) {
              throw outage;
            }
            return TopicFacts.unseen(topic.equals("prices") ? prices : TopicState.OPEN);
          },
          () -> nanos);

  @ParameterizedTest
  @CsvSource({"prices:shop", "''"})
  void refusesARetryThatWouldReplaceANewerValue(String sink) {
    assertThatThrownBy(() -> returns.prepare(keyed("prices.retry.1", sink)))
        .isInstanceOfSatisfying(BrokerException.class, e -> assertThat(e.isRetriable()).isFalse())
        .hasMessageContainingAll("retry.tiers", "Topic prices is compacted", "prices.return-to.");
  }

  @ParameterizedTest
  @CsvSource({
    "OPEN, prices.retry.1, prices:shop, 1",
    "UNKNOWN, prices.retry.1, prices:shop, 0",
    "COMPACTED, prices.retry.1, prices.return-to.shop:shop, 1",
    "COMPACTED, prices.dlq, prices:shop, 1",
    "COMPACTED, prices, prices:shop, 0"
  })
  void namesTheSinkOnlyWhereTheOriginalStays(
      TopicState state, String topic, String sink, int headers) throws Exception {
    prices = state;

    assertThat(returns.prepare(keyed(topic, sink)).headers()).hasSize(headers);
  }

  @Test
  void anOutageDelaysARetryOnlyUntilTheTopicHasBeenSeen() throws Exception {
    ProducerRecord<byte[], byte[]> retry = keyed("prices.retry.1", "prices:shop");
    prices = null;
    assertThatThrownBy(() -> returns.prepare(retry)).isSameAs(outage);

    prices = TopicState.OPEN;
    assertThat(returns.prepare(retry)).isSameAs(retry);

    prices = null;
    nanos += Duration.ofHours(1).toNanos();
    assertThat(returns.prepare(retry)).isSameAs(retry);
  }

  private static ProducerRecord<byte[], byte[]> keyed(String topic, String sink) {
    ProducerRecord<byte[], byte[]> record =
        new ProducerRecord<>(topic, new byte[] {1}, new byte[] {2});
    record.headers().add("bq-sink", sink.getBytes(UTF_8));
    return record;
  }
}
