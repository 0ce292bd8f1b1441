package com.babelqueue.connect.harness;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class FailedTasksTest {
  private static final Duration INTERVAL = Duration.ofMillis(20);
  private final AtomicInteger requests = new AtomicInteger();
  private HttpServer worker;
  private ConnectRest rest;

  @BeforeEach
  void startAWorkerWhoseConnectorBrokenHasFailed() throws IOException {
    worker = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    worker.createContext(
        "/",
        call -> {
          String state = call.getRequestURI().getPath().contains("broken") ? "FAILED" : "RUNNING";
          call.sendResponseHeaders(200, 0);
          call.getResponseBody()
              .write(
                  ("{\"tasks\":[{\"state\":\"" + state + "\",\"trace\":\"the cause\"}]}")
                      .getBytes(UTF_8));
          call.close();
          requests.incrementAndGet();
        });
    worker.start();
    rest = ConnectRest.at(worker.getAddress().getPort());
  }

  @AfterEach
  void stop() {
    worker.stop(0);
  }

  @Test
  void aFailedTaskEndsAWaitWithItsTrace() {
    assertThatThrownBy(() ->
            FailedTasks.watch(
                () -> {
                  rest.put("broken", Map.of());
                  Await.until("a message arrives", Duration.ofMinutes(1), () -> false);
                  return null;
                },
                INTERVAL))
        .hasMessage("Connector broken has failed: the cause")
        .cause()
        .hasMessageStartingWith("interrupted");
    assertThat(Thread.interrupted()).isFalse();
  }

  @Test
  void anExpectedFailureEndsNothing() throws Throwable {
    FailedTasks.watch(
        () -> {
          rest.put("healthy", Map.of());
          rest.put("broken", Map.of());
          assertThat(rest.awaitTaskFailed("broken", Duration.ofMinutes(1))).isEqualTo("the cause");
          int before = requests.get();
          Await.until(
              "the watch has asked again and again",
              Duration.ofMinutes(1),
              () -> requests.get() > before + 6);
          return null;
        },
        INTERVAL);
  }
}
