package com.babelqueue.connect.broker.credentials;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.definition.ConfigSection;
import com.babelqueue.connect.broker.definition.ConnectionKeys;
import com.babelqueue.connect.broker.retry.Backoff;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.Type;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.types.Password;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A running task takes over valid credentials for the same broker, and nothing else. */
class CredentialRotationTest {
  private final BrokerException refused =
      BrokerException.misconfigured("mq.password", "refused", null);

  private static final Map<String, String> STARTED =
      Map.of(
          "mq.uri", "amqp://app:old@one:5672/v",
          "mq.connection.string", "Endpoint=sb://one/;SharedAccessKeyName=a;SharedAccessKey=old",
          "mq.password", "old",
          "mq.username", "app",
          "mq.ssl.keystore.location", "/old.p12",
          "mq.queues", "orders",
          "kafka.client.sasl.jaas.config", "old",
          "kafka.client.security.protocol", "SASL_SSL",
          "producer.override.sasl.jaas.config", "old",
          "fatal.after.ms", "0");

  private final Map<String, String> provided = new HashMap<>(STARTED);
  private long now;
  private int reads;
  private final CredentialRotation rotation =
      new CredentialRotation(definition(), STARTED, this::read, () -> now);

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          mq.password | new
          mq.username | other
          mq.ssl.keystore.location | /new.p12
          mq.uri | amqp://other:n%40w@one:5672/v
          mq.connection.string | Endpoint=sb://one/;SharedAccessKey=new=;SharedAccessKeyName=b;
          kafka.client.sasl.jaas.config | new
          """)
  void takesOverCredentials(String key, String value) {
    provided.put(key, value);

    assertThat(rotation.reread()).isEqualTo(1);
    assertThat(rotation.values()).containsOnlyKeys(key);
    assertThat(rotation.values().get(key)).isIn(value, new Password(value));
    assertThat(later()).as("the same again").isEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          mq.queues | invoices
          mq.uri | amqp://app:new@two:5672/v
          mq.uri | amqp://app:new@one:5672/other
          mq.uri | amqp://app:malformed@one:5672/v
          mq.connection.string | Endpoint=sb://two/;SharedAccessKeyName=a;SharedAccessKey=new
          mq.password | ''
          mq.password | ${file:/secrets:password}
          kafka.client.security.protocol | PLAINTEXT
          producer.override.sasl.jaas.config | new
          """)
  void ignoresEverythingElse(String key, String value) {
    provided.put(key, value);
    provided.put("mq.username", "other");

    rotation.reread();

    assertThat(rotation.values()).containsOnlyKeys("mq.username");
  }

  @ParameterizedTest
  @CsvSource({
    "mq.access.key.id, true",
    "mq.oauth2.client.id, true",
    "mq.client.id, true",
    "mq.managed.identity.client.id, true",
    "mq.tenant.id, true",
    "mq.role.external.id, true",
    "mq.role.arn, false",
    "mq.group.id, false"
  })
  void takesOverTheIdsThatBelongToCredentials(String key, boolean taken) {
    ConfigDef definition = new ConfigDef().define(key, Type.STRING, null, Importance.LOW, "");

    assertThat(isTakenOver(definition, key)).isEqualTo(taken);
  }

  @ParameterizedTest
  @CsvSource({"mq.client.tlsKeyFilePath, true", "mq.client.proxyServiceUrl, false"})
  void takesOverTheKeyFilesOfAClient(String key, boolean taken) {
    assertThat(isTakenOver(new ConfigDef(), key)).isEqualTo(taken);
  }

  @ParameterizedTest
  @CsvSource({
    "mq.role.external.id, false",
    "mq.managed.identity.client.id, false",
    "mq.client.tlsKeyFilePath, false",
    "mq.oauth2.client.id, true",
    "mq.username, true"
  })
  void keepsAnIdThatMayBelongToAnIgnoredChange(String key, boolean taken) {
    ConfigDef definition =
        new ConfigDef().define("mq.role.arn", Type.STRING, null, Importance.LOW, "");
    if (!key.startsWith("mq.client.")) {
      definition.define(key, Type.STRING, null, Importance.LOW, "");
    }
    CredentialRotation both =
        new CredentialRotation(
            definition,
            Map.of(key, "old", "mq.role.arn", "old"),
            () -> Map.of(key, "new", "mq.role.arn", "new"),
            () -> 0);

    both.reread();

    assertThat(both.values()).isEqualTo(taken ? Map.of(key, "new") : Map.of());
  }

  private static boolean isTakenOver(ConfigDef definition, String key) {
    CredentialRotation single =
        new CredentialRotation(definition, Map.of(key, "old"), () -> Map.of(key, "new"), () -> 0);
    return single.reread() == 1;
  }

  @Test
  void keepsCredentialsWhileAProviderFails() {
    provided.put("mq.password", "new");
    rotation.reread();
    provided.clear();

    assertThat(later()).isEqualTo(1);
    assertThat(rotation.values()).containsEntry("mq.password", new Password("new"));
  }

  @Test
  void asksProvidersOnceASecond() {
    rotation.reread();
    rotation.reread();
    assertThat(reads).isEqualTo(1);
    later();
    assertThat(reads).isEqualTo(2);
  }

  @Test
  void aRefusalRotatesAllSettingsOfTheTaskAndAnOutageDoesNot() {
    RotatableConfig task = new RotatableConfig(definition(), STARTED, false) {};
    task.rotateCredentialsFrom(STARTED, this::read);
    RotatableConfig derived = new RotatableConfig(definition(), STARTED, false) {};
    derived.rotateCredentialsWith(task);
    Backoff backoff = Backoff.of(task, () -> 0);
    provided.put("mq.password", "new");
    provided.put("kafka.client.sasl.jaas.config", "new");

    backoff.judge(BrokerException.outage("down", null));
    assertThat(task.getPassword("mq.password").value()).isEqualTo("old");

    assertThat(backoff.judge(refused).isRetriable()).as("new ones get an attempt").isTrue();
    assertThat(derived.getPassword("mq.password").value()).isEqualTo("new");
    assertThat(derived.originalsWithPrefix("kafka.client."))
        .isEqualTo(Map.of("sasl.jaas.config", "new", "security.protocol", "SASL_SSL"));
    assertThat(backoff.judge(refused)).isSameAs(refused);
  }

  @Test
  void newCredentialsAreTriedWithoutTheLongDelay() {
    RotatableConfig task = new RotatableConfig(definition(), STARTED, false) {};
    task.rotateCredentialsFrom(STARTED, this::read);
    Backoff backoff = Backoff.of(task, () -> 0);
    Duration first = backoff.next();
    backoff.next();
    provided.put("mq.password", "new");

    backoff.judge(refused);
    assertThat(backoff.next()).isEqualTo(first);
    backoff.judge(refused);
    assertThat(backoff.next()).isEqualTo(first.multipliedBy(8));
  }

  private int later() {
    now += Duration.ofSeconds(1).toNanos();
    return rotation.reread();
  }

  private Map<String, String> read() {
    reads++;
    if (provided.isEmpty()) {
      throw new ConfigException("Could not read properties from file");
    }
    return provided;
  }

  private static ConfigDef definition() {
    ConfigDef def = new ConfigDef();
    ConnectionKeys.addTo(new ConfigSection(def, "Flow"));
    ConfigDef.Validator wellFormed =
        (key, value) -> {
          if (value instanceof Password secret && secret.value().contains("malformed")) {
            throw new ConfigException(key);
          }
        };
    for (String key : new String[] {"mq.uri", "mq.connection.string", "mq.password"}) {
      def.define(key, Type.PASSWORD, null, wellFormed, Importance.LOW, "");
    }
    for (String key : new String[] {"mq.username", "mq.ssl.keystore.location", "mq.queues"}) {
      def.define(key, Type.STRING, null, Importance.LOW, "");
    }
    return def;
  }
}
