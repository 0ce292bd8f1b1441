package com.babelqueue.connect.benchmark.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class EnvelopesTest {
  @Test
  void areAsLongAsTheResultsSay() {
    assertThat(Envelopes.SMALL).hasSize(330);
  }

  @Test
  void aNumberedOneHasTheSameSizeAndTellsItsNumber() {
    byte[] body = Envelopes.numbered(70_000).getBytes(StandardCharsets.UTF_8);
    assertThat(body).hasSameSizeAs(Envelopes.SMALL);
    assertThat(Envelopes.numberOf(body)).isEqualTo(70_000);
  }
}
