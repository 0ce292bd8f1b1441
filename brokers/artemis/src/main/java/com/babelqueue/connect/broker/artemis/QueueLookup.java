package com.babelqueue.connect.broker.artemis;

import com.babelqueue.connect.broker.rules.Finding;
import com.fasterxml.jackson.databind.JsonNode;
import jakarta.jms.InvalidDestinationException;
import jakarta.jms.JMSException;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.qpid.jms.JmsConnection;
import org.jspecify.annotations.Nullable;

/**
 * Tells what the broker has under a name, and creates nothing, as a producer, consumer or browser
 * would. It remembers its answers, so close it soon. Fails as {@link ManagementClient} does, and is
 * for the same thread.
 */
public final class QueueLookup implements AutoCloseable {
  /** The broker goes through all its queues for each name, so more are listed at once. */
  private static final int MOST_SINGLY = 100;

  private final ManagementClient management;
  private final int port;
  private final Map<String, Optional<QueueDescription>> byName = new HashMap<>();
  private final Map<String, List<QueueDescription>> byAddress = new HashMap<>();
  private final Map<String, JsonNode> addresses = new HashMap<>();
  private final Map<String, JsonNode> settings = new HashMap<>();

  /** Null until they are needed. */
  private @Nullable Map<String, RoutingType> prefixes;

  private QueueLookup(ManagementClient management, int port) {
    this.management = management;
    this.port = port;
  }

  /** See {@link ManagementClient#open}. Not for ActiveMQ Classic. */
  public static QueueLookup open(JmsConnection connection) throws JMSException {
    URI connected = connection.getConnectedURI();
    return new QueueLookup(
        ManagementClient.open(connection), connected == null ? -1 : connected.getPort());
  }

  /** Looks up many queues without a round trip for each. */
  public void preload(List<String> names) throws JMSException {
    names.forEach(name -> byName.put(name, Optional.empty()));
    remember(names.size() > MOST_SINGLY ? management.queues() : management.queuesNamed(names));
  }

  /** The same with the other queues of their addresses. */
  public void preloadWithAddresses(Collection<DestinationName> names) throws JMSException {
    List<String> queues = names.stream().map(DestinationName::queue).distinct().toList();
    List<String> wanted = names.stream().map(DestinationName::address).distinct().toList();
    preload(queues);
    if (queues.size() > MOST_SINGLY) {
      Map<String, List<QueueDescription>> all =
          byName.values().stream()
              .flatMap(Optional::stream)
              .collect(Collectors.groupingBy(QueueDescription::address));
      wanted.forEach(address -> byAddress.put(address, all.getOrDefault(address, List.of())));
    } else {
      List<JsonNode> listed = management.queuesOf(wanted);
      for (int i = 0; i < wanted.size(); i++) {
        byAddress.put(wanted.get(i), remember(listed.get(i)));
      }
    }
  }

  private List<QueueDescription> remember(Iterable<JsonNode> listed) {
    List<QueueDescription> queues = new ArrayList<>();
    for (JsonNode one : listed) {
      if (!one.isMissingNode()) {
        QueueDescription queue = new QueueDescription(one);
        queues.add(queue);
        byName.put(queue.name(), Optional.of(queue));
      }
    }
    return queues;
  }

  /** The names of all queues. */
  List<String> names() throws JMSException {
    return remember(management.queues()).stream().map(QueueDescription::name).toList();
  }

  /** The queue of this name, whatever its address. */
  public Optional<QueueDescription> queue(String name) throws JMSException {
    if (!byName.containsKey(name)) {
      preload(List.of(name));
    }
    return byName.getOrDefault(name, Optional.empty());
  }

  /** Of both routing types. */
  public List<QueueDescription> queuesOf(String address) throws JMSException {
    List<QueueDescription> known = byAddress.get(address);
    if (known == null) {
      known = remember(management.queuesOf(address));
      byAddress.put(address, known);
    }
    return known;
  }

  /** Those that an address allows; none where there is no such address. */
  public Set<RoutingType> routingTypes(String address) throws JMSException {
    String listed = address(address).path("routingTypes").asText();
    Set<RoutingType> types = EnumSet.allOf(RoutingType.class);
    types.removeIf(type -> !listed.contains(type.name()));
    return types;
  }

  private JsonNode address(String name) throws JMSException {
    JsonNode known = addresses.get(name);
    if (known == null) {
      known = management.address(name);
      addresses.put(name, known);
    }
    return known;
  }

  /**
   * Whether more than an address' own queues may get its messages of this type: a divert, another
   * node of the cluster, or the queue of a wildcard address.
   */
  public boolean forwards(String address, RoutingType type) throws JMSException {
    if (address(address).isMissingNode()) {
      return false;
    }
    // Saves a request for each of them.
    queuesOf(address);
    for (JsonNode binding : management.bindings(address)) {
      QueueDescription queue = queue(binding.asText()).orElse(null);
      if (queue == null || (!queue.address().equals(address) && queue.routingType() == type)) {
        return true;
      }
    }
    return false;
  }

  /** Whether the broker creates this address by use, or adds a routing type to it. */
  public boolean createsAddress(String address) throws JMSException {
    return settings(address).path("autoCreateAddresses").asBoolean(true);
  }

  /** Whether the broker creates a queue of this address by use. */
  public boolean createsQueue(String address) throws JMSException {
    return settings(address).path("autoCreateQueues").asBoolean(true)
        && (createsAddress(address) || !address(address).isMissingNode());
  }

  private JsonNode settings(String address) throws JMSException {
    JsonNode known = settings.get(address);
    if (known == null) {
      known = management.settings(List.of(address)).get(0);
      settings.put(address, known);
    }
    return known;
  }

  /**
   * Understands {@code queue://}, {@code topic://} and the prefixes of the acceptor. A prefix stays
   * where the broker has it in a name, since other AMQP clients may use that name.
   */
  public DestinationName resolve(String written) throws JMSException {
    DestinationName whole = new DestinationName(null, written);
    if (isOnBroker(whole)) {
      return whole;
    }
    DestinationName parsed =
        knowsPrefixes() && hasAcceptorPrefix(written)
            ? DestinationName.parse(written, prefixes())
            : DestinationName.parse(written);
    // An empty address that was created by use is only the trace of a mistake.
    boolean declared =
        parsed.type() != null && !address(whole.address()).path("autoCreated").asBoolean(true);
    return declared ? whole : parsed;
  }

  /**
   * Whether the broker lists its acceptors, which Artemis does from 2.20 on. If not, a name that
   * seems to be missing may be that of an existing queue behind an acceptor's prefix.
   */
  public boolean knowsPrefixes() throws JMSException {
    try {
      prefixes();
      return true;
    } catch (InvalidDestinationException e) {
      return false;
    }
  }

  /** Whether the broker itself takes a prefix off this name. */
  public boolean hasAcceptorPrefix(String written) throws JMSException {
    return DestinationName.parse(written, prefixes()).type() != null;
  }

  private boolean isOnBroker(DestinationName name) throws JMSException {
    boolean seen =
        byName
            .getOrDefault(name.queue(), Optional.empty())
            .filter(queue -> queue.address().equals(name.address()))
            .isPresent();
    return seen
        || !queuesOf(name.address()).isEmpty()
        || (!name.isQualified() && queue(name.queue()).isPresent());
  }

  /** Says so if {@link #resolve} has left a prefix in a name, which may not be what was meant. */
  public static Optional<Finding> keptPrefix(String setting, DestinationName resolved) {
    DestinationName parsed = DestinationName.parse(resolved.name());
    return parsed.type() == null
        ? Optional.empty()
        : Optional.of(
            Finding.warning(
                setting,
                "The broker has "
                    + resolved.name()
                    + " with the prefix in its name, so that is used",
                "If you mean " + parsed.name() + ", leave out the prefix."));
  }

  /**
   * For a queue whose name is also the address of another queue. The broker takes the address, as
   * it does for every client, so a worker has to accept that name.
   */
  public static Finding ambiguous(String setting, QueueDescription named, QueueDescription used) {
    return Finding.problem(
        setting,
        "%s is both a queue and the address of another queue, and the broker uses that other queue"
            .formatted(named.name()),
        "Write %s or %s.".formatted(named.qualifiedName(), used.qualifiedName()));
  }

  /** Behind a proxy no acceptor has the connection's port, and any for AMQP may be the one. */
  private Map<String, RoutingType> prefixes() throws JMSException {
    if (prefixes == null) {
      List<JsonNode> all = new ArrayList<>();
      management.acceptors().forEach(all::add);
      all.removeIf(acceptor -> !option(acceptor, "protocols", "AMQP").contains("AMQP"));
      List<JsonNode> own =
          all.stream().filter(one -> option(one, "port", "").equals(String.valueOf(port))).toList();
      Map<String, RoutingType> found = new HashMap<>();
      for (JsonNode acceptor : own.isEmpty() ? all : own) {
        for (RoutingType type : RoutingType.values()) {
          String key = type.name().toLowerCase(Locale.ROOT) + "Prefix";
          for (String prefix : option(acceptor, key, "").split(",", -1)) {
            found.put(prefix, type);
          }
        }
      }
      found.remove("");
      prefixes = found;
    }
    return prefixes;
  }

  private static String option(JsonNode acceptor, String key, String fallback) {
    JsonNode value = acceptor.findValue(key);
    return value == null ? fallback : value.asText();
  }

  /** Never throws. */
  @Override
  public void close() {
    management.close();
  }
}
