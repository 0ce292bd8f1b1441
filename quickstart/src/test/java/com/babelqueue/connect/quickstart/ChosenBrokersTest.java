package com.babelqueue.connect.quickstart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChosenBrokersTest {
  @TempDir private Path root;

  @BeforeEach
  void twoBrokersHaveScenes() throws IOException {
    Files.createDirectories(root.resolve("config-examples"));
    for (String folder : List.of("sqs", "rabbitmq", "scene", "src")) {
      Files.createDirectories(root.resolve("conformance/brokers").resolve(folder));
    }
    for (String broker : List.of("sqs", "rabbitmq", "reinject")) {
      connectorFile("config-examples/" + broker + "-source.json", broker + ".Connector");
    }
  }

  private Path connectorFile(String name, String type) throws IOException {
    return Files.writeString(
        root.resolve(name), "{\"name\": \"n\", \"connector.class\" : \"" + type + "\"}");
  }

  private List<String> chosen(List<String> wanted, Path own) {
    Path none = root.resolve("none");
    return ChosenBrokers.of(
        new QuickstartSettings(
            root, none, none, Scenario.MESSAGES, wanted, Optional.ofNullable(own), false));
  }

  @Test
  void wantedBrokersComeInTheirOrderAndWithoutAnyAll() {
    assertThat(chosen(List.of("sqs", "rabbitmq"), null)).containsExactly("sqs", "rabbitmq");
    assertThat(chosen(List.of(), null)).containsExactly("rabbitmq", "sqs");
  }

  @Test
  void ownConnectorBringsItsBroker() throws IOException {
    Path own = connectorFile("my.json", "rabbitmq.Connector");

    assertThat(chosen(List.of("sqs"), own)).containsExactly("sqs", "rabbitmq");
  }

  @Test
  void whatIsWrongIsSaidBeforeTheBuild() {
    List<String> unknown = List.of("sqs", "kafkaq");
    assertThatThrownBy(() -> chosen(unknown, null))
        .isInstanceOf(QuickstartException.class)
        .hasMessage("quickstart.brokers names 'kafkaq'; known are: rabbitmq, sqs");

    Path missing = root.resolve("missing.json");
    List<String> sqs = List.of("sqs");
    assertThatThrownBy(() -> chosen(sqs, missing))
        .isInstanceOf(QuickstartException.class)
        .hasMessage("connector file " + missing + " cannot be read");
  }
}
