package com.babelqueue.connect.sink.pulsar;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.SendProbe;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.sink.OutboundMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.impl.BatchMessageIdImpl;
import org.apache.pulsar.client.impl.MessageIdImpl;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** The sender on a real broker: what its messages look like, and in which order they are stored. */
@SystemTest
class PulsarSenderTest extends SenderFixture {
  private static final String FULL =
      "{\"job\":\"urn:babel:orders:created\",\"trace_id\":\"trace\",\"data\":{\"price\":99.90},"
          + "\"meta\":{\"id\":\"id\",\"lang\":\"php\",\"schema_version\":1,"
          + "\"created_at\":1749132727000},\"attempts\":2}";

  @Test
  void propertiesAreTheContractsAndThenTheOthers() throws Exception {
    open(Map.of());
    deliver(
        SendProbe.of(
            topic,
            FULL.getBytes(UTF_8),
            List.of(
                new NativeHeader("bq-job", "urn:forged"),
                new NativeHeader("bytes", new byte[] {(byte) 0xff}),
                new NativeHeader("note", "ğ ☕"))));

    Message<byte[]> message = takeOne();

    assertThat(text(message)).isEqualTo(FULL);
    assertThat(message.getProperties())
        .isEqualTo(
            Map.of(
                "bq-job", "urn:babel:orders:created",
                "bq-trace-id", "trace",
                "bq-message-id", "id",
                "bq-schema-version", "1",
                "bq-source-lang", "php",
                "bq-attempts", "2",
                "note", "ğ ☕"));
    assertThat(message.hasKey()).isFalse();
    assertThat(message.getEventTime()).as("no event time (PUL-1)").isZero();
  }

  @Test
  void aRawBodyHasNoProjection() throws Exception {
    open(Map.of());
    deliver(SendProbe.of(OutboundMessage.to(topic, new byte[] {1, 2}, "t-0@0").build()));

    Message<byte[]> message = takeOne();

    assertThat(message.getData()).isEqualTo(new byte[] {1, 2});
    assertThat(message.getProperties()).isEmpty();
  }

  @Test
  void keysAreTextWhereTheyAreTextAndBytesOtherwise() throws Exception {
    open(Map.of());
    byte[] binary = {(byte) 0xff, 0};
    deliver(
        SendProbe.of(message(0).key("ğ".getBytes(UTF_8)).build()),
        SendProbe.of(message(1).key(binary).build()),
        SendProbe.of(message(2).key(new byte[0]).build()),
        SendProbe.of(message(3).key(null).build()));

    List<Message<byte[]>> messages = take(4);

    assertThat(messages.get(0).getKey()).isEqualTo("ğ");
    assertThat(messages.get(0).hasBase64EncodedKey()).isFalse();
    assertThat(messages.get(1).getKeyBytes()).isEqualTo(binary);
    assertThat(messages.get(1).getKey()).isEqualTo("/wA=");
    assertThat(messages.get(2).hasKey()).isTrue();
    assertThat(messages.get(2).getKey()).isEmpty();
    assertThat(messages.get(3).hasKey()).isFalse();
  }

  @Test
  void oneCallIsABatchInOrderAndNothingIsKeptBack() throws Exception {
    open(Map.of());
    for (int i = 0; i < 10; i++) {
      deliver(probes(100 * i, 100 * i + 100));
    }

    List<Message<byte[]>> messages = take(1_000);

    assertThat(bodies(messages)).isEqualTo(Envelopes.range(0, 1_000));
    assertThat(entries(messages)).as("stored batches").hasSizeLessThan(500);
  }

  @Test
  void batchesOfAKeyHoldThatKeyAlone() throws Exception {
    open(Map.of("pulsar.batching", "key"));
    SendProbe[] probes = new SendProbe[200];
    for (int i = 0; i < probes.length; i++) {
      probes[i] = SendProbe.of(message(i).key(("k" + i % 2).getBytes(UTF_8)).build());
    }
    deliver(probes);

    List<Message<byte[]>> messages = take(200);

    Set<String> keyed = new HashSet<>();
    messages.forEach(message -> keyed.add(entry(message) + " " + message.getKey()));
    assertThat(keyed).as("no batch of two keys").hasSameSizeAs(entries(messages));
    assertThat(entries(messages)).hasSizeLessThan(100);
    for (int key = 0; key < 2; key++) {
      String name = "k" + key;
      assertThat(bodies(messages.stream().filter(m -> m.getKey().equals(name)).toList()))
          .as("the order of " + name)
          .isEqualTo(oddOrEven(key));
    }
  }

  private static List<String> oddOrEven(int first) {
    List<String> all = Envelopes.range(0, 200);
    return IntStream.range(0, 100).mapToObj(i -> all.get(2 * i + first)).toList();
  }

  @Test
  void withoutBatchesEachMessageIsStoredAlone() throws Exception {
    open(Map.of("pulsar.batching", "none"));
    deliver(probes(0, 50));

    List<Message<byte[]>> messages = take(50);

    assertThat(bodies(messages)).isEqualTo(Envelopes.range(0, 50));
    assertThat(messages).noneMatch(message -> message.getMessageId() instanceof BatchMessageIdImpl);
  }

  @Test
  void aDelayIsKeptAndTold() throws Exception {
    open(Map.of());
    deliver(
        SendProbe.of(message(0).delay(Duration.ofMinutes(10)).build()),
        SendProbe.of(message(1).delay(Duration.ofMillis(1)).build()),
        SendProbe.of(message(2).delay(Duration.ZERO).build()));

    Map<String, Message<byte[]>> byBody = new HashMap<>();
    take(2).forEach(message -> byBody.put(text(message), message));

    assertThat(byBody)
        .as("the one that waits ten minutes is not among them")
        .containsOnlyKeys(Envelopes.range(1, 3));
    assertThat(byBody.get(Envelopes.of(1)).getProperty("bq-delay")).isEqualTo("1");
    assertThat(byBody.get(Envelopes.of(2)).getProperties()).doesNotContainKey("bq-delay");
  }

  @Test
  void aLargeMessageIsRejectedAndItsNeighboursAreNot() throws Exception {
    open(Map.of());
    String pad = "x".repeat(broker.maxMessageBytes());
    SendProbe large = large(1, pad);
    SendProbe delayed =
        SendProbe.of(
            SendProbe.envelope(topic, padded(2, pad).getBytes(UTF_8))
                .delay(Duration.ofSeconds(1))
                .build());
    SendProbe[] good = {probe(0), probe(3)};
    send(good[0], large, delayed, good[1]);

    assertRejected(large, "too_large");
    assertRejected(delayed, "too_large");
    assertThat(large.outcome(LIMIT).detail()).contains(topic).doesNotContain("xxx");
    assertThat(bodies(take(2))).containsExactly(Envelopes.of(0), Envelopes.of(3));
    assertThat(losses).isEmpty();
  }

  /** A batch is refused as a whole, and only its culprit must suffer in the end. */
  @Test
  void largeHeadersOfOneMessageAreItsOwnFaultOnly() throws Exception {
    open(Map.of());
    NativeHeader header = new NativeHeader("pad", "x".repeat(broker.maxMessageBytes()));
    List<Integer> open = new ArrayList<>(List.of(0, 1, 2));
    boolean rejected = false;
    // The engine's part: what is to be tried again is, in order.
    for (int round = 0; round < 3 && !open.isEmpty(); round++) {
      SendProbe[] probes =
          open.stream().map(n -> n == 1 ? probe(1, header) : probe(n)).toArray(SendProbe[]::new);
      send(probes);
      List<Integer> again = new ArrayList<>();
      for (int i = 0; i < probes.length; i++) {
        SendProbe.Outcome outcome = probes[i].outcome(LIMIT);
        rejected |= outcome.kind() == SendProbe.Kind.REJECTED && open.get(i) == 1;
        if (outcome.kind() == SendProbe.Kind.RETRY) {
          again.add(open.get(i));
        }
      }
      open = again;
    }

    assertThat(open).isEmpty();
    assertThat(rejected).isTrue();
    assertThat(bodies(take(2))).containsExactly(Envelopes.of(0), Envelopes.of(2));
    assertThat(losses).isEmpty();
  }

  /** A message that was refused with it would be tried again behind later ones. */
  @Test
  void aMessageWithLargeHeadersSharesNoBatch() throws Exception {
    open(Map.of());
    SendProbe large = probe(1, new NativeHeader("pad", "x".repeat(broker.maxMessageBytes())));

    send(probe(0), large, probe(2));

    assertRejected(large, "too_large");
    assertThat(bodies(take(2))).containsExactly(Envelopes.of(0), Envelopes.of(2));
  }

  @Test
  void messagesWhoseHeadersAreTooLargeOnlyTogetherAllArrive() throws Exception {
    open(Map.of());
    NativeHeader header = new NativeHeader("pad", "x".repeat(broker.maxMessageBytes() / 3));
    SendProbe[] first = {probe(0, header), probe(1, header), probe(2, header), probe(3, header)};

    send(first);
    for (int i = 0; i < first.length; i++) {
      if (first[i].outcome(LIMIT).kind() == SendProbe.Kind.RETRY) {
        deliver(probe(i, header));
      }
    }

    assertThat(bodies(take(4))).containsExactlyInAnyOrderElementsOf(Envelopes.range(0, 4));
  }

  private static String padded(int number, String pad) {
    return Envelopes.of(number).replace("ğ", pad);
  }

  private SendProbe large(int number, String pad) {
    return SendProbe.of(topic, padded(number, pad).getBytes(UTF_8), List.of());
  }

  private static Set<String> entries(List<Message<byte[]>> messages) {
    Set<String> entries = new HashSet<>();
    messages.forEach(message -> entries.add(entry(message)));
    return entries;
  }

  /** What the cluster stores as one. */
  private static String entry(Message<byte[]> message) {
    MessageIdImpl id = (MessageIdImpl) message.getMessageId();
    return id.getLedgerId() + ":" + id.getEntryId();
  }

  /** The broker is shared. */
  @AfterAll
  static void enforceNoSchemas() throws Exception {
    broker.admin().enforceNoSchemas();
  }

  @Test
  void aTopicThatEnforcesItsSchemaGetsWhatFitsByteForByte() throws Exception {
    broker
        .admin()
        .enforceSchema(
            topic,
            """
            {"type": "record", "name": "Envelope", "fields": [{"name": "job", "type": "string"}]}\
            """);
    Await.until(
        "plain bytes are refused",
        LIMIT,
        () -> {
          try {
            open(Map.of());
            return false;
          } catch (BrokerException e) {
            return e.getMessage().contains("pulsar.schema.validation");
          } finally {
            sender.close();
          }
        });
    open(Map.of("pulsar.schema.validation", "true"));
    SendProbe unfit =
        SendProbe.of(OutboundMessage.to(topic, "{no".getBytes(UTF_8), "t-0@1").build());

    send(probe(0), unfit, probe(1));

    assertRejected(unfit, "schema");
    List<Message<byte[]>> arrived = take(2);
    assertThat(bodies(arrived)).isEqualTo(Envelopes.range(0, 2));
    assertThat(arrived.getFirst().getSchemaVersion()).isNotEmpty();
  }
}
