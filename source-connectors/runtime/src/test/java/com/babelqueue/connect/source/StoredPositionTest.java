package com.babelqueue.connect.source;

import static com.babelqueue.connect.source.TestSourceConfig.envelopesOnly;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.envelope.EnvelopeScanner;
import com.babelqueue.connect.source.engine.EngineWalk;
import com.babelqueue.connect.source.offsets.StoredOffset;
import com.babelqueue.connect.transforms.WrapPayload;
import java.math.BigInteger;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Queues that keep their messages (SOURCE-12), and offsets that an operator sets. */
class StoredPositionTest {
  private static final String[] LOGS = {"scripted.logs", "true"};

  /** Were it held like others, Connect would store that it was read when later ones have passed. */
  @Test
  void aLargeMessageKeepsItsPlaceAndIsReadWhenAllItsPartsAre() throws Exception {
    EngineWalk walk =
        EngineWalk.over(
            envelopesOnly("scripted.logs", "true", SourceConfig.MAX_RECORD_BYTES.key(), "2048"));
    walk.broker.sendOdd("x".repeat(3_000), reading -> reading.position(7));
    walk.broker.sendOdd(TestEnvelopes.numbered(1), reading -> reading.position(8));

    List<Object> next = new ArrayList<>();
    for (SourceRecord record : walk.poll()) {
      assertThat(record.sourcePartition()).isEqualTo(Map.of("queue", "q"));
      next.add(record.sourceOffset().get("next"));
    }

    assertThat(next).startsWith(7L).endsWith(8L, 9L).isSorted();
    assertThat(next.subList(0, next.size() - 2)).containsOnly(7L);
  }

  /** WrapPayload makes the id of it, by which consumers know a redelivery. */
  @Test
  void aMessageThatComesAgainIsWrappedWithTheSameId() throws Exception {
    EngineWalk walk = EngineWalk.over(envelopesOnly(SourceConfig.POISON_POLICY.key(), "forward"));
    for (String identity : List.of("m1", "m2", "m1")) {
      walk.broker.sendOdd("{}", reading -> reading.identity(identity));
    }
    walk.broker.sendOdd("{}", reading -> {});
    walk.broker.sendOdd("{}", reading -> {});
    List<String> ids = new ArrayList<>();
    try (WrapPayload<SourceRecord> wrap = new WrapPayload<>()) {
      wrap.configure(Map.of("urn", "urn:babel:a:b"));
      for (SourceRecord record : walk.poll()) {
        byte[] envelope = (byte[]) wrap.apply(record).value();
        ids.add(new EnvelopeScanner().scan(envelope).id());
      }
    }

    assertThat(ids).hasSize(5);
    assertThat(ids.get(2)).isEqualTo(ids.get(0));
    assertThat(ids.subList(1, 5)).doesNotHaveDuplicates();
  }

  @Test
  void whatWouldGoBackToItsQueueStopsTheTask() throws Exception {
    EngineWalk walk = EngineWalk.over(LOGS);
    walk.broker.sendOdd(
        "first section", reading -> reading.position(7).incomplete("several data sections"));

    assertThatThrownBy(walk::poll)
        .isInstanceOf(ConnectException.class)
        .hasMessageContaining("several data sections");
  }

  /** Other brokers would deliver again what was received and not processed. */
  @Test
  void whatTripsOverMessagesStopsTheTask() throws Exception {
    ScriptedStore store = new ScriptedStore();
    store.onLookUp =
        () -> {
          throw new IllegalStateException("odd");
        };
    TestTicker ticker = new TestTicker();
    EngineWalk walk = new EngineWalk(ticker, new ScriptedBroker(ticker), store, LOGS);
    walk.broker.sendOdd(TestEnvelopes.numbered(1), reading -> reading.position(7));

    assertThatThrownBy(walk::poll).isInstanceOf(ConnectException.class);
  }

  @ParameterizedTest
  @CsvSource({
    "poison.policy, reject",
    "oversize.policy, reject",
    "dropped.records, reject",
    "dropped.records, release",
    "consumers.per.queue, 2"
  })
  void whatMakesNoSenseWhereMessagesStayIsRefused(String key, String value) {
    List<String> blamed = new ArrayList<>();
    Map<String, String> settings = TestSourceConfig.settings(LOGS);
    StoredPosition.check(new TestSourceConfig(settings), (at, problem) -> blamed.add(at));
    assertThat(blamed).isEmpty();
    settings.put(key, value);

    StoredPosition.check(new TestSourceConfig(settings), (at, problem) -> blamed.add(at));

    assertThat(blamed).containsExactly(key);
  }

  @Test
  void anOperatorMayStoreWhereToReadOn() {
    Map<String, String> events = Map.of("queue", "events");

    alter(events, Map.of("next", 5));
    assertRefused(Map.of("queue", "evnets"), Map.of("next", 5));
    assertRefused(null, Map.of("next", 5));
    for (Object next : List.of("5", -5, 5.5, new BigInteger("99999999999999999999"))) {
      assertRefused(events, Map.of("next", next));
    }
    assertRefused(events, Map.of("offset", 5));
  }

  @Test
  void anOffsetInTheWrongPlaceIsRefused() {
    Map<String, Object> offset = new StoredOffset(7, 7, Instant.EPOCH, List.of("a")).toMap();
    for (Map<String, ?> partition :
        List.of(
            StoredOffset.partition("orders", 8),
            Map.of("queue", "orders"),
            Map.of("queue", 7),
            Map.of("queue", "orders", "next", 5),
            Map.of("topic", "orders/7"))) {
      assertThatThrownBy(() ->
              new ScriptedConnector()
                  .alterOffsets(TestSourceConfig.settings(), Map.of(partition, offset)))
          .isInstanceOf(ConnectException.class)
          .hasMessageContaining("orders/7");
    }
  }

  private static void assertRefused(Map<String, ?> partition, Map<String, ?> offset) {
    assertThatThrownBy(() -> alter(partition, offset))
        .isInstanceOf(ConnectException.class)
        .hasMessageContaining("{\"next\": 5000}");
  }

  private static void alter(Map<String, ?> partition, Map<String, ?> offset) {
    new ScriptedConnector()
        .alterOffsets(
            TestSourceConfig.settings("scripted.logs", "true", "scripted.queues", "orders,events"),
            Collections.singletonMap(partition, offset));
  }
}
