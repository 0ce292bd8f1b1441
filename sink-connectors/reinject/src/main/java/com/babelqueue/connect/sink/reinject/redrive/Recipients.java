package com.babelqueue.connect.sink.reinject.redrive;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.kafka.ReturnAddress;
import com.babelqueue.connect.sink.reinject.deadletter.StoredDeadLetter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the sink to which a redriven record is addressed (RDV-7). Other sinks skip the record, so
 * it is written only while that sink's consumer group reads the topic. Not thread-safe.
 */
public final class Recipients {
  /** The sink name that stands for every reader of the topic. */
  public static final String ALL = "*";

  /**
   * The maximum number of consumer group lookups per sink. Lookups are repeated because a redrive
   * often follows a reconfiguration of the sink, whose tasks may still be rejoining.
   */
  private static final int LOOKUPS = 20;

  private static final Duration PAUSE = Duration.ofMillis(500);

  /**
   * How many sinks get repeated lookups. It is limited because dead letters can name any number of
   * unknown groups, and each costs all {@link #LOOKUPS}.
   */
  private static final int MAX_AWAITED_SINKS = 4;

  /** Asks Kafka for the topics that a consumer group reads now. */
  public interface Groups {
    Set<String> topicsOf(String group) throws BrokerException, InterruptedException;
  }

  /** Asks Kafka for a connector's current consumer groups. */
  public interface Connectors {
    Set<String> groupsOf(String connector) throws BrokerException, InterruptedException;
  }

  /**
   * The sink that gets a record.
   *
   * @param address null for every reader
   */
  record Recipient(@Nullable ReturnAddress address, boolean isMissing) {}

  private static final Recipient EVERYONE = new Recipient(null, false);

  private final String chosen;
  private final Groups groups;
  private final Connectors connectors;
  private final Map<ReturnAddress, Recipient> known = new HashMap<>();
  private final Set<String> warnings = new LinkedHashSet<>();

  /**
   * Creates an instance without contacting Kafka.
   *
   * @param chosen a sink's name or group, or {@link #ALL}; empty for the sink that each dead letter
   *     names
   */
  public Recipients(String chosen, Groups groups, Connectors connectors) {
    this.chosen = chosen;
    this.groups = groups;
    this.connectors = connectors;
  }

  Recipient of(StoredDeadLetter letter, String topic) {
    if (chosen.equals(ALL)) {
      return EVERYONE;
    }
    ReturnAddress named =
        chosen.isEmpty() ? letter.owner() : new ReturnAddress(topic, ReturnAddress.groupOf(chosen));
    return named == null || !named.appliesTo(topic) || topic.contains(ReturnAddress.INFIX)
        ? EVERYONE
        : known.computeIfAbsent(named, this::find);
  }

  private Recipient find(ReturnAddress named) {
    String work = ReturnAddress.workTopicOf(named.topic());
    try {
      for (int left = known.size() < MAX_AWAITED_SINKS ? LOOKUPS : 1; left > 0; left--) {
        ReturnAddress address = running(named, work);
        if (address != null) {
          return new Recipient(address, false);
        }
        Thread.sleep(left > 1 ? PAUSE.toMillis() : 0);
      }
      warnings.add(
          "No running sink with consumer group %s reads topic %s.".formatted(named.group(), work));
    } catch (BrokerException e) {
      if (!e.isRetriable() && chosen.isEmpty()) {
        // Skip checking that the sink is running: existing ACLs may lack Describe on the group.
        warnings.add(
            "Kafka denies access to group %s, so that sink's dead letters reach every sink of topic %s. Grant Describe on that group."
                .formatted(named.group(), named.topic()));
        return named.topic().equals(work) ? EVERYONE : new Recipient(named, false);
      }
      warnings.add(
          "Could not check whether group %s reads topic %s, so that sink's dead letters were skipped: %s"
              .formatted(named.group(), work, e.getMessage()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return new Recipient(named, true);
  }

  /**
   * Returns the running sink's address, or null if it is not found. Connect's own dead letters name
   * only the connector, whose group may not be the default one.
   */
  private @Nullable ReturnAddress running(ReturnAddress named, String work)
      throws BrokerException, InterruptedException {
    BrokerException denied = null;
    for (String group :
        chosen.isEmpty() ? List.of(named.group()) : List.of(named.group(), chosen)) {
      try {
        ReturnAddress address = addressOf(group, work);
        if (address != null) {
          return address;
        }
      } catch (BrokerException e) {
        if (e.isRetriable()) {
          throw e;
        }
        // Keep looking: a sink with a custom group has no ACL for its default group.
        denied = e;
      }
    }
    String connector = named.connector();
    List<ReturnAddress> found = new ArrayList<>();
    for (String group : connector == null ? Set.<String>of() : connectors.groupsOf(connector)) {
      ReturnAddress address = addressOf(group, work);
      if (address != null) {
        found.add(address);
      }
    }
    if (found.size() > 1) {
      warnings.add(
          "Several sinks named %s read topic %s. Choose one by its consumer group: %s."
              .formatted(connector, work, found.stream().map(ReturnAddress::group).toList()));
    } else if (found.isEmpty() && denied != null) {
      throw denied;
    }
    return found.size() == 1 ? found.get(0) : null;
  }

  /**
   * Returns where to send records for a consumer group; null if the group reads neither the work
   * topic nor a return topic (see {@link ReturnAddress#INFIX}).
   */
  private @Nullable ReturnAddress addressOf(String group, String work)
      throws BrokerException, InterruptedException {
    Set<String> read = groups.topicsOf(group);
    ReturnAddress address = ReturnAddress.of(work, read, group);
    return read.contains(address.topic()) ? address : null;
  }

  /** Returns warnings about records that were skipped, or reached other sinks too. */
  public List<String> warnings() {
    return List.copyOf(warnings);
  }

  /** The groups that records were addressed to. */
  public Set<String> groups() {
    return known.values().stream()
        .flatMap(recipient -> Stream.ofNullable(recipient.address()))
        .map(ReturnAddress::group)
        .collect(Collectors.toSet());
  }
}
