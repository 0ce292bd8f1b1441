package com.babelqueue.connect.broker.retry;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.definition.ConfigSection;
import com.babelqueue.connect.broker.definition.ConnectionKeys;
import com.babelqueue.connect.broker.metrics.TaskState;
import com.babelqueue.connect.harness.LogCapture;
import com.babelqueue.connect.logging.EscapingLogger;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReconnectorTest {
  private final BrokerException away = BrokerException.outage("connection refused", null);
  private final BrokerException refused =
      BrokerException.misconfigured("password", "login refused", null);

  private final AtomicLong nanos = new AtomicLong();
  private final Reconnector reconnector =
      new Reconnector(
          "rotated-0",
          Backoff.of(patientSettings(), () -> 0),
          new RepeatedWarnings(EscapingLogger.of(ReconnectorTest.class), nanos::get),
          new TaskState(nanos::get) {},
          nanos::get);

  private static AbstractConfig patientSettings() {
    ConfigDef definition = new ConfigDef();
    ConnectionKeys.addTo(new ConfigSection(definition, "Connection"));
    return new AbstractConfig(definition, Map.of("fatal.after.ms", "3600000"), false);
  }

  @Test
  void eachCauseOfAnOutageIsLoggedAtOnceAndThenEveryMinute() {
    try (LogCapture log = LogCapture.of("WARN ")) {
      for (int second = 0; second < 70; second++) {
        reconnector.lost(second < 10 || second == 20 ? away : refused, "");
        nanos.addAndGet(Duration.ofSeconds(1).toNanos());
      }

      assertThat(log.lines())
          .filteredOn(line -> line.contains("rotated-0"))
          .satisfiesExactly(
              line -> assertThat(line).endsWith("tries again: connection refused"),
              line -> assertThat(line).endsWith("10 s and 11 attempts: password: login refused"),
              line -> assertThat(line).endsWith("60 s and 61 attempts: password: login refused"));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anIdleConnectionEndsAnOutageUnlessOnlyMessagesCauseIt(boolean ofMessages) {
    reconnector.lost(ofMessages ? refused.onlyWithMessages() : refused, "");
    reconnector.opened();
    nanos.addAndGet(Duration.ofHours(1).toNanos());

    reconnector.check();
    assertThat(reconnector.isInOutage()).isEqualTo(ofMessages);

    reconnector.works();
    assertThat(reconnector.isInOutage()).isFalse();
  }
}
