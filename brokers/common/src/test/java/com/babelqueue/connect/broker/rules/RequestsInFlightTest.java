package com.babelqueue.connect.broker.rules;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.kafka.WorkerVersion;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RequestsInFlightTest {
  @ParameterizedTest
  @CsvSource({
    "5, required, 4.2.0, ''",
    "5, required, 3.9.2, .*above 1 on a worker before Kafka 4.2 .*KAFKA-15591.*",
    "5, requested, 4.2.0, .*above 1 can reorder.*KAFKA-15591.*",
    "1, required, 3.9.2, ''"
  })
  void severalRequestsNeedExactlyOnceAndANewWorker(
      String requests, String support, String worker, String warning) {
    Map<String, String> settings =
        Map.of(RequestsInFlight.IN_FLIGHT, requests, "exactly.once.support", support);

    assertThat(
            RequestsInFlight.warning(
                    new ConnectorSettings(settings), WorkerVersion.isBefore42(worker))
                .map(Finding::line)
                .orElse(""))
        .matches(warning);
  }
}
