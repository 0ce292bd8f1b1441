package com.babelqueue.connect.broker;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.broker.settings.PluginFindings;
import java.util.List;
import org.apache.kafka.common.config.ConfigValue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Released command lines and plugins rely on these names and forms. */
class CheckKeyTest {
  @ParameterizedTest
  @CsvSource({
    "TOPICS, topics, value",
    "JMX, jmx, errors",
    "UNKNOWN, unknown, value",
    "WARNINGS, warnings, value",
    "CONSUMERS, consumers, value",
    "SESSIONS, sessions, value",
    "CLUSTER, cluster, value",
    "CLUSTER_MISMATCH, cluster.mismatch, value",
    "CONNECTION, connection, value",
    "DEPTH, depth, errors",
    "TASKS, tasks, errors",
    "REPORTS, reports, errors"
  })
  void keepsTheNameAndTheFormOfItsAnswer(CheckKey key, String name, String form) {
    ConfigValue answer = key.answer(List.of("7"));

    assertThat(answer.name()).isEqualTo("cli.check." + name);
    assertThat(answer.value()).isEqualTo(form.equals("value") ? "7" : null);
    assertThat(answer.errorMessages()).isEqualTo(form.equals("errors") ? List.of("7") : List.of());
    assertThat(key.firstLineIn(List.of(new ConfigValue("other"), answer))).hasValue("7");
  }

  @Test
  void aWarningWithATabOrALineBreakStaysOneFinding() {
    ConfigValue answer = PluginFindings.answer(List.of(Finding.warning("q", "a\tb\nPROBLEM", "")));

    assertThat(PluginFindings.in(List.of(answer)))
        .containsExactly(Finding.warning("q", "a\\u0009b\\u000aPROBLEM", ""));
  }
}
