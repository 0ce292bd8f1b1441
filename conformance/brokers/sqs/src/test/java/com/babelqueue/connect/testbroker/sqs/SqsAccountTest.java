package com.babelqueue.connect.testbroker.sqs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.NativeMessage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** The tests of {@code conformance/cloud/run} leave an account as they found it. */
@SystemTest
class SqsAccountTest {
  @Test
  void usesOnlyItsOwnQueuesUnderAPrefixAndDeletesThem() {
    try (SqsTestBroker aws = SqsTestBroker.start()) {
      aws.createQueue("orders");
      aws.send("orders", List.of("the owner's"));

      try (SqsTestBroker tests = SqsTestBroker.of(SqsAccount.at(aws.address(), () -> {}))) {
        tests.createQueue("orders");
        tests.createQueue("orders");
        tests.createQueue("groups.fifo");
        tests.send("orders", List.of("a test's"));

        assertThat(tests.take("orders", 1, Duration.ofMinutes(3)))
            .extracting(NativeMessage::text)
            .containsExactly("a test's");
        assertThat(tests.client().listQueues(r -> r.queueNamePrefix("or")).queueUrls())
            .containsExactly(tests.url("orders"));
        assertThat(aws.client().listQueues().queueUrls())
            .map(url -> url.replaceAll(".*/", "").replaceFirst("bqtest-\\w{4}", "PREFIX"))
            .containsExactlyInAnyOrder("orders", "PREFIX-2-orders", "PREFIX-3-groups.fifo");
      }

      assertThat(aws.client().listQueues().queueUrls()).containsExactly(aws.url("orders"));
      assertThat(aws.ready("orders")).isEqualTo(1);
    }
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void withoutCredentialsTheCommandStopsBeforeItStartsAnything() throws Exception {
    Path conformance = Path.of("../..");
    List<Path> services;
    try (Stream<Path> brokers = Files.list(conformance.resolve("brokers"))) {
      services = brokers.filter(broker -> Files.exists(broker.resolve("cloud"))).toList();
    }
    assertThat(services).isNotEmpty();
    for (Path service : services) {
      ProcessBuilder command =
          new ProcessBuilder(
              "bash",
              conformance.resolve("cloud/run").toString(),
              service.getFileName().toString());
      command.environment().keySet().retainAll(List.of("PATH"));
      Process process = command.redirectErrorStream(true).start();

      assertThat(new String(process.getInputStream().readAllBytes(), UTF_8))
          .startsWith("Nothing was contacted: set ");
      assertThat(process.waitFor()).isEqualTo(2);
    }
  }
}
