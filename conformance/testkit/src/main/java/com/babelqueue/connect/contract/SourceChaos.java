package com.babelqueue.connect.contract;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.TopicReader;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Test;

/** Every source under {@link Chaos}; a part of {@link SourceContract}. */
abstract class SourceChaos extends SourceTakeover {
  /** A task that stops in good order settles or hands back all it has. */
  private static final Set<Chaos.Fault> WITHOUT_DUPLICATES =
      Set.of(Chaos.Fault.PAUSE, Chaos.Fault.RESTART);

  @Test
  void nothingIsLostInChaos() throws Exception {

    Stage stage = stage();
    createOrderedQueue(broker, Chaos.NAME);
    stage.createTopic(Chaos.NAME);
    try (Chaos chaos = new Chaos(stage, broker, keepsOrder());
        TopicReader reader = stage.kafka().reader(Chaos.NAME)) {
      Map<String, String> settings = settings(Chaos.NAME, chaos.address());
      settings.putAll(ordered());
      settings.put("reconnect.backoff.max.ms", "1000");
      // Records are under way for long enough that a kill finds some that Kafka does not have yet.
      settings.put("producer.override.linger.ms", "300");
      settings.put("producer.override.batch.size", "1000000");
      chaos.connect(settings);
      chaos.run(new FromQueue(stage, reader));
    }
    stage.rest().delete(Chaos.NAME);
  }

  private final class FromQueue implements Chaos.Way {
    private final Stage stage;
    private final TopicReader reader;
    private int seen;

    private FromQueue(Stage stage, TopicReader reader) {
      this.stage = stage;
      this.reader = reader;
    }

    @Override
    public void feed(List<String> bodies) throws Exception {
      broker.send(Chaos.NAME, bodies);
    }

    @Override
    public List<byte[]> arrived() {
      List<ConsumerRecord<byte[], byte[]>> all =
          reader.readUntil(records -> records.size() > seen, Duration.ofMillis(500));
      List<byte[]> fresh =
          all.subList(seen, all.size()).stream().map(ConsumerRecord::value).toList();
      seen = all.size();
      return fresh;
    }

    @Override
    public long mayRepeat(Chaos.Fault fault) {
      return WITHOUT_DUPLICATES.contains(fault) ? 0 : repeatedByALoss();
    }

    /**
     * What a lost connection left locked comes again in its time. What was received and not settled
     * is in the queue again once the task has stopped.
     */
    @Override
    public void settled(int fed) throws Exception {
      Await.until("the queue is empty", LIMIT, () -> broker.unsettled(Chaos.NAME) == 0);
      reader.readUntil(records -> false, Duration.ofSeconds(3));
      stage.rest().stop(Chaos.NAME);
      stage.rest().awaitState(Chaos.NAME, "STOPPED", 0, LIMIT);
      assertThat(broker.ready(Chaos.NAME)).as("messages that were not settled").isZero();
    }
  }
}
