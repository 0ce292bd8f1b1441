package com.babelqueue.connect.cli.worker;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpClient;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WorkerTest {
  /** A worker's id has no scheme, and the user's credentials go to it. */
  @ParameterizedTest
  @CsvSource({
    "https://a.test/connect, b.test:8083, https://b.test:8083",
    "http://a.test:8083, [::1]:8084, http://[::1]:8084"
  })
  void aPeerHasTheSchemeThatTheUserGave(String given, String id, String peer) {
    Duration limit = Duration.ofSeconds(1);
    Worker worker = new Worker(HttpClient.newHttpClient(), given, "dummy", limit);

    assertThat(worker.peer(id, limit).address()).isEqualTo(peer);
  }
}
