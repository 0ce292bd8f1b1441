package com.babelqueue.connect.broker.message;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.GoldenFile;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Marks wait in queues and topics, so each release must write and recognize the same ones. */
class BridgeMarkGoldenTest {
  private static final byte[] BODY = "{\"order\":\"é\"}".getBytes(UTF_8);
  private static final long TIME = 1_772_357_400_123L;
  private static final List<String> ROUTE = List.of("events", "order.paid");

  private final GoldenFile golden = GoldenFile.of("bridge-mark");

  static Stream<Arguments> fingerprints() {
    return Stream.of(
        Arguments.of("record", Fingerprint.ofRecord("orders", false, BODY, TIME)),
        Arguments.of("converted replay", Fingerprint.ofRecord("orders", true, null, TIME)),
        Arguments.of("envelope", Fingerprint.ofMessage(List.of("orders"), false, BODY, null, null)),
        Arguments.of("routed", Fingerprint.ofMessage(ROUTE, false, BODY, "ID:7", "paid")),
        Arguments.of("replay", Fingerprint.ofMessage(ROUTE, true, BODY, "7", "")));
  }

  @ParameterizedTest
  @MethodSource("fingerprints")
  void isUnchangedAndRecognized(String name, Fingerprint message) {
    golden.assertUnchanged(
        name, BridgeMark.HEADER + "=" + BridgeMark.after(List.of("east"), "west", message).text());

    BridgeMark stored = BridgeMark.parse(golden.get(name).split("=", 2)[1]);
    assertThat(stored.crossedBy(message)).containsExactly("east", "west");
  }

  @Test
  void version2NamesTheTopicInAFormThatVersion1Reads() {
    Fingerprint message = Fingerprint.ofMessage(ROUTE, false, BODY, "7", "paid");
    golden.assertUnchanged(
        "from a topic",
        BridgeMark.HEADER
            + "="
            + BridgeMark.after(List.of("east"), "west", message).leaving("billing").text());
    String stored = golden.get("from a topic").split("=", 2)[1];

    assertThat(stored.replaceFirst(",v2:\\w+", ""))
        .isEqualTo(golden.get("routed").split("=", 2)[1]);
    assertThat(BridgeMark.parse(stored).mayHaveLeft("billing")).isTrue();
    assertThat(BridgeMark.parse(stored).mayHaveLeft("shipping")).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "v1", "v1;", "v1;west", "v2;west;a;b;c"})
  void anotherVersionOrFormIsNoMark(String header) {
    assertThat(BridgeMark.parse(header)).isNull();
  }

  @Test
  void theDestinationAloneIdentifiesNothing() {
    assertThat(
            Fingerprint.ofRecord("orders", false, null, TIME)
                .matches(Fingerprint.ofRecord("orders", false, BODY, null)))
        .isFalse();
  }

  @Test
  void anIdStaysTheSameWhenItsSenderConvertsIt() {
    UUID id = new UUID(1, 2);

    assertThat(Fingerprint.ofMessage(ROUTE, false, BODY, "ID:" + id, ""))
        .isEqualTo(Fingerprint.ofMessage(ROUTE, false, BODY, id, ""));
  }
}
