package com.babelqueue.connect.broker.rules;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.model.ConnectorSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WorkerFilesTest {
  @TempDir Path worker;
  private Path tokens;
  private Path secret;

  @BeforeEach
  void allowOneFolder() throws IOException {
    tokens = Files.createDirectory(worker.resolve("tokens"));
    secret = Files.writeString(worker.resolve("tokens-of-others"), "secret");
    System.setProperty(WorkerFiles.PROPERTY, worker.resolve("elsewhere") + ", " + tokens + ",");
  }

  @AfterEach
  void allowNothing() {
    System.clearProperty(WorkerFiles.PROPERTY);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          redis.token.file | PATH |
          idempotency.redis.token.file | PATH |
          pulsar.auth.params | URL | AuthenticationToken
          pulsar.auth.params | {"private\\u004bey":"URL"} and more | oauth2.AuthenticationOAuth2
          kafka.client.sasl.oauthbearer.token.endpoint.url | URL |
          """)
  void refusesAFileUnlessItIsAllowed(String key, String value, String plugin) {
    for (Path file : List.of(secret, tokens.resolve("../tokens-of-others"), tokens.resolve("a"))) {
      String location =
          value.replace("PATH", file.toString()).replace("URL", file.toUri().toString());

      assertThat(refusals(key, location, plugin))
          .map(Finding::setting)
          .isEqualTo(file.endsWith("a") ? List.of() : List.of(key));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          0 | AuthenticationToken | token:file:abc
          0 | AuthenticationTls | tlsCertFile:/a.pem,tlsKeyFile:/b.pem
          0 | oauth2.AuthenticationOAuth2 | {"privateKey":"data:application/json;base64,e30="}
          0 | oauth2.AuthenticationOAuth2 | no JSON
          1 | oauth2.AuthenticationOAuth2 | {"privateKey":"jar:file:/app.jar!/key.json"}
          1 | oauth2.AuthenticationOAuth2 | {"privateKey":"file:key.json"}
          """)
  void judgesOnlyWhatNamesAFile(int refusals, String plugin, String parameters) {
    assertThat(refusals("pulsar.auth.params", parameters, plugin)).hasSize(refusals);
  }

  @Test
  void allowsNothingByDefault() {
    allowNothing();

    assertThat(refusals(tokens.resolve("a")))
        .singleElement()
        .extracting(Finding::line)
        .asString()
        .contains("-D" + WorkerFiles.PROPERTY);
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void judgesALinkByItsTarget() throws IOException {
    Path own = Files.writeString(tokens.resolve("..2027"), "token");

    assertThat(refusals(Files.createSymbolicLink(tokens.resolve("in"), own))).isEmpty();
    assertThat(refusals(Files.createSymbolicLink(tokens.resolve("out"), secret))).hasSize(1);
    assertThat(refusals(Files.createSymbolicLink(tokens.resolve("later"), worker.resolve("none"))))
        .hasSize(1);
  }

  private static List<Finding> refusals(Path file) {
    return refusals("redis.token.file", file.toString(), null);
  }

  private static List<Finding> refusals(String key, String value, String plugin) {
    String type = plugin == null ? "" : "org.apache.pulsar.client.impl.auth." + plugin;
    return WorkerFiles.refusals(
        new ConnectorSettings(Map.of(key, value, "pulsar.auth.plugin", type)));
  }
}
