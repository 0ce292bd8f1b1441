package com.babelqueue.connect.commandline;

import static java.util.stream.Collectors.toMap;

import com.babelqueue.connect.harness.Administrator;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.artemis.ArtemisPair;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** A primary of the oldest Artemis with its backup. */
final class ArtemisField implements FieldBroker {
  /** The manual gives this row to every connector that is to look up queues. */
  private static final String LOOKUPS = "artemis.queues=orders-*";

  private final ArtemisPair pair;

  ArtemisField() throws Exception {
    pair =
        ArtemisPair.start(
            FieldBroker.oldest("artemis"),
            Stream.of(Role.values())
                .collect(toMap(Role::name, role -> role.rights("ActiveMQ Artemis", LOOKUPS))),
            """
            <address-setting match='%s'>
              <dead-letter-address>%s</dead-letter-address>
            </address-setting>\
            """
                .formatted(MATCHED, deadLetterQueue()));
    for (String queue : List.of(deadLetterQueue(), NAMED, MATCHED, SHIPPING)) {
      pair.active().createQueue(queue);
    }
  }

  @Override
  public TestBroker client() {
    return pair.active();
  }

  @Override
  public Map<String, String> settings(Role role) {
    return Map.of("artemis.username", role.name(), "artemis.password", ArtemisPair.PASSWORD);
  }

  @Override
  public List<Map<String, String>> hostLists() {
    return List.of(uri(pair.backup(), pair.primary()), uri(pair.primary(), pair.backup()));
  }

  private static Map<String, String> uri(String first, String last) {
    return Map.of("artemis.uri", "failover:(amqp://%s,amqp://%s)".formatted(first, last));
  }

  @Override
  public Optional<Administrator.Step> failover() {
    return Optional.of(pair::killPrimary);
  }

  @Override
  public void close() {
    pair.close();
  }
}
