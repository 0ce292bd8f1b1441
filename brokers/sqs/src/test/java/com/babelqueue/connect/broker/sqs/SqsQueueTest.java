package com.babelqueue.connect.broker.sqs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SqsQueueTest {

  @ParameterizedTest
  @CsvSource(
      nullValues = "-",
      value = {
        "orders, orders, -, -, -, false",
        "orders.fifo, orders.fifo, -, -, -, true",
        "arn:aws:sqs:eu-west-1:123456789012:orders, orders, -, eu-west-1, 123456789012, false",
        "arn:aws-cn:sqs:cn-north-1:1:o.fifo, o.fifo, -, cn-north-1, 1, true",
        "arn:aws:sqs:::orders, orders, -, -, -, false",
        "https://sqs.eu-west-1.amazonaws.com/1/orders, orders,"
            + " https://sqs.eu-west-1.amazonaws.com/1/orders, eu-west-1, -, false",
        "https://vpce-0a.sqs.eu-west-1.vpce.amazonaws.com/1/orders, orders,"
            + " https://vpce-0a.sqs.eu-west-1.vpce.amazonaws.com/1/orders, eu-west-1, -, false",
        "https://sqs.eusc-de-east-1.amazonaws.eu/1/orders, orders,"
            + " https://sqs.eusc-de-east-1.amazonaws.eu/1/orders, eusc-de-east-1, -, false",
        "https://eu-west-1.queue.amazonaws.com/1/orders, orders,"
            + " https://eu-west-1.queue.amazonaws.com/1/orders, eu-west-1, -, false",
        "https://sqs-fips.us-east-1.amazonaws.com/1/orders, orders,"
            + " https://sqs-fips.us-east-1.amazonaws.com/1/orders, us-east-1, -, false",
        "http://127.0.0.1:9324/000000000000/orders, orders,"
            + " http://127.0.0.1:9324/000000000000/orders, -, -, false",
        "http://sqs.eu-west-1.localhost.example:4566/0/orders, orders,"
            + " http://sqs.eu-west-1.localhost.example:4566/0/orders, -, -, false",
        "https://queue.example.com/sqs/orders, orders,"
            + " https://queue.example.com/sqs/orders, -, -, false"
      })
  void aQueueIsNamedByNameUrlOrArn(
      String reference, String name, String url, String region, String account, boolean fifo) {
    SqsQueue queue = SqsQueue.parse("sqs.queues", reference);

    assertThat(queue).isEqualTo(new SqsQueue(name, url, region, account));
    assertThat(queue.fifo()).isEqualTo(fifo);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "my orders",
        "orders.dlq",
        ".fifo",
        "arn:aws:sns:eu-west-1:1:orders",
        "arn:aws:sqs:eu-west-1:orders",
        "https://sqs.eu-west-1.amazonaws.com/",
        "https://sqs.eu-west-1.amazonaws.com",
        "https://me:CANARY@sqs.eu-west-1.amazonaws.com/1/orders"
      })
  void anythingElseIsRefusedWithoutRepeatingIt(String reference) {
    assertThatThrownBy(() -> SqsQueue.parse("sqs.queues", reference))
        .isInstanceOf(ConfigException.class)
        .hasMessageStartingWith("sqs.queues: ")
        .hasMessageNotContaining("CANARY");
  }

  @ParameterizedTest
  @CsvSource(
      nullValues = "-",
      value = {
        "orders, -",
        "https://sqs.eu-west-1.amazonaws.com/1/orders, -",
        "https://sqs.cn-north-1.amazonaws.com.cn/1/orders, -",
        "https://vpce-0a.sqs.eu-west-1.vpce.amazonaws.com/1/orders,"
            + " https://vpce-0a.sqs.eu-west-1.vpce.amazonaws.com",
        "http://127.0.0.1:9324/0/orders, http://127.0.0.1:9324"
      })
  void aUrlNamesAServerWhereItIsNotTheRegionsOwn(String reference, URI server) {
    assertThat(SqsQueue.parse("sqs.queues", reference).server()).isEqualTo(server);
  }

  @ParameterizedTest
  @CsvSource({
    "sqs.eu-west-1.api.aws, eu-west-1",
    "sqs.cn-north-1.api.amazonwebservices.com.cn, cn-north-1",
    "sqs.eusc-de-east-1.api.amazonwebservices.eu, eusc-de-east-1",
    "sqs.us-iso-east-1.c2s.ic.gov, us-iso-east-1",
    "sqs.us-isob-east-1.sc2s.sgov.gov, us-isob-east-1",
    "sqs.eu-isoe-west-1.cloud.adc-e.uk, eu-isoe-west-1",
    "sqs.us-isof-south-1.csp.hci.ic.gov, us-isof-south-1"
  })
  void hostsOfOtherPartitionsAndDualStackTellTheRegionAndAreUsed(String host, String region) {
    SqsQueue queue = SqsQueue.parse("sqs.queues", "https://" + host + "/1/orders");
    SqsSettings settings =
        new SqsSettings(new AbstractConfig(SqsSettings.define(new ConfigDef()), Map.of(), false));

    assertThat(queue.region()).isEqualTo(region);
    assertThat(settings.endpointFor(List.of(queue))).contains(URI.create("https://" + host));
  }

  @Test
  void aNameMayHave80Characters() {
    assertThatCode(() -> SqsQueue.parse("sqs.queues", "q".repeat(80))).doesNotThrowAnyException();
    assertThatThrownBy(() -> SqsQueue.parse("sqs.queues", "q".repeat(81)))
        .isInstanceOf(ConfigException.class);
  }

  @Test
  void aListNeedsOneQueueAndNoneTwice() {
    var validator = SqsQueue.LIST;

    validator.ensureValid("sqs.queues", List.of("a", "b"));
    assertThatThrownBy(() -> validator.ensureValid("sqs.queues", List.of()))
        .hasMessageStartingWith("sqs.queues: ");
    assertThatThrownBy(() -> validator.ensureValid("sqs.queues", List.of("a", "b", "a")))
        .hasMessageContaining("queue a is given twice");
  }
}
