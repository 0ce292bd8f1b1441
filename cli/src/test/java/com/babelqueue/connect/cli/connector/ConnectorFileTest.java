package com.babelqueue.connect.cli.connector;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.cli.console.TextFile;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** YAML is read as Kubernetes reads it, or refused. */
class ConnectorFileTest {
  private static final String RESOURCE =
      "{kind: KafkaConnector, metadata: {name: a}, spec: {class: C, config: {%s}}}";

  private static List<ConnectorFile.Entry> read(String text) {
    return ConnectorFile.read(new TextFile(Path.of("a.yaml"), ("---\n" + text).getBytes(UTF_8)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "q: &queue orders, v: *queue|orders",
        "<<: [{v: first}, {v: second}]|first",
        "<<: {v: merged}, v: own|own",
        "v: no|false",
        "v: \"no\"|no",
        "v: 010|8",
        "v: !!str 010|010",
        "v: 0x1F|31",
        "v: 1_000|1000",
        "v: 1.10|1.1",
        "v: 1.6.0|1.6.0",
        "v: 2026-01-31|2026-01-31"
      })
  void readsAValue(String config, String value) {
    assertThat(read(RESOURCE.formatted(config)).getFirst().settings()).containsEntry("v", value);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "v: 1, v: 2|sets v again at line 2",
        "v: own, <<: {v: merged}|sets v again",
        "v: *nowhere|not valid YAML",
        "v: {{ .Values.topic }}|not valid YAML",
        "v: &self [*self]|a list"
      })
  void refusesWhatIsAmbiguous(String config, String words) {
    assertThatThrownBy(() -> read(RESOURCE.formatted(config))).hasMessageContaining(words);
  }

  @Test
  void readsAListAndRefusesOneNameTwice() {
    String one = RESOURCE.formatted("");

    assertThat(read("kind: List\nitems:\n- " + one + "\n- " + one.replace("name: a", "name: b")))
        .extracting(entry -> entry.connector().name())
        .containsExactly("a", "b");
    assertThatThrownBy(() -> read(one + "\n---\n" + one))
        .hasMessageContaining("two connectors named a");
  }
}
