package com.babelqueue.connect.cli.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SecretsTest {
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
}
