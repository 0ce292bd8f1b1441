package com.babelqueue.connect.source.pulsar;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.source.Delivery;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.ProducerBuilder;
import org.apache.pulsar.client.api.TypedMessageBuilder;
import org.apache.pulsar.client.impl.TypedMessageBuilderImpl;
import org.apache.pulsar.common.api.proto.CompressionType;
import org.apache.pulsar.common.api.proto.MessageMetadata;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Entries that Pulsar's client would acknowledge or discard by itself, against a real broker. */
@SystemTest
class PulsarChunksTest extends ReceiverFixture {

  private static final int CHUNKS = 20;

  /** The last two have memory for a few messages only. */
  @ParameterizedTest
  @CsvSource({
    "12, Shared, 67108864",
    "30, Shared, 67108864",
    "30, Exclusive, 67108864",
    "30, Shared, 200000",
    "30, Exclusive, 200000"
  })
  void interleavedMessagesOfABacklogAllArriveInOrder(int producers, String type, String bytes)
      throws Exception {
    List<String> expected = new ArrayList<>();
    List<CompletableFuture<MessageId>> sent = new ArrayList<>();
    for (int index = 0; index < CHUNKS; index++) {
      for (int producer = 0; producer < producers; producer++) {
        sent.add(chunk("p" + producer, index, CHUNKS, part(producer, index)).sendAsync());
      }
    }
    for (int producer = 0; producer < producers; producer++) {
      StringBuilder whole = new StringBuilder();
      for (int index = 0; index < CHUNKS; index++) {
        whole.append(part(producer, index));
      }
      expected.add(whole.toString());
    }
    CompletableFuture.allOf(sent.toArray(CompletableFuture<?>[]::new))
        .get(LIMIT.toSeconds(), TimeUnit.SECONDS);
    broker.send(topic, List.of("behind"));
    expected.add("behind");
    open(Map.of("pulsar.subscription.type", type, "max.in.flight.bytes", bytes));

    for (String body : expected) {
      List<Delivery> next = receive(1);
      assertThat(bodies(next)).containsExactly(body);
      assertThat(next.getFirst().deliveryCount()).isEqualTo(1);
      acceptAll(next);
    }

    assertThat(broker.unsettled(topic)).isZero();
    if (bytes.equals("200000")) {
      assertThat(receiver.takeRequeued()).isPositive();
    }
  }

  private static String part(int producer, int index) {
    return "%02d-%02d".formatted(producer, index).repeat(200);
  }

  @Test
  void aCompressedMessageOfAPartitionIsJoinedRequeuedAndAcknowledgedWhole() throws Exception {
    String partitioned = topic + "-p";
    broker.admin().createPartitioned(partitioned, 1);
    byte[] body = new byte[3 * broker.maxMessageBytes()];
    new Random(1).nextBytes(body);
    MessageId id;
    try (Producer<byte[]> producer = compressing(partitioned).enableChunking(true).create()) {
      id = producer.newMessage().property("a", "b").value(body).send();
    }
    open(Map.of("pulsar.topics", partitioned));

    receiver.release(receive(1));
    List<Delivery> again = receive(1);

    assertThat(again.getFirst().body()).isEqualTo(body);
    assertThat(again.getFirst().headers()).containsExactly(new NativeHeader("a", "b"));
    assertThat(again.getFirst().messageId()).isEqualTo(id.toString());
    acceptAll(again);
    assertThat(broker.unsettled(partitioned + "-partition-0")).isZero();
  }

  @Test
  void aDeletedTopicOfAPatternStaysGone() throws Exception {
    String deleted = topic + "-deleted";
    broker.createQueue(deleted);
    try (Producer<byte[]> producer = compressing(deleted).enableChunking(true).create()) {
      byte[] body = new byte[2 * broker.maxMessageBytes()];
      new Random(1).nextBytes(body);
      producer.send(body);
    }
    open(Map.of("pulsar.topics", "", "pulsar.topics.pattern", topic + ".*"));
    acceptAll(receive(1));

    broker.admin().delete(deleted);
    broker.send(topic, List.of("other"));
    assertThat(bodies(receive(1))).containsExactly("other");
    receiver.close();
    receiver.open();

    assertThatThrownBy(() -> broker.admin().stats(deleted)).hasMessageContaining("404");
  }

  @Test
  void resentChunksAreAcknowledgedWithTheirMessageAndNotBefore() throws Exception {
    for (int index : new int[] {0, 1, 0, 1, 1, 2}) {
      chunk("resent", index, 3, "part" + index).send();
    }
    open(Map.of());

    List<Delivery> received = receive(1);

    assertThat(bodies(received)).containsExactly("part0part1part2");
    assertThat(broker.unsettled(topic)).isEqualTo(6);
    acceptAll(received);
    assertThat(broker.unsettled(topic)).isZero();
  }

  @Test
  void chunksOfARestartedProducerAreNotMixedWithItsOldOnes() throws Exception {
    chunk("same", 1, 2, "old1").send();
    chunk("same", 0, 2, "new0").send();
    chunk("same", 1, 2, "new1").send();
    open(Map.of("pulsar.subscription.type", "Exclusive"));

    List<Delivery> received = receive(2);

    assertThat(bodies(received)).containsExactly("old1", "new0new1");
    assertThat(layout(received.getFirst())).contains("uuid=same&chunk=1&chunks=2");
  }

  @Test
  void anIncompleteMessageWaitsForItsRestAndHoldsUpNothing() throws Exception {
    chunk("slow", 0, 2, "part0").send();
    broker.send(topic, List.of("behind"));
    open(Map.of());
    acceptAll(receive(1));

    for (int seconds = 0; seconds < 300; seconds++) {
      ticker.addAndGet(Duration.ofSeconds(1).toNanos());
      assertThat(receiver.receive(1, PLENTY, Duration.ofMillis(1))).isEmpty();
    }
    assertThat(broker.unsettled(topic)).isEqualTo(1);
    chunk("slow", 1, 2, "part1").send();

    assertThat(bodies(receive(1))).containsExactly("part0part1");
  }

  @Test
  void aMessageThatWasHalfReadAtAStopArrivesAfterIt() throws Exception {
    chunk("half", 0, 2, "part0").send();
    broker.send(topic, List.of("behind"));
    open(Map.of());
    acceptAll(receive(1));

    receiver.close();
    chunk("half", 1, 2, "part1").send();
    open(Map.of());

    assertThat(bodies(receive(1))).containsExactly("part0part1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"Shared", "Exclusive"})
  void chunksThatStayIncompleteAreDeliveredOneByOne(String type) throws Exception {
    chunk("abandoned", 0, 3, "part0").send();
    // A Shared subscription delivers no chunk without the first.
    chunk("other", type.equals("Shared") ? 0 : 2, 3, "part2").send();
    open(
        Map.of(
            "pulsar.subscription.type",
            type,
            "pulsar.consumer.expireTimeOfIncompleteChunkedMessageMillis",
            "5000"));

    List<Delivery> received = new ArrayList<>();
    Await.until(
        "both have expired",
        LIMIT,
        () -> {
          ticker.addAndGet(Duration.ofSeconds(1).toNanos());
          received.addAll(receiver.receive(2, PLENTY, WAIT));
          return received.size() >= 2;
        });

    assertThat(bodies(received)).containsExactlyInAnyOrder("part0", "part2");
    assertThat(received).allSatisfy(one -> assertThat(layout(one)).contains("chunks=3"));
    assertThat(broker.unsettled(topic)).isEqualTo(2);
    acceptAll(received);
    assertThat(broker.unsettled(topic)).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"ZLIB", "ZSTD", "LZ4", "batch"})
  void anUndecodableEntryArrivesAsItIsStored(String kind) throws Exception {
    entry(
            "~~~~ not what it claims",
            metadata -> {
              if (kind.equals("batch")) {
                // Pulsar 5 itself discards an entry with under four bytes for each message.
                metadata.setNumMessagesInBatch(5);
              } else {
                metadata.setCompression(CompressionType.valueOf(kind));
              }
            })
        .send();
    broker.send(topic, List.of("behind"));
    open(Map.of());

    List<Delivery> received = receive(2);

    assertThat(bodies(received)).containsExactly("~~~~ not what it claims", "behind");
    assertThat(layout(received.getFirst())).contains(kind);
    assertThat(broker.admin().subscription(topic).path("msgBacklog").asInt()).isEqualTo(2);
    acceptAll(received);
    assertThat(broker.unsettled(topic)).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"chunked", "compressed", "plain"})
  void aMessageAboveTheLimitIsNeitherLoadedNorReplacedByAnEmptyCopy(String kind) throws Exception {
    byte[] body = new byte[kind.equals("plain") ? 150_000 : 2_000_000];
    ProducerBuilder<byte[]> builder =
        kind.equals("compressed") ? compressing(topic) : unbatched(topic).enableChunking(true);
    try (Producer<byte[]> producer = builder.create()) {
      producer.send(body);
    }
    long entries = broker.admin().subscription(topic).path("msgBacklog").asLong();
    broker.send(topic, List.of("behind"));
    open(Map.of("max.receive.bytes", "100000"));

    List<Delivery> received = receive(2);

    assertThat(bodies(received)).containsExactly("", "behind");
    assertThat(received.getFirst().refusedBytes()).isEqualTo(body.length);
    assertThat(receiver.reject(received.subList(0, 1), "too_large")).hasSize(1);
    acceptAll(received.subList(1, 2));
    assertThat(broker.admin().subscription(topic).path("msgBacklog").asLong()).isEqualTo(entries);
  }

  private void acceptAll(List<Delivery> deliveries) throws Exception {
    assertThat(receiver.accept(deliveries)).isEmpty();
  }

  private static String layout(Delivery delivery) {
    return delivery.headers().stream()
        .filter(header -> header.name().equals("pulsar.entry"))
        .map(header -> (String) header.value())
        .findFirst()
        .orElse("none");
  }

  private static ProducerBuilder<byte[]> unbatched(String to) {
    return broker.client().newProducer().topic(to).enableBatching(false);
  }

  private static ProducerBuilder<byte[]> compressing(String to) {
    return unbatched(to).compressionType(org.apache.pulsar.client.api.CompressionType.ZSTD);
  }

  /** A chunk as a producer writes it, but in an order that the test chooses. */
  private TypedMessageBuilder<byte[]> chunk(String uuid, int index, int count, String part)
      throws Exception {
    return entry(
        part,
        metadata ->
            metadata
                .setUuid(uuid)
                .setChunkId(index)
                .setNumChunksFromMsg(count)
                .setTotalChunkMsgSize(count * part.length()));
  }

  private TypedMessageBuilder<byte[]> entry(String payload, Consumer<MessageMetadata> metadata)
      throws Exception {
    TypedMessageBuilder<byte[]> message = broker.message(topic).value(payload.getBytes(UTF_8));
    metadata.accept(((TypedMessageBuilderImpl<byte[]>) message).getMetadataBuilder());
    return message;
  }
}
