package com.babelqueue.connect.broker.message;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NativeHeaderTest {
  @Test
  void sizeCountsNamesAndValuesAtAnyDepth() {
    Object nested = Map.of("k".repeat(1_000_000), new byte[10_000_000]);
    for (int depth = 0; depth < 20_000; depth++) {
      nested = List.of(nested);
    }
    List<NativeHeader> headers =
        List.of(
            new NativeHeader("nested", nested),
            new NativeHeader("n".repeat(2_000_000), null),
            new NativeHeader("text", "t".repeat(4_000_000)));

    assertThat(NativeHeader.sizeOf(headers)).isBetween(17_000_000, 17_999_999);
  }
}
