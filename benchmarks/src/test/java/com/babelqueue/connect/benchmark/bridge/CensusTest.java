package com.babelqueue.connect.benchmark.bridge;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CensusTest {
  @Test
  void acceptsTheBacklogInAnyOrder() {
    assertThatCode(of(2, 0, 1)::check).doesNotThrowAnyException();
  }

  @Test
  void findsALossAndADuplicateAlsoWhereTheyCancelOut() {
    assertThatThrownBy(of(0, 1)::check).hasMessageContaining("1 are missing, 0 duplicated");
    assertThatThrownBy(of(0, 1, 2, 1)::check).hasMessageContaining("0 are missing, 1 duplicated");
    assertThatThrownBy(of(0, 2, 2)::check).hasMessageContaining("1 are missing, 1 duplicated");
  }

  @Test
  void namesASlowStopOnlyForDuplicatesAlone() {
    assertThatThrownBy(of(0, 1, 2, 1)::check).hasMessageContaining("stopping sink");
    assertThatThrownBy(of(0, 2, 2)::check).hasMessageNotContaining("stopping sink");
  }

  @Test
  void findsAChangedBody() {
    Census census = of(0, 1);
    census.add(Load.ORDERS.body().apply(2).replace("false", "true").getBytes(UTF_8));

    assertThatThrownBy(census::check).hasMessageEndingWith("0 duplicated and 1 changed");
  }

  private static Census of(int... numbers) {
    Census census = new Census(Load.ORDERS, 3);
    IntStream.of(numbers).forEach(one -> census.add(Load.ORDERS.body().apply(one).getBytes(UTF_8)));
    return census;
  }
}
