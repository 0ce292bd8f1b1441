package com.babelqueue.connect.schema;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.kafka.common.config.ConfigException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PayloadSchemasTest {
  @TempDir private Path directory;

  private void write(String name, String text) throws IOException {
    Files.writeString(directory.resolve(name), text);
  }

  @Test
  void findsTheUrnInTheIdOrTheName() throws IOException {
    write("anything.json", "{\"$id\":\" urn:a \",\"type\":\"object\"}");
    write("urn%3Ab+c.json", "{}");
    write("urn%3Ad.json", "{\"$id\":\" \"}");
    write("README.md", "no schema");
    Files.createDirectory(directory.resolve("deeper"));
    PayloadSchemas schemas = PayloadSchemas.load(directory.toString());
    assertThat(schemas.byUrn()).containsOnlyKeys("urn:a", "urn:b+c", "urn:d");
    assertThat(schemas.byUrn().get("urn:a"))
        .asString(UTF_8)
        .isEqualTo("{\"$id\":\" urn:a \",\"type\":\"object\"}");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "[]", "{\"a\":", "\"text\""})
  void namesTheFileThatIsNoSchema(String text) throws IOException {
    write("broken.json", text);
    assertFault("broken.json");
  }

  @Test
  void namesTheFileWhoseNameCannotBeDecoded() throws IOException {
    write("urn%zz.json", "{}");
    assertFault("urn%zz.json");
  }

  @Test
  void refusesTwoSchemasForOneUrn() throws IOException {
    write("urn%3Aa.json", "{}");
    write("x.json", "{\"$id\":\"urn:a\"}");
    assertFault("x.json");
  }

  @Test
  void namesTheSettingOfAMissingDirectory() {
    assertThatThrownBy(() -> PayloadSchemas.load(directory.resolve("missing").toString()))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("schemas.directory");
    assertThatThrownBy(() -> PayloadSchemas.load("\0"))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("schemas.directory");
  }

  private void assertFault(String file) {
    assertThatThrownBy(() -> PayloadSchemas.load(directory.toString()))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("schemas.directory")
        .hasMessageContaining(file);
  }

  /** The usual id of a schema names no message: the schema would judge none. */
  @ParameterizedTest
  @ValueSource(
      strings = {"https://example.com/order", "http://x/a.json#", "/schemas/a", "a.json", "#root"})
  void takesTheNameWhereTheIdIsAnAddress(String id) throws IOException {
    write("urn%3Aa.json", "{\"$id\":\"" + id + "\"}");
    assertThat(PayloadSchemas.load(directory.toString()).byUrn()).containsOnlyKeys("urn:a");
    write("order.json", "{\"$id\":\"" + id + "\"}");
    assertFault("order.json, whose $id is a URL and not a URN");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void readsFilesAsEditorsSaveThem(String charset) throws IOException {
    String text =
        "\uFEFF// orders\r\n{\"$id\": \"urn:a#\", /* one */\r\n\"const\": \"café\",\r\n}\r\n";
    Files.write(directory.resolve("ORDER.JSON"), text.getBytes(Charset.forName(charset)));
    write("._ORDER.JSON", "\0\5");

    assertThat(PayloadSchemas.load(directory.toString()).byUrn().get("urn:a"))
        .asString(UTF_8)
        .isEqualTo("{\"$id\":\"urn:a#\",\"const\":\"café\"}");
  }

  @Test
  void namesTheLineOfAFault() throws IOException {
    write("a.json", "{\n\"$id\": \"urn:a\"\n\"type\": \"object\"}");
    assertFault("a.json, which is not valid JSON in line 3");

    Files.write(directory.resolve("a.json"), "{\n\"const\": \"café\"}".getBytes(ISO_8859_1));
    assertFault("a.json, which is not valid JSON in line 2");
    assertFault("save the file as UTF-8");
  }

  @Test
  void validationRefusesAFileThatNamesNoUrnButARunningTransformKeepsIt() throws IOException {
    write("order-created.json", "{}");

    assertThat(PayloadSchemas.load(directory.toString()).byUrn()).containsOnlyKeys("order-created");
    assertThatThrownBy(
            () -> new PayloadSchemas.Validator().ensureIntended("", directory.toString()))
        .hasMessageContaining("order-created.json, which has no $id");
  }
}
