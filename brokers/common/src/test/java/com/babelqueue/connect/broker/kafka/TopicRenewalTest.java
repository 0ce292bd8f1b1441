package com.babelqueue.connect.broker.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** How often a source that routes to many topics asks Kafka about them. */
class TopicRenewalTest {
  private final AtomicLong ticker = new AtomicLong();
  private final List<List<String>> lookups = new ArrayList<>();
  private final TopicFacts.BatchLookup kafka =
      topics -> {
        lookups.add(List.copyOf(topics));
        Map<String, TopicFacts> facts = new HashMap<>();
        topics.forEach(topic -> facts.put(topic, TopicFacts.EXISTING));
        return facts;
      };
  private final TopicStates states =
      new TopicStates(TopicFacts.Lookup.batched(kafka), () -> {}, () -> {}, ticker::get);

  @Test
  void renewsThousandsOfTopicsInAFewLookups() {
    for (int round = 0; round < 2; round++) {
      lookups.clear();
      for (int i = 0; i < 2_000; i++) {
        assertThat(states.of("topic-" + i)).isEqualTo(TopicFacts.EXISTING);
      }
      ticker.addAndGet(Duration.ofSeconds(30).toNanos());
    }

    assertThat(lookups.size()).isLessThan(10);
  }

  @Test
  void stopsRenewingATopicThatIsNoLongerUsed() {
    states.of("yesterday");
    for (int minute = 0; minute < 10; minute++) {
      states.of("today");
      ticker.addAndGet(Duration.ofMinutes(1).toNanos());
    }

    assertThat(lookups).last().isEqualTo(List.of("today"));
  }
}
