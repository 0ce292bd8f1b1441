package com.babelqueue.connect.broker.message;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class VersionSearchTest {
  private static final String ESCAPE = "\\" + "u00";
  private static final List<String> PIECES =
      List.of("_", "_v", "ersion", "_versio", "n", "\\", "u0", "0", "u", "^", "é", "€", "\0");

  @Test
  void agreesWithAPlainSearchAtEveryOffset() {
    Random random = new Random(78);
    for (int i = 0; i < 50_000; i++) {
      String text =
          random
              .ints(random.nextInt(24), 0, PIECES.size())
              .mapToObj(PIECES::get)
              .collect(Collectors.joining());

      assertThat(VersionSearch.mayOccurIn(text.getBytes(UTF_8)))
          .as(text)
          .isEqualTo(text.contains("_version") || text.contains(ESCAPE));
    }
  }
}
