package com.babelqueue.connect.broker.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Test;

class ConsumerGroupsTest {

  @Test
  void aClientThatCannotDescribeAKindOfGroupFindsNoTopics() {
    Admin old =
        (Admin)
            Proxy.newProxyInstance(
                Admin.class.getClassLoader(),
                new Class<?>[] {Admin.class},
                (_, method, _) -> {
                  throw new NoSuchMethodError(method.getName());
                });

    assertThat(ConsumerGroups.topicsOfShareGroups(old, List.of("workers"))).isEmpty();
    assertThat(ConsumerGroups.topicsOfStreamsGroups(old, List.of("totals"))).isEmpty();
  }
}
