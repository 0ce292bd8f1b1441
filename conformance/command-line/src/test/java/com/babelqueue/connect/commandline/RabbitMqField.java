package com.babelqueue.connect.commandline;

import com.babelqueue.connect.contract.LeastRights;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.rabbitmq.RabbitMqPackage;
import com.babelqueue.connect.testbroker.rabbitmq.RabbitMqTestBroker;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The oldest RabbitMQ, whose quorum queues get their dead-letter exchange from a policy. */
final class RabbitMqField implements FieldBroker {
  private final RabbitMqTestBroker rabbit =
      RabbitMqPackage.start(FieldBroker.oldest("rabbitmq-server"));
  private final String managementUrl = rabbit.startManagement();

  RabbitMqField() throws IOException {
    rabbit.setPolicy("^orders(-eu)?$", 0, "{\"dead-letter-exchange\":\"orders-dead\"}");
    for (String queue : List.of(deadLetterQueue(), NAMED, MATCHED, SHIPPING)) {
      rabbit.createQueue(queue);
    }
  }

  @Override
  public TestBroker client() {
    return rabbit;
  }

  @Override
  public Map<String, String> settings(Role role) throws Exception {
    List<String> rights =
        switch (role) {
          case NAMED_SOURCE -> role.rights("RabbitMQ");
          case WILDCARD_SOURCE -> LeastRights.of("RabbitMQ", "rabbitmq.queues=orders-*");
          case SINK -> LeastRights.of("RabbitMQ", "rabbitmq.queue=orders");
        };
    Map<String, String> settings = new HashMap<>(rabbit.administrator().login(rights));
    settings.put("rabbitmq.uri", "");
    if (role != Role.SINK) {
      settings.put("rabbitmq.dead.letters.by.policy", "true");
    }
    if (role == Role.WILDCARD_SOURCE) {
      settings.put("rabbitmq.management.url", managementUrl);
    }
    return settings;
  }

  @Override
  public List<Map<String, String>> hostLists() {
    return FieldBroker.withOneDown("127.0.0.1:" + rabbit.address().getPort()).stream()
        .map(hosts -> Map.of("rabbitmq.addresses", hosts))
        .toList();
  }

  @Override
  public void close() {
    rabbit.close();
  }
}
