package com.babelqueue.connect.sink.redis;

import static com.babelqueue.connect.sink.redis.OpenSender.envelope;
import static com.babelqueue.connect.sink.redis.OpenSender.outcome;
import static com.babelqueue.connect.sink.redis.OpenSender.probe;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.contract.SendProbe;
import com.babelqueue.connect.contract.SendProbe.Kind;
import com.babelqueue.connect.sink.OutboundMessage;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Protocol.Command;

/** What workers of Laravel's find in a queue on a real server (RED-9). */
class LaravelPushTest {
  private static RedisTestBroker broker;

  @BeforeAll
  static void start() {
    broker = RedisTestBroker.start();
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  @Test
  void aJobIsTheBareEnvelopeAndWakesAWorker() throws Exception {
    try (OpenSender sender = open("jobs")) {
      SendProbe sent = probe("jobs", 1, new NativeHeader("tenant", "a"));
      sender.send(sent, probe("jobs", 2));

      assertThat(outcome(sent).kind()).isEqualTo(Kind.SENT);
      assertThat(broker.list("jobs")).containsExactly(envelope(1), envelope(2));
      assertThat(broker.list("jobs:notify")).hasSize(2);
    }
  }

  /** Its workers add to it, and the job is gone where they cannot. */
  @Test
  void aJobAlwaysHasACounter() throws Exception {
    try (OpenSender sender = open("counted")) {
      String without = envelope(1).replace(",\"attempts\":0", "");
      sender.send(SendProbe.of("counted", without.getBytes(UTF_8), List.of()));
      SendProbe raw =
          SendProbe.of(OutboundMessage.to("counted", "raw".getBytes(UTF_8), "orders-0@0").build());
      sender.send(raw);

      assertThat(broker.list("counted")).containsExactly(envelope(1));
      assertThat(outcome(raw).kind()).isEqualTo(Kind.REJECTED);
    }
  }

  @Test
  void pushesLaravelsOwnJobsUnchangedButForAMissingCounter() throws Exception {
    String job = "{\"job\":\"Illuminate\\\\Queue\\\\CallQueuedHandler@call\",\"data\":[]%s}";
    String retried = job.formatted(", \"attempts\": 2");
    try (OpenSender sender = open("own")) {
      sender.send(raw(retried), raw(job.formatted("")), raw(job.formatted(",\"attempts\":null")));

      String first = job.formatted(",\"attempts\":0");
      assertThat(broker.list("own")).containsExactly(retried, first, first);
      assertThat(broker.list("own:notify")).hasSize(3);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "[]", "{\"order\":1}", "{\"job\":1}", "{\"job\":\"a\""})
  void rejectsWhatIsNoJob(String body) throws Exception {
    try (OpenSender sender = open("own")) {
      SendProbe sent = raw(body);
      sender.send(sent);

      assertThat(outcome(sent).kind()).isEqualTo(Kind.REJECTED);
    }
  }

  private static SendProbe raw(String body) {
    return SendProbe.of(OutboundMessage.to("own", body.getBytes(UTF_8), "orders-0@0").build());
  }

  @Test
  void delayedJobsWaitEvenWhereTheyAreAlike() throws Exception {
    try (OpenSender sender = open("delayed")) {
      SendProbe[] alike = new SendProbe[3];
      for (int i = 0; i < alike.length; i++) {
        alike[i] =
            SendProbe.of(
                SendProbe.envelope("delayed", envelope(1).getBytes(UTF_8))
                    .delay(Duration.ofHours(1))
                    .build());
      }
      sender.send(alike);

      long now = System.currentTimeMillis() / 1_000;
      assertThat(broker.list("delayed")).isEmpty();
      assertThat(broker.run(Command.ZCOUNT, "delayed:delayed", "" + (now + 3_000), "+inf"))
          .isEqualTo("3");
      assertThat(broker.run(Command.ZCOUNT, "delayed:delayed", "" + (now + 3_700), "+inf"))
          .isEqualTo("0");
    }
  }

  private static OpenSender open(String queue) throws BrokerException {
    return OpenSender.of(broker, queue, "redis.laravel", "true");
  }
}
