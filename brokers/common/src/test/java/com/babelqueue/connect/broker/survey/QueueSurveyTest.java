package com.babelqueue.connect.broker.survey;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.metrics.SkipReason;
import com.babelqueue.connect.broker.survey.QueueFacts.State;
import com.babelqueue.connect.broker.survey.QueueFacts.Subscription;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QueueSurveyTest {
  private final QueueSurvey survey = new QueueSurvey();

  @Test
  void tenThousandQueuesAreCountedAndOnlySomeTravel() {
    survey.expand("q*", IntStream.range(0, 10_000).mapToObj(i -> "q" + i).toList());
    IntStream.range(0, 4_000).forEach(i -> survey.skip("q" + i, SkipReason.EXCLUDED));
    survey.add(new QueueFacts("q" + "x".repeat(1_000_000), State.EXISTS));

    SurveyResult result = survey.result();

    assertThat(result.queueCount()).isEqualTo(6_001);
    assertThat(result.skippedCount()).isEqualTo(4_000);
    assertThat(result.used()).hasSize(1_000);
    assertThat(result.json().at("/queues/1999/skip_reason").asString()).isEqualTo("excluded");
    assertThat(result.json().toString()).hasSizeLessThan(200_000);
  }

  @Test
  void theLimitOnSubscriptionsDropsNoneThatAWarningNeeds() {
    QueueFacts topic = new QueueFacts("events", State.EXISTS);
    topic.subscriptions =
        IntStream.range(100, 300).mapToObj(i -> new Subscription("s" + i)).toList();
    topic.subscriptions.get(199).sessions = true;
    topic.subscribe("z", "first");

    survey.add(topic);

    assertThat(topic.subscriptions)
        .hasSize(50)
        .extracting(one -> one.name)
        .startsWith("z", "s299", "s100");
    assertThat(topic.moreSubscriptions).isEqualTo(151);
  }

  @ParameterizedTest
  @CsvSource({
    "ordrs, orders",
    "Orders, orders",
    "default, queue:default",
    "shard-2,",
    "payments,",
    "ours,"
  })
  void findsTheNameThatMayHaveBeenMeant(String missing, String similar) {
    survey.add(new QueueFacts(missing, State.CREATED));
    survey.add(new QueueFacts("hours", State.EXISTS));

    survey.suggest("a listing", () -> List.of("orders", "queue:default", "shard-1", "hours"));

    assertThat(survey.result().queues().getFirst().similar).isEqualTo(similar);
  }
}
