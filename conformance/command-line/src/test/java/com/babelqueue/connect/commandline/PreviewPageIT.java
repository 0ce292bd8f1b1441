package com.babelqueue.connect.commandline;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.allbrokers.BrokerKind;
import com.babelqueue.connect.allbrokers.ManualPage;
import com.babelqueue.connect.allbrokers.OfflineCommand;
import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.SystemTest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** docs/preview.md and {@code check --offline}, with all plugins in one folder and no server. */
@SystemTest
class PreviewPageIT {
  private static final ManualPage PAGE = ManualPage.read("docs/preview.md");
  private static final Path EXAMPLES =
      Path.of(System.getProperty("babelqueue.root"), "config-examples");

  @TempDir static Path folder;
  private static OfflineCommand cli;

  @BeforeAll
  static void install() throws IOException {
    cli = new OfflineCommand(folder);
    for (BrokerKind kind : BrokerKind.values()) {
      cli.install("plugins", "source-connectors/" + kind.label());
      cli.install("plugins", "sink-connectors/" + kind.label());
    }
    cli.install("plugins", "sink-connectors/reinject");
    cli.write("orders.json", PAGE.block("json", "orders-from-rabbitmq"));
    cli.write("order.txt", "{\"customer\":\"c-7\",\"status\":\"paid\"}");
    cli.write("orders.jsonl", PAGE.block("jsonl", "body"));
  }

  @Test
  void theCommandsOfThePagePrintWhatItShows() throws Exception {
    assertThat(PAGE.blocks("text")).hasSize(2);
    for (String block : PAGE.blocks("text")) {
      String[] parts = block.split("\\R", 2);
      assertThat(cli.run(parts[0].replace("$ babelqueue-connect ", "")).exits(0).out().strip())
          .isEqualTo(parts[1].strip());
    }
  }

  @Test
  void theJsonIsTheSameEachTimeEvenWithGeneratedIdsAndTimes() throws Exception {
    String command =
        "preview orders.json --samples orders.jsonl --json --set message.format=babelqueue --set poison.sdk.format=true --set kafka.key=none"
            + " --set headers.metadata=true --set topic.creation.default.cleanup.policy=compact"
            + " --set topic.creation.default.partitions=1 --set topic.creation.default.replication.factor=1";
    OfflineCommand.Result first = cli.run(command);

    assertThat(first.json().at("/results/0/records/0/key").asString())
        .isEqualTo("00000000-0000-0000-0000-000000000000");
    assertThat(cli.run(command)).isEqualTo(first);
  }

  @Test
  void anEnvelopeIsJudgedByTheRealTime() throws Exception {
    String tomorrow =
        Envelopes.of(1)
            .replaceFirst(
                "\"created_at\":\\d+",
                "\"created_at\":" + Instant.now().plusSeconds(86_400).toEpochMilli());
    cli.write("times.jsonl", "{\"body\":" + Envelopes.of(1) + "}\n{\"body\":" + tomorrow + "}");

    JsonNode results =
        cli.run("preview orders.json --samples times.jsonl --json --set transforms=")
            .exits(0)
            .json()
            .path("results");

    assertThat(results.at("/0/records/0/value").asString()).isEqualTo(Envelopes.of(1));
    assertThat(results.at("/0/records/0").toString()).doesNotContain("mq_timestamp");
    assertThat(results.at("/1/records/0").toString()).contains("mq_timestamp");
    assertThat(results.at("/1/records/0/timestamp").asString()).isEqualTo("2000-01-01T00:00:00Z");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ${header.rabbitmq.routing.key} | order.* | {}                             | --key order.created                              | 0 | written
          ${header.rabbitmq.routing.key} | order.* | {}                             | --key order.created --set headers.metadata=true  | 0 | written
          ${header.rabbitmq.routing.key} | order.* | {}                             | --key order.created --set headers.include=region | 1 | dropped
          ${header.region}               | eu      | {}                             | --header region=eu --set headers.exclude=region  | 1 | dropped
          ${body.status}                 | paid    | {"order":{"status":"paid"}}    | --set predicates.unwanted.missing=no-match       | 0 | dropped
          ${body.status}                 | paid    | {"order":{"status":"paid"}}    | --set predicates.unwanted.missing=fail           | 0 | failed
          ${body.Records[0].eventName}   | Put     | {"Records":[{"eventName":"Put"}]} | --queue orders                                | 0 | written
          ${body.$.color}                | red     | {"color":"red"}                | --queue orders                                   | 0 | written
          ${body.messageType}            | urn:a   | {"messageType":["urn:a"]}      | --queue orders                                   | 0 | dropped
          ${header.type}                 | A       | {}                             | --header type=A,B                                | 0 | dropped
          """)
  void showsWhatAFilterKeeps(
      String content, String values, String body, String flags, int exit, String outcome)
      throws Exception {
    cli.write("filtered.txt", body);
    Map<String, String> settings = PAGE.connector("orders-from-rabbitmq");
    settings.put("predicates.unwanted.missing", "no-match");
    cli.write("lenient.json", OfflineCommand.JSON.writeValueAsString(settings));

    JsonNode shown =
        cli.run(
                "preview lenient.json filtered.txt --json --set predicates.unwanted.content=%s --set predicates.unwanted.values=%s %s"
                    .formatted(content, values, flags))
            .exits(exit)
            .json();

    assertThat(shown.at("/results/0/outcome").asString()).as(shown.toString()).isEqualTo(outcome);
    assertThat(shown.at("/results/0/transform").asString())
        .isEqualTo(outcome.equals("written") ? "" : "filter");
  }

  @Test
  void showsThatTheDefaultHeaderConverterOfAnotherProjectsSinkMakesANumber() throws Exception {
    String command =
        "preview orders.json order.txt --json --header phone=+4915112345 --set connector.class=org.example.OtherSinkConnector --set topics=orders"
            + " --set predicates.unwanted.content=${header.phone} --set predicates.unwanted.values=+49* --set header.converter=";

    assertThat(cli.run(command).exits(0).json().at("/results/0/outcome").asString())
        .isEqualTo("dropped");
    assertThat(
            cli.run(command + "StringConverter")
                .exits(0)
                .json()
                .at("/results/0/outcome")
                .asString())
        .isEqualTo("passed");
  }

  @Test
  void stopsBeforeARegistrysConverterAndConnectsToNothing() throws Exception {
    try (ServerSocketChannel server =
        ServerSocketChannel.open()
            .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
      server.configureBlocking(false);
      String at = "127.0.0.1:" + server.socket().getLocalPort();
      Map<String, String> settings = PAGE.connector("orders-from-rabbitmq");
      settings.putAll(
          Map.of(
              "rabbitmq.uri",
              "amqp://user:hunter2@" + at,
              "kafka.bootstrap.servers",
              at,
              "transforms",
              "json",
              "transforms.json.type",
              "ParseJson",
              "transforms.json.schema.file",
              "customer.json",
              "transforms.json.unknown.members",
              "drop",
              "value.converter",
              "io.confluent.connect.avro.AvroConverter",
              "value.converter.schema.registry.url",
              "http://" + at));
      cli.write("avro.json", OfflineCommand.JSON.writeValueAsString(settings));
      cli.write(
          "customer.json",
          "{\"type\":\"object\",\"properties\":{\"customer\":{\"type\":\"string\"},\"status\":{\"type\":\"string\"}}}");

      OfflineCommand.Result shown =
          cli.run(
                  "preview avro.json order.txt --json --header Authorization=Bearer-1 --header note=hunter2")
              .exits(0);
      cli.run("check avro.json --offline --worker " + at + " --bootstrap-server " + at).exits(0);

      JsonNode typed = shown.json().at("/results/0/records/0/value_typed");
      assertThat(typed.at("/schema/type").asString()).isEqualTo("struct");
      assertThat(typed.at("/payload/customer").asString()).isEqualTo("c-7");
      assertThat(shown.toString())
          .contains("value.converter is not run")
          .doesNotContain("hunter2", "Bearer-1");
      assertThat(server.accept()).isNull();
    }
  }

  @Test
  void everyExampleOfABrokerPassesTheOfflineCheckWithoutItsSecrets() throws Exception {
    Path copies = Files.createDirectory(folder.resolve("examples"));
    try (Stream<Path> files = Files.list(EXAMPLES)) {
      for (Path file :
          files
              .filter(one -> one.getFileName().toString().matches("(?!transforms-|order).*\\.json"))
              .toList()) {
        // Variants of one connector share its name.
        String name = file.getFileName().toString();
        Files.writeString(
            copies.resolve(name),
            Files.readString(file)
                .replaceFirst("\"name\": \"[^\"]*\"", "\"name\": \"" + name + "\""));
      }
    }

    JsonNode report = cli.run("check examples --offline --json").exits(0).json();

    assertThat(report.path("files").size()).isGreaterThan(20);
    assertThat(report.toString())
        .contains("made-up values stand for the placeholders in rabbitmq.uri")
        .doesNotContain("further checks may depend");
  }

  @Test
  void theOfflineCheckRunsThePluginsValidationAndConnectsOwn() throws Exception {
    Map<String, String> settings = PAGE.connector("orders-from-rabbitmq");
    settings.putAll(
        Map.of(
            "rabbitmq.qeues",
            "x",
            "tasks.max",
            "one",
            "poison.policy",
            "dead-letter-topic",
            "transforms.filter.type",
            "org.apache.kafka.connect.transforms.Filtr"));
    cli.write("bad.json", OfflineCommand.JSON.writeValueAsString(settings));

    JsonNode report = cli.run("check bad.json --offline --json").exits(1).json();

    assertThat(report.path("problems").findValuesAsString("setting"))
        .containsExactlyInAnyOrder("rabbitmq.qeues", "tasks.max", "transforms.filter.type");
  }

  @Test
  void aMisspelledShortClassNameIsWarnedOf() throws Exception {
    Map<String, String> settings = PAGE.connector("orders-from-rabbitmq");
    settings.put("connector.class", "RabbitMQSourceConnector");
    cli.write("class.json", OfflineCommand.JSON.writeValueAsString(settings));

    assertThat(cli.run("check class.json --offline").exits(0).out())
        .contains("connector.class (warning)", "Did you mean RabbitMqSourceConnector?");
  }

  @Test
  void aRefusedSchemaIsOneProblem() throws Exception {
    cli.write("list.json", "{\"type\":\"array\"}");

    JsonNode shown =
        cli.run(
                "preview orders.json order.txt --json --set transforms=json --set transforms.json.type=ParseJson"
                    + " --set transforms.json.schema.file=list.json --set transforms.json.unknown.members=drop --set value.converter=JsonConverter --set value.converter.schemas.enable=false")
            .exits(1)
            .json();

    assertThat(shown.path("problems").findValuesAsString("message"))
        .singleElement()
        .asString()
        .contains("no object with properties");
  }

  @Test
  void aFileThatOnlyTheWorkersHaveIsUncheckedAndCanBeSet() throws Exception {
    Map<String, String> settings = PAGE.connector("orders-from-rabbitmq");
    settings.putAll(
        Map.of(
            "rabbitmq.ssl.enabled",
            "true",
            "rabbitmq.ssl.truststore.location",
            "/no-such-folder/ca.p12"));
    cli.write("tls.json", OfflineCommand.JSON.writeValueAsString(settings));
    cli.write(
        "schema.json",
        Files.readString(EXAMPLES.resolve("transforms-parse-json.json"))
            .replace("/etc/babelqueue", "/no-such-folder"));

    assertThat(cli.run("check tls.json schema.json --offline").exits(0).err())
        .contains(
            "rabbitmq.ssl.truststore.location names a file",
            "transforms.json.schema.file names a file");
    assertThat(cli.run("preview tls.json order.txt").exits(0).out()).contains("written");
    assertThat(cli.run("preview schema.json order.txt").exits(1).err())
        .contains("/no-such-folder", "--set");
  }

  @Test
  void saysWhenAPluginIsMissingTooOldOrOfAnUnknownBroker() throws Exception {
    Path jar = cli.install("old", "source-connectors/rabbitmq");
    String command = "preview orders.json order.txt --plugin-path old";
    assertThat(cli.run(command + " --set connector.class=SqsSource").exits(1).err())
        .contains("No plugin has the class SqsSource");

    delete(jar, "com/babelqueue/connect/source/rabbitmq/RabbitMqSourcePreview.class");
    OfflineCommand.Result unknown = cli.run(command).exits(0);
    assertThat(unknown.out()).contains("written", "c-7");
    assertThat(unknown.err()).contains("does not say how its broker delivers");

    delete(jar, "com/babelqueue/connect/source/SourcePreview.class");
    assertThat(cli.run(command).exits(1).err()).contains("too old for preview");

    // The command line's own jar has this class, of its own release.
    delete(
        cli.install("old", "sink-connectors/sqs"), "com/babelqueue/connect/sink/SinkPreview.class");
    cli.write("sink.json", Files.readString(EXAMPLES.resolve("sqs-sink.json")));
    assertThat(cli.run("preview sink.json order.txt --plugin-path old").exits(1).err())
        .contains("too old for preview");
  }

  private static void delete(Path jar, String entry) throws IOException {
    try (FileSystem opened = FileSystems.newFileSystem(jar)) {
      Files.delete(opened.getPath(entry));
    }
  }
}
