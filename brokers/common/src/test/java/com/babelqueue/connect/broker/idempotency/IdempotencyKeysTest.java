package com.babelqueue.connect.broker.idempotency;

import static com.babelqueue.connect.broker.idempotency.IdempotencyKeys.inVersion1;
import static com.babelqueue.connect.broker.idempotency.IdempotencyKeys.ofEnvelope;
import static com.babelqueue.connect.broker.idempotency.IdempotencyKeys.ofMessage;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.message.DigestedId;
import com.babelqueue.connect.broker.message.LabeledValue;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class IdempotencyKeysTest {
  private static final UUID SOME_UUID = new UUID(1, 2);

  private static final List<String> TEXTS =
      List.of(
          "7",
          "7 ",
          " 7",
          "a",
          "A",
          "b 7",
          "(b) 7",
          "a 7",
          "a b 7",
          "b%00207",
          "?",
          "\ud800",
          "\ud801",
          "%d800",
          "\ud800\udc00",
          "yA==",
          "$1\\",
          "#2 a string 7",
          "string 7",
          SOME_UUID.toString());

  private static final List<Object> TYPED =
      List.of(
          7L,
          new LabeledValue("ulong", BigInteger.valueOf(7)),
          new byte[] {'7'},
          new byte[] {(byte) 200},
          new byte[] {(byte) 201},
          "yA==".getBytes(UTF_8),
          SOME_UUID);

  @Test
  void differentMessagesShareNoKeyAndNoneIsTakenForAKeyOfVersion1() {
    List<String> keys = new ArrayList<>(TEXTS.stream().map(IdempotencyKeys::ofEnvelope).toList());
    List<Object> ids = new ArrayList<>(TEXTS);
    ids.addAll(TYPED);
    for (String queue : List.of("", "a", "a b", "a (b)", "#2", "string")) {
      for (String route : new String[] {null, "", "b", "string"}) {
        ids.forEach(id -> keys.add(ofMessage(queue, route, id)));
      }
    }

    assertThat(keys.stream().map(key -> HexFormat.of().formatHex(key.getBytes(UTF_8))))
        .doesNotHaveDuplicates();
    assertThat(keys.stream().map(IdempotencyKeys::inVersion1).filter(Objects::nonNull))
        .isNotEmpty()
        .doesNotContainAnyElementsOf(keys);
  }

  @Test
  void namesWhatVersion1Stored() {
    assertThat(ofEnvelope("order-1%")).isEqualTo("order-1%");
    assertThat(inVersion1(ofEnvelope("order 1%0020$"))).isEqualTo("order 1%0020$");
    assertThat(inVersion1(ofMessage("my queue", null, 7L))).isEqualTo("my queue 7");
    assertThat(inVersion1(ofMessage("", "key", new byte[] {(byte) 200}))).isEqualTo(" (key) yA==");
    assertThat(inVersion1(ofEnvelope("a\ud800"))).as("stored as a?, like others").isNull();
  }

  @Test
  void aBlankIdIsNone() {
    assertThat(ofEnvelope(" ")).isNull();
    assertThat(ofMessage("a", null, " ")).isNull();
    assertThat(ofMessage("a", null, new byte[0])).isNull();
  }

  @Test
  void differentIdsHaveDifferentDigestsForABrokersOwnDeduplication() {
    assertThat(TEXTS.stream().map(DigestedId::of)).doesNotHaveDuplicates();
  }

  @Test
  void aMissingIdHasNoKey() {
    assertThat(ofEnvelope(null)).isNull();
    assertThat(ofMessage("a", null, null)).isNull();
    assertThat(IdempotencyKeys.withTimestamp(null, 5L)).isNull();
  }

  /** Redis keeps the keys across upgrades. */
  @Test
  void escapesOnlySpacesPercentSignsAndBrokenCharacters() {
    assertThat(ofMessage("orders", null, "é 1%\ud800"))
        .isEqualTo("#2 orders string é%00201%0025%d800");
  }

  /** A recreated topic repeats offsets, and with them the ids that a template makes. */
  @Test
  void aTimestampSeparatesEqualIds() {
    String key = ofMessage("orders", null, "t-0-7");

    assertThat(IdempotencyKeys.withTimestamp(key, 5L)).isEqualTo("#t 5 " + key);
    assertThat(IdempotencyKeys.withTimestamp(key, null)).isEqualTo(key);
  }

  @Test
  void aMessageIsAlsoKnownByTheKeysOfEarlierReleases() {
    String key = ofMessage("orders", null, "7");

    assertThat(IdempotencyKeys.withFormer(key)).containsExactly(key, "orders 7");
    assertThat(IdempotencyKeys.withFormer("#t 5 " + key))
        .containsExactly("#t 5 " + key, key, "orders 7");
    assertThat(IdempotencyKeys.withFormer("#t 5 plain")).containsExactly("#t 5 plain");
    assertThat(IdempotencyKeys.withFormer("plain")).containsExactly("plain");
  }

  @Test
  void anIdThatLooksLikeAnotherMessagesKeyIsNotKnownByThatKey() {
    String key = ofEnvelope("#t 5 plain");

    assertThat(IdempotencyKeys.withFormer(key)).containsExactly(key);
  }
}
