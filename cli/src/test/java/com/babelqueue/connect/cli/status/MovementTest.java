package com.babelqueue.connect.cli.status;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.cli.connector.ConnectorState;
import com.babelqueue.connect.cli.kafka.OffsetSnapshot;
import java.time.Clock;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.platform.commons.support.ReflectionSupport;

class MovementTest {
  /** {@code apply} waits longer for the first message of a sink that is not caught up. */
  @ParameterizedTest
  @CsvSource({
    "topics, orders, true",
    "topics.regex, orders-.*, true",
    "topics, ${env:TOPICS}, false",
    "topics.regex, ${env:TOPICS}, false"
  })
  void aSinkWithUnknownTopicsIsNotCaughtUp(String key, String value, boolean caughtUp) {
    OffsetSnapshot empty = ReflectionSupport.newInstance(OffsetSnapshot.class);
    ConnectorState sink =
        ConnectorState.ofFile(Map.of("name", "out", "connector.class", "RedisSink", key, value));

    assertThat(new Movement(empty, empty, Clock.systemUTC()).isCaughtUp(sink, Set.of()))
        .isEqualTo(caughtUp);
  }
}
