package com.babelqueue.connect.sink.sqs;

import static com.babelqueue.connect.sink.sqs.OpenSender.LIMIT;
import static com.babelqueue.connect.sink.sqs.OpenSender.message;
import static com.babelqueue.connect.sink.sqs.OpenSender.probe;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.contract.SendProbe;
import com.babelqueue.connect.contract.SendProbe.Kind;
import com.babelqueue.connect.contract.SendProbe.Outcome;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.testbroker.sqs.SqsGateway;
import com.babelqueue.connect.testbroker.sqs.SqsTestBroker;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Queues that exist, that do not, and that come and go, at a real broker. */
@SystemTest
class SqsDestinationTest {
  private static SqsTestBroker broker;

  @BeforeAll
  static void start() {
    broker = SqsTestBroker.start();
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  @Test
  void aFixedQueueThatIsMissingIsAWrongSetting() {
    BrokerException failure =
        catchThrowableOfType(BrokerException.class, () -> OpenSender.to(broker, "missing").close());

    assertThat(failure.isRetriable()).isFalse();
    assertThat(failure.setting()).isEqualTo(SqsSinkConfig.QUEUE.key());
  }

  @Test
  void aFixedQueueThatIsDeletedIsAWrongSettingToo() throws Exception {
    broker.createQueue("deleted");
    try (OpenSender sender = OpenSender.to(broker, "deleted")) {
      broker.deleteQueue("deleted");
      SendProbe probe = probe("deleted", 1);

      sender.send(List.of(probe));

      assertThat(sender.lost().setting()).isEqualTo(SqsSinkConfig.QUEUE.key());
      assertThat(probe.isDone()).isFalse();
    }
  }

  @Test
  void aTemplateWritesSeveralQueuesFromOneCall() throws Exception {
    broker.createQueue("several-a");
    broker.createQueue("several-b");
    try (OpenSender sender = OpenSender.to(broker, "several-${meta.queue}")) {
      List<SendProbe> probes =
          List.of(probe("several-a", 1), probe("several-b", 2), probe("several-a", 3));

      sender.send(probes);

      assertThat(OpenSender.kinds(probes)).containsOnly(Kind.SENT);
      assertThat(broker.consumer("several-a").take(2, LIMIT)).hasSize(2);
      assertThat(broker.consumer("several-b").take(1, LIMIT)).hasSize(1);
    }
  }

  @Test
  void aMissingQueueOfATemplateIsARecordFaultUntilItIsCreated() throws Exception {
    broker.createQueue("there");
    try (OpenSender sender = OpenSender.to(broker, "${meta.queue}")) {
      List<SendProbe> probes = List.of(probe("late", 1), probe("there", 2), probe("no queue!", 3));

      sender.send(probes);

      assertThat(OpenSender.kinds(probes)).containsExactly(Kind.REJECTED, Kind.SENT, Kind.REJECTED);
      assertThat(probes.getFirst().outcome(LIMIT).reason()).isEqualTo("destination");
      broker.createQueue("late");
      assertThat(sender.outcome(message("late")).kind())
          .as("SQS is not asked each time")
          .isEqualTo(Kind.REJECTED);
      sender.pass(Duration.ofSeconds(10));
      assertThat(sender.outcome(message("late")).kind()).isEqualTo(Kind.SENT);
    }
  }

  @Test
  void aDeletedQueueOfATemplateIsARecordFault() throws Exception {
    broker.createQueue("gone");
    broker.createQueue("stays");
    try (OpenSender sender = OpenSender.to(broker, "${meta.queue}")) {
      assertThat(sender.outcome(message("gone")).kind()).isEqualTo(Kind.SENT);
      broker.deleteQueue("gone");

      Outcome outcome = sender.outcome(message("gone"));

      assertThat(outcome.kind()).isEqualTo(Kind.REJECTED);
      assertThat(outcome.reason()).isEqualTo("destination");
      broker.createQueue("gone");
      assertThat(sender.outcome(message("gone")).kind()).as("looked up anew").isEqualTo(Kind.SENT);
      assertThat(sender.outcome(message("stays")).kind()).isEqualTo(Kind.SENT);
    }
  }

  /** SQS says "does not exist" to a caller without permission too. */
  @Test
  void aQueueThatMayOnlyBeForbiddenMakesNoDeadLetterAtOnce() throws Exception {
    broker.createQueue("hidden");
    SqsGateway gateway = broker.gateway();
    gateway.refuseAll("GetQueueAttributes", "hidden", "QueueDoesNotExist");
    try (OpenSender sender =
        OpenSender.to(broker, "${meta.queue}", "sqs.endpoint", gateway.endpoint())) {
      assertThat(sender.outcome(message("hidden")).kind())
          .as("it is listed")
          .isEqualTo(Kind.UNROUTABLE);
      assertThat(sender.outcome(message("hid")).kind()).as("it is not").isEqualTo(Kind.REJECTED);

      gateway.allowOnly(Set.of("GetQueueUrl", "GetQueueAttributes", "SendMessage"));
      assertThat(sender.outcome(message("unlisted")).kind())
          .as("nobody can tell")
          .isEqualTo(Kind.UNROUTABLE);

      gateway.refuseNoMore();
      sender.pass(Duration.ofSeconds(10));
      assertThat(sender.outcome(message("hidden")).kind()).isEqualTo(Kind.SENT);
    }
  }

  @Test
  void aQueueIsNamedByUrlToo() throws Exception {
    broker.createQueue("by-url");
    try (OpenSender sender = OpenSender.to(broker, "by-url")) {
      assertThat(sender.outcome(message("by-url")).kind()).isEqualTo(Kind.SENT);
      assertThat(broker.consumer("by-url").take(1, LIMIT)).hasSize(1);
    }
  }
}
