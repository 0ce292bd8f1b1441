package com.babelqueue.connect.contract;

import com.babelqueue.connect.harness.NativeMessage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Every sink under {@link Chaos}; a part of {@link SinkContract}. */
abstract class SinkChaos extends SinkTest {
  @Test
  @Variant
  void nothingIsLostWhenAFrozenWorkerIsReplaced() throws Exception {
    takeOver(at -> settings(Takeover.NAME, at)).assertAtLeastOnce(keepsOrder());
  }

  @Test
  @EnabledIfSystemProperty(named = Chaos.MINUTES, matches = ".+")
  void nothingIsLostInChaos() throws Exception {
    create(Chaos.NAME);
    try (Chaos chaos = new Chaos(stage(), broker(), keepsOrder())) {
      chaos.connect(settings(Chaos.NAME, chaos.address()));
      chaos.run(new ToQueue());
    }
    rest().delete(Chaos.NAME);
  }

  private final class ToQueue implements Chaos.Way {
    private long fed;

    @Override
    public void feed(List<String> bodies) throws Exception {
      stage().feed(bodies.stream().map(this::record).toList());
      fed += bodies.size();
    }

    private ProducerRecord<byte[], byte[]> record(String body) {
      return Stage.record(Chaos.NAME, null, body, Map.of());
    }

    @Override
    public List<byte[]> arrived() throws Exception {
      // Not every broker counts right after a restart.
      int ready = Math.toIntExact(broker().ready(Chaos.NAME));
      return broker()
          .takeAlone(Chaos.NAME, Math.max(IN_FLIGHT, ready), Duration.ofMillis(500))
          .stream()
          .map(NativeMessage::body)
          .toList();
    }

    /** Without its worker or Kafka a sink cannot commit what the broker has confirmed. */
    @Override
    public long mayRepeat(Chaos.Fault fault) throws Exception {
      return switch (fault) {
        case PAUSE -> 0;
        case KILL, KAFKA -> fed - stage().committed(Chaos.NAME, Chaos.NAME);
        default -> IN_FLIGHT;
      };
    }

    @Override
    public void settled(int all) {
      stage().awaitCommitted(Chaos.NAME, Chaos.NAME, all);
    }
  }
}
