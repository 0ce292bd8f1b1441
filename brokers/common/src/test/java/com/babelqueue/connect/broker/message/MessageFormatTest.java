package com.babelqueue.connect.broker.message;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.envelope.Envelope;
import com.babelqueue.connect.envelope.EnvelopeScanner;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class MessageFormatTest {
  private static final String NAME = "schema_version";
  private static final String CLAIM = "{\"job\":\"urn:a\",\"meta\":{\"%s\":1}}";

  static IntStream positions() {
    return IntStream.range(0, NAME.length());
  }

  @ParameterizedTest
  @MethodSource("positions")
  void autoFindsAVersionWhoseNameHasAnEscape(int at) {
    String escape = "\\" + "u%04x".formatted((int) NAME.charAt(at));

    Envelope envelope =
        auto(CLAIM.formatted(NAME.substring(0, at) + escape + NAME.substring(at + 1)));

    assertThat(envelope.schemaVersion()).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " \n"})
  void autoFindsAClaim(String before) {
    assertThat(auto(before + CLAIM.formatted(NAME)).urn()).isEqualTo("urn:a");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "{",
        "{\"a\":\"_versio",
        "{\"a\":\"\\",
        "{\"job\":\"urn:a\",\"meta\":{}}",
        "{\"trace_id\":\"t\",\"meta\":{\"schema_version\":1,\"queue\":\"q\"}}",
        "{\"meta\":{\"schema_version\":1,\"queue\":\"q\",\"lang\":\"en\"}}",
        "{\"job\":\"urn:a\",\"schema_version\":1}"
      })
  void autoTakesAllElseForOrdinary(String body) {
    assertThat(auto(body)).isNull();
  }

  @Test
  void autoRefusesAnEnvelopeThatLacksItsUrn() {
    String body =
        "{\"trace_id\":\"t\",\"data\":{},\"meta\":{\"queue\":\"q\",\"lang\":\"php\",\"schema_version\":1}}";

    assertThat(auto(body).refusal().code()).isEqualTo("missing_urn");
  }

  private static Envelope auto(String body) {
    return MessageFormat.AUTO.envelopeOf(body.getBytes(UTF_8), new EnvelopeScanner());
  }
}
