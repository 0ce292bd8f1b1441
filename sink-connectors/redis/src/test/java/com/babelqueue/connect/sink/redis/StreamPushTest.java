package com.babelqueue.connect.sink.redis;

import static com.babelqueue.connect.sink.redis.OpenSender.ANY_LIST;
import static com.babelqueue.connect.sink.redis.OpenSender.envelope;
import static com.babelqueue.connect.sink.redis.OpenSender.outcome;
import static com.babelqueue.connect.sink.redis.OpenSender.probe;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.contract.SendProbe;
import com.babelqueue.connect.contract.SendProbe.Kind;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.testbroker.redis.RedisStreamBroker;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** What readers of a stream find on a real server. */
class StreamPushTest {
  private static RedisStreamBroker broker;

  @BeforeAll
  static void start() {
    broker = RedisStreamBroker.start();
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  private static OpenSender open(String queue) throws BrokerException {
    return OpenSender.of(
        broker.redis(), queue, "redis.queue.type", "stream", "redis.stream.max.length", "100");
  }

  @Test
  void headersAreFieldsAndNoneHidesTheBody() throws Exception {
    broker.createQueue("fields");
    try (OpenSender sender = open("fields")) {
      sender.send(probe("fields", 1, new NativeHeader("body", "mine"), new NativeHeader("a", "b")));

      NativeMessage message = broker.take("fields", 1, Duration.ofMinutes(1)).getFirst();
      assertThat(message.body()).asString(UTF_8).isEqualTo(envelope(1));
      assertThat(message.headers()).isEqualTo(Map.of("mq_header_body", "mine", "a", "b"));
    }
  }

  /** The server deletes whole nodes of its tree, of 100 entries each. */
  @Test
  void aStreamKeepsAboutItsLength() throws Exception {
    broker.createQueue("long");
    try (OpenSender sender = open("long")) {
      SendProbe[] many =
          IntStream.range(0, 1_000).mapToObj(i -> probe("long", i)).toArray(SendProbe[]::new);
      sender.send(many);

      assertThat(outcome(many[999]).kind()).isEqualTo(Kind.SENT);
      assertThat(broker.redis().client().xlen("long")).isBetween(100L, 200L);
    }
  }

  @Test
  void whatNoStreamTakesIsThatRecordsOwnFault() throws Exception {
    broker.createQueue("good");
    broker.redis().client().rpush("list", "no stream");
    try (OpenSender sender = open(ANY_LIST)) {
      SendProbe wrong = probe("list", 1);
      NativeHeader[] headers =
          IntStream.range(0, 3_001)
              .mapToObj(i -> new NativeHeader("h" + i, "v"))
              .toArray(NativeHeader[]::new);
      SendProbe many = probe("good", 2, headers);
      SendProbe most = probe("good", 3, Arrays.copyOf(headers, 3_000));
      sender.send(wrong, many, most);

      assertThat(outcome(wrong).reason()).isEqualTo("no_stream");
      assertThat(outcome(many).reason()).isEqualTo("too_many_headers");
      assertThat(outcome(most).kind()).isEqualTo(Kind.SENT);
    }
  }
}
