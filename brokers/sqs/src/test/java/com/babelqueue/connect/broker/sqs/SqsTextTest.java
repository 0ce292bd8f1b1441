package com.babelqueue.connect.broker.sqs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SqsTextTest {

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "\t\n\r ~\u007f\u0085",
        "ğ ☕ \u2028",
        "\ud7ff\ue000\ufffd",
        "\ud83d\ude80",
        "\ud83f\udffe"
      })
  void acceptsWhatSqsAccepts(String text) {
    assertThat(SqsText.isLegal(text.getBytes(UTF_8))).isTrue();
    assertThat(SqsText.isLegal(text)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"\u0000", "a\u0001", "\u000b", "\f", "\u001f b", "\ufffe", "x\uffff"})
  void anyOtherCharacterIsFound(String text) {
    assertThat(SqsText.isLegal(text.getBytes(UTF_8))).isFalse();
    assertThat(SqsText.isLegal(text)).isFalse();
  }

  @Test
  void judgesEveryCharacterAlikeAsBytesAndAsText() {
    assertThat(
            IntStream.rangeClosed(0, Character.MAX_CODE_POINT)
                .filter(c -> Character.getType(c) != Character.SURROGATE)
                .mapToObj(Character::toString)
                .filter(text -> SqsText.isLegal(text) != SqsText.isLegal(text.getBytes(UTF_8))))
        .isEmpty();
  }

  @Test
  void judgesAByteAlikeAtEveryPlaceInAsciiText() {
    for (int value = 0; value < 256; value++) {
      boolean legal = value < 0x80 && SqsText.isLegal(Character.toString(value));
      for (int place = 0; place < 20; place++) {
        byte[] body = "twenty plain letters".getBytes(UTF_8);
        body[place] = (byte) value;
        assertThat(SqsText.isLegal(body)).as("%d at %d", value, place).isEqualTo(legal);
      }
    }
  }

  @Test
  void refusesMalformedText() {
    assertThat(SqsText.isLegal(new byte[] {'a', (byte) 0xff})).isFalse();
    assertThat(SqsText.isLegal(new byte[] {(byte) 0xed, (byte) 0xa0, (byte) 0x80})).isFalse();
    assertThat(SqsText.isLegal("\ud83d")).isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "text \uffff",
        "{\"a\":\"\uffff\"",
        "\"\\\uffff\"",
        "\"\uffff\u0001\"",
        "{}\uffff",
        "{}\u0000",
        "\f{}"
      })
  void onlyJsonIsEscaped(String text) {
    assertThat(SqsText.ofEscapedJson(text.getBytes(UTF_8))).isNull();
  }
}
