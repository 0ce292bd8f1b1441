package com.babelqueue.connect.broker.rules;

import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.rules.dialect.DialectRules;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigException;

/**
 * Demands the settings for which no value is right for every connector, and each wrong one loses,
 * reorders or leaks messages. One finding lists all that are missing. Stateless.
 */
public final class DemandRules {

  private DemandRules() {}

  /**
   * Refuses to start without the demanded settings, or with a choice that is never right. Tasks
   * call this too, since a worker starts stored tasks even if their connector has failed.
   *
   * @throws ConfigException listing all missing settings
   */
  public static void enforce(Map<String, String> props) {
    ConnectorSettings settings = new ConnectorSettings(props);
    List<Finding> refusals =
        refusals(settings, demands(settings).stream().filter(Demand::stopsStart).toList());
    if (!refusals.isEmpty()) {
      throw new ConfigException(
          refusals.stream().map(Finding::line).collect(Collectors.joining(" ")));
    }
  }

  /** Returns all refusals, including the demands that only validation makes. */
  public static List<Finding> of(ConnectorSettings settings) {
    return refusals(settings, demands(settings));
  }

  /** Returns the keys of the settings that the user has yet to choose. */
  public static List<String> missing(ConnectorSettings settings) {
    return demands(settings).stream().map(Demand::setting).toList();
  }

  /** Returns the values that suit a new connector, for the missing settings that have one. */
  public static Map<String, String> offers(ConnectorSettings settings) {
    Map<String, String> offers = new LinkedHashMap<>();
    demands(settings).stream()
        .filter(demand -> !demand.offer().isEmpty())
        .forEach(demand -> offers.put(demand.setting(), demand.offer()));
    return offers;
  }

  /** Returns the refusal for a source without a key whose wildcards match a FIFO queue. */
  public static Optional<Finding> ofMatches(ConnectorSettings source, Collection<String> queues) {
    return queues.stream().anyMatch(source.broker()::isFifo) && BrokerDemands.lacksKey(source)
        ? asOne(List.of(BrokerDemands.key(source)))
        : Optional.empty();
  }

  private static List<Demand> demands(ConnectorSettings settings) {
    List<Demand> missing = new ArrayList<>(FormatDemand.of(settings).stream().toList());
    missing.addAll(BrokerDemands.of(settings));
    if (settings.isSource()) {
      missing.addAll(TransformDemands.of(settings));
      missing.addAll(ConverterDemands.of(settings));
    }
    return missing;
  }

  private static List<Finding> refusals(ConnectorSettings settings, List<Demand> missing) {
    List<Finding> found = new ArrayList<>(asOne(missing).stream().toList());
    if (settings.isSource()) {
      found.addAll(TransformDemands.wrongChoices(settings));
    }
    found.addAll(DialectRules.ask(rules -> rules.wrongChoices(settings)));
    return found;
  }

  private static Optional<Finding> asOne(List<Demand> missing) {
    if (missing.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        Finding.refusal(
            missing.get(0).setting(),
            missing.stream().map(Demand::setting).collect(Collectors.joining(" and "))
                + " must be set, since no default is right for every connector",
            missing.stream()
                .map(demand -> "Choose " + demand.setting() + ": " + demand.choices() + ".")
                .collect(Collectors.joining(" "))));
  }
}
