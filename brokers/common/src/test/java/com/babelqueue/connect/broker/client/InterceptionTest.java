package com.babelqueue.connect.broker.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;

class InterceptionTest {
  @Test
  void replacesTheNamedMethodAndPassesOnTheOthers() {
    CharSequence text = Interception.of(CharSequence.class, "abc", Map.of("length", none -> 7));

    assertThat(text.length()).isEqualTo(7);
    assertThat(text.charAt(1)).isEqualTo('b');
    assertThatThrownBy(() -> text.charAt(5)).isInstanceOf(StringIndexOutOfBoundsException.class);
  }

  @Test
  void refusesAMethodThatWasRenamed() {
    assertThatThrownBy(() -> Interception.of(CharSequence.class, "abc", Map.of("size", none -> 7)))
        .hasMessageContaining("java.lang.CharSequence has no method size");
  }
}
