package com.babelqueue.connect.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.SettingsReference;
import org.apache.kafka.common.config.ConfigDef;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A row of the reference lists a setting's values only if its description lacks one of them. */
class ReferenceValuesTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "one of shared, key_shared | Shared or Key_Shared.",
        "none, header:NAME or body.PATH | The key: none, body.PATH or header:NAME.",
        "[php, go] | Either php or go.",
        "pattern=topic, ... | Routes, each written pattern=topic; the first wins.",
        "a directory | The directory of the schemas."
      })
  void omitsValuesThatTheDescriptionNames(String values, String description) {
    assertThat(row(values, description)).endsWith("| " + description + " |");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "one of match, no-match | The default is no-match.",
        "[php, go] | Use php for a cargo queue.",
        "text or bytes, or a template | Whether the body is text or bytes."
      })
  void listsValuesIfTheDescriptionLacksOne(String values, String description) {
    assertThat(row(values, description)).endsWith(description + " Values: " + values + ". |");
  }

  private static String row(String values, String description) {
    ConfigDef.Validator validator =
        ConfigDef.LambdaValidator.with((key, value) -> {}, () -> values);
    ConfigDef definition =
        Setting.define(new ConfigDef(), Setting.text("key", null, validator).low(description));
    return SettingsReference.table(SettingsReference.rows(definition).get("Settings")).strip();
  }
}
