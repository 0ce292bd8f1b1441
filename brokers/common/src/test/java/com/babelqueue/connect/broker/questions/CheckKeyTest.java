package com.babelqueue.connect.broker.questions;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.broker.settings.PluginFindings;
import java.util.List;
import org.apache.kafka.common.config.ConfigValue;
import org.junit.jupiter.api.Test;

class CheckKeyTest {
  @Test
  void anAnswerOfAnotherReleaseIsNoAnswer() {
    List<ConfigValue> other =
        List.of(
            new ConfigValue("cli.check.depth", "7", List.of(), List.of()),
            new ConfigValue("cli.check.0.1.0.depth", "7", List.of(), List.of()));
    List<ConfigValue> own = List.of(CheckKey.DEPTH.answer(7));

    assertThat(CheckKey.DEPTH.answerIn(other, Long.class)).isEmpty();
    assertThat(CheckKey.DEPTH.isIgnoredIn(other)).isTrue();
    assertThat(other).allMatch(entry -> CheckKey.isOne(entry.name()));
    assertThat(CheckKey.DEPTH.answerIn(own, Long.class)).hasValue(7L);
    assertThat(CheckKey.DEPTH.isIgnoredIn(own)).isFalse();
  }

  @Test
  void aWarningWithATabOrALineBreakStaysOneFinding() {
    ConfigValue answer = PluginFindings.answer(List.of(Finding.warning("q", "a\tb\nPROBLEM", "")));

    assertThat(PluginFindings.in(List.of(answer)))
        .containsExactly(Finding.warning("q", "a\\u0009b\\u000aPROBLEM", ""));
  }
}
