package com.babelqueue.connect.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AllowedNamesTest {
  private static final List<String> REFUSED = List.of("orders-audit_log", "arn:*");

  @ParameterizedTest
  @CsvSource({
    "orders-*, orders-eu, true",
    "orders-*, orders-, true",
    "orders-*, Orders-eu, false",
    "orders, orders, true",
    "orders, orders2, false",
    "*-events, orders-events, true",
    "*-events, tenant/orders-events, false",
    "*-events, https://elsewhere/1/orders-events, false",
    "*-events, address::orders-events, false",
    "*-events, arn:aws:sqs:eu:1:orders-events, false",
    "a/*/c, a/b/c, true",
    "urn:babel:*, urn:babel:orders:created, true",
    "orders-*, orders-audit.log, false",
    "__orders, __orders, false",
    "a/*, a/__change_events, false",
  })
  void aNameIsAllowedThatFitsAPatternAndIsNotRefused(String allowed, String name, boolean allow) {
    assertThat(AllowedNames.of(List.of("other", allowed), REFUSED).allow(name)).isEqualTo(allow);
  }

  @Test
  void whereNoMessageChoosesOnlyRefusalsCount() {
    AllowedNames names = AllowedNames.allBut(AllowedNames.STATE_TOPICS);

    assertThat(names.allow("anything")).isTrue();
    for (String state :
        List.of(
            "connect-configs",
            "docker-connect-offsets",
            "connect-cluster-status",
            "my_connect_configs",
            "mm2-configs.source.internal",
            "_schemas",
            "_confluent-ksql",
            "__consumer_offsets",
            "_.transaction_state")) {
      assertThat(names.allow(state)).as(state).isFalse();
    }
  }

  @Test
  void aTopicThatKafkaTakesForTheSameStandsInTheWay() {
    AllowedNames names = AllowedNames.of(List.of("team.*", "orders"), List.of());

    assertThat(names.blocking(List.of("team.a", "orders", "team"))).isEmpty();
    assertThat(names.blocking(List.of("team.a", "team_b"))).contains("team_b");
  }
}
