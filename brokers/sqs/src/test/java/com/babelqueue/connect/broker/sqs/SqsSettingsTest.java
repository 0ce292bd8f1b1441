package com.babelqueue.connect.broker.sqs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.config.StrictValidator;
import java.util.List;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.regions.Region;

class SqsSettingsTest {

  @Test
  void nothingIsNeeded() {
    assertThat(Settings.problems(Settings.of(), "orders")).isEmpty();
  }

  @Test
  void staticKeysCanBeTheBaseOfAnAssumedRole() {
    SqsSettings settings =
        Settings.of(
            SqsSettings.ACCESS_KEY_ID.key(), "AKID",
            SqsSettings.SECRET_ACCESS_KEY.key(), "s",
            SqsSettings.ROLE_ARN.key(), "arn:aws:iam::123456789012:role/bridge",
            SqsSettings.ROLE_EXTERNAL_ID.key(), "x");

    assertThat(Settings.problems(settings, "orders")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "sqs.access.key.id,     AKID, sqs.secret.access.key",
    "sqs.secret.access.key, s,    sqs.access.key.id",
    "sqs.session.token,     t,    sqs.access.key.id",
    "sqs.role.external.id,  x,    sqs.role.external.id",
    "sqs.sts.endpoint,      http://localhost:1, sqs.sts.endpoint",
    "sqs.role.arn,          bridge, sqs.role.arn"
  })
  void aKeyThatLacksItsPartnerIsReportedAtTheKeyAtFault(String key, String value, String fault) {
    assertThat(Settings.problems(Settings.of(key, value), "orders"))
        .singleElement()
        .asString()
        .startsWith(fault + ": ");
  }

  @Test
  void queuesOfTwoRegionsAreRefused() {
    assertThat(
            Settings.problems(
                Settings.of(),
                "arn:aws:sqs:eu-west-1:123456789012:orders",
                "https://sqs.eu-central-1.amazonaws.com/123456789012/refunds"))
        .singleElement()
        .asString()
        .startsWith("sqs.queues: ");
  }

  @Test
  void queuesOnTwoServersAreRefusedUnlessTheEndpointCountsForBoth() {
    String[] queues = {"http://localhost:1/0/orders", "http://localhost:2/0/refunds"};

    assertThat(Settings.problems(Settings.of(), queues))
        .singleElement()
        .asString()
        .startsWith("sqs.queues: ");
    assertThat(
            Settings.problems(
                Settings.of(SqsSettings.ENDPOINT.key(), "http://localhost:3"), queues))
        .isEmpty();
  }

  @Test
  void queuesOfOneRegionAreFineHoweverTheyAreGiven() {
    assertThat(
            Settings.problems(
                Settings.of(SqsSettings.REGION.key(), "eu-west-1"),
                "arn:aws:sqs:eu-west-1:123456789012:orders",
                "https://sqs.eu-west-1.amazonaws.com/123456789012/refunds",
                "returns"))
        .isEmpty();
  }

  @Test
  void queuesOfAnotherRegionThanTheSettingAreRefused() {
    assertThat(
            Settings.problems(
                Settings.of(SqsSettings.REGION.key(), "us-east-1"),
                "arn:aws:sqs:eu-west-1:123456789012:orders"))
        .singleElement()
        .asString()
        .startsWith("sqs.region: ")
        .contains("eu-west-1");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "localhost:9324",
        "ftp://localhost",
        "http://",
        "http://user:CANARY@localhost",
        "http://local host",
        "http://localhost/queues/CANARY"
      })
  void aBadEndpointIsNamedButNotRepeated(String endpoint) {
    assertThatThrownBy(() -> Settings.of(SqsSettings.ENDPOINT.key(), endpoint))
        .isInstanceOf(ConfigException.class)
        .hasMessageStartingWith("sqs.endpoint: ")
        .hasMessageNotContaining("CANARY");
  }

  @Test
  void secretsAreOfTypePassword() {
    ConfigDef def = SqsSettings.define(new ConfigDef());

    assertThat(def.configKeys().get(SqsSettings.SECRET_ACCESS_KEY.key()).type)
        .isEqualTo(ConfigDef.Type.PASSWORD);
    assertThat(def.configKeys().get(SqsSettings.SESSION_TOKEN.key()).type)
        .isEqualTo(ConfigDef.Type.PASSWORD);
  }

  @ParameterizedTest
  @CsvSource({
    "US East (N. Virginia), us-east-1",
    "Europe (Frankfurt) eu-central-1, eu-central-1",
    "EU-WEST-2, eu-west-2",
    "us-east-2a, us-east-2",
    "us-west2, us-west-2",
    "ap_south_1, ap-south-1",
    "Frankfurt, one such as eu-west-1",
    "us-east, one such as eu-west-1"
  })
  void whatIsTypedInPlaceOfARegionIsRefusedWithTheCode(String typed, String suggestion) {
    assertThatThrownBy(() -> region().ensureIntended("sqs.region", typed))
        .hasMessageEndingWith("use " + suggestion);
  }

  @Test
  void everyRegionOfAwsAndOfOtherServersPasses() {
    Region.regions().forEach(known -> region().ensureIntended("sqs.region", known.id()));
    List.of("elasticmq", "fr-par", "ru-central1", "eu-north-9", "")
        .forEach(other -> region().ensureIntended("sqs.region", other));
  }

  private static StrictValidator region() {
    return (StrictValidator)
        SqsSettings.define(new ConfigDef()).configKeys().get("sqs.region").validator;
  }

  @Test
  void whatAwsWouldRefuseWithAMisleadingErrorIsReportedAtItsCause() {
    SqsSettings settings =
        Settings.of(
            "sqs.access.key.id",
            "ASIA" + "A".repeat(16),
            "sqs.secret.access.key",
            "s",
            "sqs.role.arn",
            "arn:aws:iam::123456789012:role/bridge",
            "sqs.role.session.name",
            "my connector",
            "sqs.endpoint",
            "https://sqs.eu-west-1.amazonaws.com",
            "sqs.region",
            "us-east-1");

    assertThat(Settings.problems(settings, "orders"))
        .map(problem -> problem.replaceAll(":.*", ""))
        .containsExactly("sqs.session.token", "sqs.role.session.name", "sqs.region");
    assertThatThrownBy(() -> Settings.problems(settings, "orders", ""))
        .hasMessageContaining("comma");
    assertThatThrownBy(() ->
            Settings.problems(
                settings, "https://eu-west-1.console.aws.amazon.com/sqs/v3/home#/queues"))
        .hasMessageContaining("console");
  }
}
