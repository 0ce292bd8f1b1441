package com.babelqueue.connect.source.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Kafka's producer commits a transaction before it has sent the last records (CONNECT-36). */
class EarlyCommitTest {
  @ParameterizedTest
  @MethodSource("com.babelqueue.connect.source.engine.RefusalSimulation#seeds")
  void theMessagesStayAndArriveAfterARestart(int seed) throws Exception {
    SplittableRandom random = new SplittableRandom(seed);
    RefusalSimulation run =
        new RefusalSimulation("errors.tolerance", RefusalSimulation.any(random, "none", "all"));
    int filtered = RefusalSimulation.any(random, 0, 10, 59);
    int sent = RefusalSimulation.any(random, 0, 1, 50, 59);
    run.transactional = true;
    run.filtered = RefusalSimulation.records(number -> number < filtered);
    run.leftBehind = RefusalSimulation.records(number -> number >= sent);
    run.send("a", 30);
    run.send("b", 30);

    run.run(Duration.ofSeconds(5));

    assertThat(run.lost()).isSubsetOf(run.sent.subList(0, filtered));
    assertThat(run.failure).hasMessageContainingAll("before it had sent", "restart the task");

    run.leftBehind = attempt -> false;
    run.restart();
    run.run(Duration.ofSeconds(5));

    assertThat(run.records).containsExactlyInAnyOrderElementsOf(run.sent.subList(filtered, 60));
    assertThat(run.broker.messages).isEmpty();
  }
}
