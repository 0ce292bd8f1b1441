package com.babelqueue.connect.contract;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import com.babelqueue.connect.harness.OrdinaryClient;
import com.babelqueue.connect.harness.OrdinaryMessage;
import com.babelqueue.connect.harness.TestBroker;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * Messages as applications send them, which nothing numbers: without ids or with reused ones, with
 * bodies that recur, runs of one body and empty bodies. Since equal messages cannot be counted off,
 * the checks compare sequences, in which a loss and a duplicate do not cancel out. A source needs
 * {@code message.format=raw} for them. One test thread.
 */
public final class OrdinaryTraffic {
  /** What a test's producer sends in one call. */
  private static final int BATCH = 1_000;

  private final Random random;
  private final List<String> sent = new ArrayList<>();

  /** The same seed and calls give the same messages. */
  public OrdinaryTraffic(long seed) {
    this.random = new Random(seed);
  }

  /** Bodies that are drawn from so many values. */
  public List<String> drawn(int count, int values) {
    return Stream.generate(() -> "{\"reindex\":" + random.nextInt(values) + "}")
        .limit(count)
        .toList();
  }

  /** Stretches of bodies from few and from many values, of one body, and of empty bodies. */
  public List<String> mixed(int count) {
    List<String> bodies = new ArrayList<>();
    while (bodies.size() < count) {
      int length = Math.min(count - bodies.size(), 1 + random.nextInt(100));
      bodies.addAll(
          switch (random.nextInt(6)) {
            case 0 -> Collections.nCopies(length, drawn(1, 3).getFirst());
            case 1 -> Collections.nCopies(Math.min(length, 5), "");
            case 2 -> drawn(length, 2);
            case 3 -> drawn(length, 100);
            default -> drawn(length, 30_000);
          });
    }
    return bodies;
  }

  /**
   * Sends bodies with the broker's plain client, but none that the broker cannot carry.
   *
   * @param withIds whether equal bodies have equal ids, as with a business key; else they have none
   */
  public void send(TestBroker broker, String queue, List<String> bodies, boolean withIds)
      throws Exception {
    OrdinaryClient client = broker.ordinary().orElseThrow();
    for (int from = 0; from < bodies.size(); from += BATCH) {
      List<OrdinaryMessage> messages = new ArrayList<>();
      for (String body : bodies.subList(from, Math.min(from + BATCH, bodies.size()))) {
        OrdinaryMessage message =
            client.sendable(
                new OrdinaryMessage(body.getBytes(UTF_8), Map.of("persistent", true), Map.of())
                    .with("id", withIds ? "key-" + body.replaceAll("\\D", "") : null));
        if (message != null) {
          messages.add(message);
          sent.add(body);
        }
      }
      client.send(queue, messages);
    }
  }

  /** The bodies that {@link #send} has sent, in order. */
  public List<String> sent() {
    return Collections.unmodifiableList(sent);
  }

  /** The values of records; a tombstone counts as an empty body. */
  public static List<String> bodies(List<ConsumerRecord<byte[], byte[]>> records) {
    return records.stream()
        .map(record -> new String(Objects.requireNonNullElse(record.value(), new byte[0]), UTF_8))
        .toList();
  }

  /** Each message arrived once, and where order is promised in its place. */
  public static void assertExact(List<String> sent, List<String> arrived, boolean ordered) {
    assertNoLoss(sent, arrived, ordered);
    assertThat(arrived.size() - sent.size()).as("duplicates among %d", sent.size()).isZero();
  }

  /**
   * Each message arrived. Where order is promised, what was sent is what arrived with some left
   * out.
   */
  public static void assertNoLoss(List<String> sent, List<String> arrived, boolean ordered) {
    Map<String, Integer> missing = new HashMap<>();
    sent.forEach(body -> missing.merge(body, 1, Integer::sum));
    assertThat(arrived.stream().filter(body -> !missing.containsKey(body)).limit(5))
        .as("bodies that nobody sent")
        .isEmpty();
    arrived.forEach(body -> missing.merge(body, -1, Integer::sum));
    assertThat(missing.values().stream().mapToInt(count -> Math.max(0, count)).sum())
        .as("lost of %d messages; %d arrived", sent.size(), arrived.size())
        .isZero();
    if (!ordered) {
      return;
    }
    int found = 0;
    for (String body : arrived) {
      if (found < sent.size() && body.equals(sent.get(found))) {
        found++;
      }
    }
    if (found < sent.size()) {
      fail(
          "Only the first %d of %d messages are among the %d that arrived in their order",
          found, sent.size(), arrived.size());
    }
  }
}
