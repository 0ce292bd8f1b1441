package com.babelqueue.connect.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.Charset;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class UnicodeTextTest {
  @ParameterizedTest
  @CsvSource({
    "UTF-8, true",
    "UTF-16LE, true",
    "UTF-16LE, false",
    "UTF-16BE, false",
    "UTF-32LE, true"
  })
  void recodesWithoutChangingTheText(Charset charset, boolean mark) {
    String json = "{ \"é😀\": 1.50e2 }";
    byte[] body = ((mark ? "\uFEFF" : "") + json).getBytes(charset);

    assertThat(UnicodeText.needsRecoding(body)).isTrue();
    assertThat(UnicodeText.toUtf8(body)).asString(UTF_8).isEqualTo(json);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "{", "{\"é\":1}", " {\n}", "\0\0\0\0\1abc", "\b\0\20\1"})
  void blamesNoEncodingForOtherBodies(String body) {
    assertThat(UnicodeText.needsRecoding(body.getBytes(ISO_8859_1))).isFalse();
  }
}
