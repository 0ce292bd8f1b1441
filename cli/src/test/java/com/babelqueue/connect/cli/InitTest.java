package com.babelqueue.connect.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What init writes. */
class InitTest {
  private static final String URI = "amqp://me:hunter2@rabbit/%2F";

  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"sqs", "rabbitmq", "servicebus", "pulsar", "redis", "artemis"})
  void writesTheExampleWithTheUsersNames(String broker) throws IOException {
    for (String direction : List.of("source", "sink")) {
      Path file =
          Path.of(
              System.getProperty("babelqueue.root"),
              "config-examples",
              broker + "-" + direction + ".json");
      JsonNode example = new ObjectMapper().readTree(file.toFile());

      assertThat(InProcess.piped("init", direction, broker).exits(0).json()).isEqualTo(example);

      JsonNode own =
          InProcess.piped(
                  "init",
                  direction,
                  broker,
                  "--queue",
                  "jobs",
                  "--topic",
                  "work",
                  "--address",
                  "there")
              .exits(0)
              .json();
      assertThat(own.toString())
          .doesNotContain("orders", "localhost")
          .containsOnlyOnce("\"jobs\"")
          .contains("\"work\"");
      assertThat(own.path("config").properties())
          .filteredOn(setting -> setting.getValue().asText().equals("there"))
          .singleElement()
          .matches(setting -> setting.getKey().matches(".*\\.(uri|url|endpoint|string|ports)"));
    }
  }

  @Test
  void everyFormatHoldsTheSameSettings() throws IOException {
    String odd = " a\\b: ü\n#=";
    Function<String, byte[]> init =
        format ->
            InProcess.piped("init", "sink", "redis", "--set", "odd key=" + odd, "--format", format)
                .exits(0)
                .bytes();
    ObjectNode config = (ObjectNode) new ObjectMapper().readTree(init.apply("json")).path("config");
    assertThat(config.path("odd key").asText()).isEqualTo(odd);

    Properties properties = new Properties();
    properties.load(new ByteArrayInputStream(init.apply("properties")));
    assertThat(properties.remove("name")).isEqualTo("orders-to-redis");
    assertThat(new ObjectMapper().<JsonNode>valueToTree(properties)).isEqualTo(config);

    JsonNode spec = new YAMLMapper().readTree(init.apply("strimzi")).path("spec");
    assertThat(spec.path("class")).isEqualTo(config.remove("connector.class"));
    assertThat(spec.path("tasksMax").intValue()).isEqualTo(config.remove("tasks.max").asInt());
    assertThat(spec.path("config")).isEqualTo(config);
  }

  @Test
  void aPasswordGoesIntoTheFileButNotOntoTheScreen() throws IOException {
    Run shown =
        InProcess.run(true, Map.of(), "init", "source", "rabbitmq", "--address", URI).exits(0);
    assertThat(shown.toString())
        .contains("amqp://me:[hidden]@rabbit", "--output")
        .doesNotContain("hunter2");

    Path file = folder.resolve("source.properties");
    InProcess.piped("init", "source", "rabbitmq", "--address", URI, "-o", file).exits(0);
    assertThat(Files.readAllLines(file)).contains("rabbitmq.uri=" + URI);
    assertThat(Files.getPosixFilePermissions(file))
        .allMatch(right -> right.name().startsWith("OWNER"));

    assertThat(InProcess.piped("init", "source", "redis", "-o", file).failure(1))
        .contains("exists");
    assertThat(Files.readString(file)).contains(URI);
  }

  @Test
  void namesTheBrokersThatItKnows() {
    assertThat(InProcess.piped("init", "source", "kafka").failure(2))
        .contains("rabbitmq", "artemis");
  }

  @ParameterizedTest
  @CsvSource({
    "rabbitmq --exactly-once, may-duplicate, true",
    "redis --set exactly.once.support=required, may-duplicate, true",
    "artemis --exactly-once --unique-ids yes, may-lose, false",
    "sqs --exactly-once, '', false"
  })
  void exactlyOnceAsksForIdsWhereTheBrokerNumbersNothing(
      String words, String identical, boolean asks) throws IOException {
    Run run = InProcess.piped((Object[]) ("init source " + words).split(" ", -1)).exits(0);

    assertThat(run.json().path("config").path("identical.messages").asText()).isEqualTo(identical);
    assertThat(run.toString().contains("Does every message")).isEqualTo(asks);
  }
}
