package com.babelqueue.connect.cli.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SecretsTest {
  @ParameterizedTest
  @CsvSource({
    "use --set artemis.password=..., use --set artemis.password=...",
    "Add --set x.password=VALUE., Add --set x.password=VALUE.",
    "x.password=VALUE7, x.password=[hidden]"
  })
  void aHintWithoutASecretStaysReadable(String text, String masked) {
    assertThat(new Secrets().mask(text)).isEqualTo(masked);
  }

  @ParameterizedTest
  @CsvSource({
    "shop, topic shop.orders and topic shop, topic shop.orders and topic shop",
    "shop, x.password: shop is wrong, x.password: [hidden] is wrong",
    "shop, amqp://app:shop@host, amqp://app:[hidden]@host",
    "guest, key guest-17, key guest-17",
    "artemis, did you mean artemis.queues?, did you mean artemis.queues?",
    "swordfish, cannot log in with swordfish., cannot log in with [hidden].",
    "x7Kq9z, id-x7Kq9z.host, id-[hidden].host"
  })
  void aPasswordThatIsAWordHidesNoName(String password, String text, String masked) {
    Secrets secrets = new Secrets();
    secrets.addSettings(Map.of("x.password", password, "topics", "shop, refunds"));

    assertThat(secrets.mask(text)).isEqualTo(masked);
  }

  @ParameterizedTest
  @CsvSource({"-----END PRIVATE KEY-----", "''"})
  void masksAPrivateKeyUnderAnyName(String end) {
    assertThat(new Secrets().mask("No file -----BEGIN PRIVATE KEY-----\nMIIcanary\n" + end))
        .isEqualTo("No file -----BEGIN PRIVATE KEY-----[hidden]" + end);
  }

  @ParameterizedTest
  @CsvSource({
    "redis.ssl.keystore.key",
    "redis.ssl.key.password",
    "servicebus.client.certificate.key"
  })
  void knowsTheSettingsOfPrivateKeys(String setting) {
    assertThat(Secrets.isSecret(setting)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"\n", "\""})
  void refusesAKeyThatDoesNotBeginItsValue(String before, @TempDir Path folder) {
    String text = "a.key=" + before + "-----BEGIN PRIVATE KEY-----\nMIIcanary";

    assertThatThrownBy(new TextFile(folder, text.getBytes(UTF_8))::properties)
        .hasMessageContaining("one line");
  }

  @ParameterizedTest
  @ValueSource(strings = {"\n-----END PRIVATE KEY-----", "-----END PRIVATE KEY-----", ""})
  void refusesAKeyWhoseLinesWouldBecomeSettingNames(String end, @TempDir Path folder) {
    TextFile file =
        new TextFile(
            folder, ("a.key=-----BEGIN PRIVATE KEY-----\nMIIcanary" + end).getBytes(UTF_8));

    assertThatThrownBy(file::properties)
        .hasMessageContaining("one line")
        .hasMessageNotContaining("canary");
  }
}
