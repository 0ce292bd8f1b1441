package com.babelqueue.connect.conformance.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Holds the brokers' versions in {@code docs/support.md} against those that the suites start. */
class SupportMatrixTest {
  private static final Path ROOT = Path.of(System.getProperty("babelqueue.root"));
  private static final String MAJOR_MINOR = "(\\d+(?:\\.\\d+)?)";

  @Test
  void theOldestAndNewestVersionsAreThoseThatAreInstalled() throws IOException {
    assertThat(find("docs/support.md", "(?m)^\\| ([^|]+ \\| [\\d.]+ \\| [\\d.]+) \\|"))
        .containsExactlyInAnyOrder(
            row("RabbitMQ", conda("oldest-rabbitmq-server"), conda("rabbitmq-server")),
            row("Redis", conda("oldest-redis-server"), conda("redis-server")),
            row("Valkey", conda("valkey-server"), conda("valkey-server")),
            row("Apache Pulsar", field("pulsar"), pom("pulsar-broker")),
            row("ActiveMQ Artemis", field("artemis"), pom("artemis")),
            row("ActiveMQ Classic", pom("activemq"), pom("activemq")));
  }

  @Test
  void theEmulatorsOfSqsAreThoseThatAreInstalled() throws IOException {
    assertThat(version("docs/support.md", "ElasticMQ ")).isEqualTo(pom("elasticmq"));
    assertThat(version("docs/support.md", "moto "))
        .isEqualTo(version("conformance/brokers/sqs/install-moto", "]=="));
  }

  private static String row(String broker, String oldest, String newest) {
    return String.join(" | ", broker, oldest, newest);
  }

  private static String conda(String server) throws IOException {
    return version(".ci/install-servers", " " + server + "=");
  }

  private static String field(String server) throws IOException {
    return version("conformance/command-line/install-field", server + "=");
  }

  private static String pom(String server) throws IOException {
    return version("pom.xml", "<" + server + ".version>");
  }

  /** The only version in a file that follows this text, without its patch number. */
  private static String version(String file, String before) throws IOException {
    List<String> found = find(file, Pattern.quote(before) + MAJOR_MINOR);
    assertThat(found).as("versions after '%s' in %s", before, file).hasSize(1);
    return found.getFirst();
  }

  private static List<String> find(String file, String regex) throws IOException {
    return Pattern.compile(regex)
        .matcher(Files.readString(ROOT.resolve(file)))
        .results()
        .map(match -> match.group(1))
        .toList();
  }
}
