package com.babelqueue.connect.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class WildcardListTest {
  @Test
  void triesOnlyTheNameAndThePatterns() {
    List<String> entries = new ArrayList<>(List.of("eu-*"));
    IntStream.range(0, 1_000).forEach(i -> entries.add("orders-" + i));
    WildcardList list = new WildcardList(entries);
    List<String> tried = new ArrayList<>();

    list.anyCandidate("orders-999", entry -> !tried.add(entry.toString()));

    assertThat(tried).containsExactly("orders-999", "eu-*");
    assertThat(List.of("orders-999", "eu-1", "orders-1000").stream().map(list::matches))
        .containsExactly(true, true, false);
  }
}
