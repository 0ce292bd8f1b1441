package com.babelqueue.connect.broker.rabbitmq;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class Amqp10ValueTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          005377 a105 636166c3a9                       | café
          005377 b100000002 6869                       | hi
          005377 a302 6869                             | hi
          00800000000000000077 a102 6869               | hi
          005377 a102 6869 005378 c10100               | hi
          005377 80 ffffffffffffffff                   | 18446744073709551615
          005377 55 ff                                 | -1
          005377 c10a04 a10161 5201 a10162 40          | {"a":1,"b":null}
          005377 e004 02 50 01ff                       | [1,255]
          005376 c00201 41 005376 c00601 73000000e9    | [true,"é"]
          """)
  void aValueLosesItsFraming(String sections, String expected) {
    assertThat(new String(decode(sections).orElseThrow().bytes(), UTF_8)).isEqualTo(expected);
  }

  @Test
  void bytesThatAreNoTextStayAsTheyAre() {
    assertThat(decode("005377 a002 c328").orElseThrow().bytes()).containsExactly(0xc3, 0x28);
    assertThat(decode("005377 a102 c328").orElseThrow().bytes()).containsExactly(0xc3, 0x28);
  }

  @Test
  void nullIsNoBody() {
    assertThat(decode("005377 40").orElseThrow().bytes()).isNull();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "7b7d",
        "005377 a105 68",
        "005377 a101 68 68",
        "005377 b17fffffff",
        "005377 005301 40",
        "005377 74 00000000",
        "005377 f000000005 7fffffff 40",
        "005377 c10804 a10131 40 5201 40"
      })
  void whatCannotBeDecodedInFullIsLeftAlone(String sections) {
    assertThat(decode(sections)).isEmpty();
  }

  @Test
  void onlyTheBrokersTypeSaysThatABodyIsFramed() {
    assertThat(Amqp10Value.of("order", HexFormat.of().parseHex("00537740"))).isEmpty();
  }

  private static Optional<Amqp10Value> decode(String sections) {
    return Amqp10Value.of("amqp-1.0", HexFormat.of().parseHex(sections.replace(" ", "")));
  }
}
