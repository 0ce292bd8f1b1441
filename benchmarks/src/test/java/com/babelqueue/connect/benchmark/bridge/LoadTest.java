package com.babelqueue.connect.benchmark.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

class LoadTest {
  @ParameterizedTest
  @ValueSource(ints = {330, 10_000, 200_000})
  void anOrderIsJsonOfItsSizeAndTellsItsNumber(int bytes) throws Exception {
    Load load = Load.orders(bytes);
    byte[] body = load.body().apply(70_000).getBytes(StandardCharsets.UTF_8);

    JsonNode order = new ObjectMapper().readTree(body);
    assertThat(body).hasSize(bytes);
    assertThat(load.number().applyAsInt(body)).isEqualTo(70_000);
    assertThat(order.get("id").intValue()).isEqualTo(1_000_070_000);
    assertThat(order.get("note").stringValue(null)).as("items fill it").hasSizeLessThan(50);
  }
}
