package com.babelqueue.connect.commandline;

import com.babelqueue.connect.contract.LeastRights;
import com.babelqueue.connect.harness.Administrator;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.pulsar.PulsarCluster;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Two brokers of the oldest Pulsar. */
final class PulsarField implements FieldBroker {
  private final PulsarCluster cluster =
      PulsarCluster.start(FieldBroker.oldest("pulsar").resolve("lib"));

  PulsarField() throws Exception {
    for (String topic : List.of(deadLetterQueue(), NAMED, MATCHED, SHIPPING)) {
      cluster.active().createQueue(topic);
    }
  }

  @Override
  public TestBroker client() {
    return cluster.active();
  }

  @Override
  public Map<String, String> settings(Role role) throws Exception {
    boolean pattern = role == Role.WILDCARD_SOURCE;
    List<String> rights =
        pattern
            ? LeastRights.of("Apache Pulsar", "pulsar.topics.pattern")
            : role.rights("Apache Pulsar");
    Map<String, String> settings = new HashMap<>(client().administrator().login(rights));
    // Until the failover, this broker redirects every request to the topics' owner.
    settings.put("pulsar.admin.url", "http://" + cluster.second().web());
    if (pattern) {
      settings.put("pulsar.topics", "");
      settings.put("pulsar.topics.pattern", "orders-.*");
      // Pulsar does not mark dead-letter topics.
      settings.put("queues.exclude", deadLetterQueue());
    }
    return settings;
  }

  @Override
  public List<Map<String, String>> hostLists() {
    PulsarCluster.Broker first = cluster.first();
    PulsarCluster.Broker second = cluster.second();
    return List.of(
        url("pulsar", first.service(), second.service()),
        url("pulsar", second.service(), first.service()),
        url("http", first.web(), second.web()));
  }

  private static Map<String, String> url(String scheme, String first, String last) {
    return Map.of("pulsar.service.url", scheme + "://" + first + "," + last);
  }

  @Override
  public Optional<Administrator.Step> failover() {
    return Optional.of(cluster::killFirst);
  }

  @Override
  public void close() {
    cluster.close();
  }
}
