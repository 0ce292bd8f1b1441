package com.babelqueue.connect.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NameListTest {
  private static final Setting<List<String>> NAMES =
      Setting.list("names", List.of(), new AllowedNames.Validator()).low("Names.");

  private static List<String> read(String list) {
    return NAMES.of(
        new AbstractConfig(Setting.define(new ConfigDef(), NAMES), Map.of("names", list)));
  }

  @Test
  void anEscapedCommaKeepsItsSpaces() {
    assertThat(read("Paid\\, Shop , Sent\\, *,a\\,b"))
        .containsExactly("Paid, Shop", "Sent, *", "a,b");
  }

  @Test
  void otherBackslashesAreLiteral() {
    assertThat(read("App\\Jobs\\Mail, a\\\\b,dir\\ ,last\\"))
        .containsExactly("App\\Jobs\\Mail", "a\\\\b", "dir\\", "last\\");
  }

  @ParameterizedTest
  @ValueSource(strings = {"Paid, Shop", "a,", ",a", "a\\", "a\\\\", "a\\,b", "a , b"})
  void readsWhatItWrote(String name) {
    List<String> names = List.of(name, "plain", name);

    assertThat(read(NameList.join(names))).isEqualTo(names);
  }
}
