package com.babelqueue.connect.config;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/**
 * The allow-list for dynamic routing: the topics, queues or exchanges that a template may produce
 * from a message's payload, key or headers. A message's producer can reach only names that match
 * these patterns, which come from the connector's settings (SOURCE-8, SINK-6).
 *
 * <p>Names that begin with {@code __}, like the internal topics of Kafka and Pulsar, are always
 * refused, as are those on the caller's deny-list. Both checks treat {@code .} and {@code _} as
 * equal, as Kafka does when it creates a topic. Immutable.
 */
public final class AllowedNames {
  /** The suffix of an allow-list setting's name, as in {@code topics.allowed}. */
  public static final String SUFFIX = ".allowed";

  /**
   * The usual names of the topics in which Kafka Connect and related tools keep their state.
   * Routing must not reach these topics, since their records control which connectors run. The
   * names are guesses, because a connector cannot read its worker's settings.
   */
  public static final List<String> STATE_TOPICS =
      List.of(
          "*connect*config*",
          "*connect*offset*",
          "*connect*status*",
          "mm2-*",
          "_schemas",
          "_confluent*");

  private static final String INTERNAL = "__";

  /** The allowed patterns, or null to allow every name outside the deny-list. */
  private final @Nullable WildcardList allowed;

  private final List<WildcardPattern> refused;

  /** See {@link #guarding}. */
  private final List<String> guarded;

  private AllowedNames(
      @Nullable WildcardList allowed, List<WildcardPattern> refused, List<String> guarded) {
    this.allowed = allowed;
    this.refused = refused;
    this.guarded = guarded;
  }

  private AllowedNames(@Nullable WildcardList allowed, List<String> refused) {
    this(
        allowed,
        refused.stream().map(name -> new WildcardPattern(folded(name))).toList(),
        List.of());
  }

  /**
   * Creates an allow-list with a deny-list, which takes precedence.
   *
   * @param allowed names, or patterns in which {@code *} stands for any text without {@code /} and
   *     {@code ::}; an empty list allows nothing
   * @param refused names, or patterns in which {@code *} stands for any text
   */
  public static AllowedNames of(List<String> allowed, List<String> refused) {
    return new AllowedNames(
        new WildcardList(allowed.stream().map(String::strip).toList()), refused);
  }

  /**
   * Allows every name outside the deny-list, for templates that take nothing from the message.
   *
   * @param refused as for {@link #of}
   */
  public static AllowedNames allBut(List<String> refused) {
    return new AllowedNames(null, refused);
  }

  /** Returns a copy in which a name with one of these prefixes needs a pattern with that prefix. */
  public AllowedNames guarding(List<String> prefixes) {
    return new AllowedNames(allowed, refused, prefixes);
  }

  /** Whether a message may be routed to this name. */
  public boolean allow(String name) {
    String folded = folded(name);
    if (folded.startsWith(INTERNAL)
        || folded.contains("/" + INTERNAL)
        || refused.stream().anyMatch(pattern -> pattern.matches(folded))) {
      return false;
    }
    String prefix =
        guarded.stream().filter(start -> folded.startsWith(folded(start))).findAny().orElse("");
    return allowed == null
        ? prefix.isEmpty()
        : allowed.anyCandidate(
            name,
            pattern ->
                pattern.toString().startsWith(prefix) && matchesWithinSegments(pattern, name));
  }

  /**
   * Finds an existing topic that is not allowed but collides with an allowed name: Kafka refuses to
   * create {@code orders.eu} if {@code orders_eu} exists.
   *
   * @param existing the topics of the cluster
   */
  public Optional<String> blocking(Collection<String> existing) {
    if (allowed == null) {
      return Optional.empty();
    }
    return existing.stream()
        .filter(topic -> !allow(topic))
        .filter(topic -> allowed.anyEntry(name -> collides(name, topic)))
        .sorted()
        .findFirst();
  }

  private static boolean collides(WildcardPattern name, String topic) {
    return new WildcardPattern(folded(name.toString())).matches(folded(topic));
  }

  /**
   * Whether a name matches, with no {@code *} spanning {@code /} or {@code ::}. This keeps a
   * wildcard from reaching another Pulsar namespace, another SQS account, or a specific queue of an
   * Artemis address.
   */
  private static boolean matchesWithinSegments(WildcardPattern pattern, String name) {
    return pattern.matches(name) && separators(pattern.toString()) == separators(name);
  }

  private static int separators(String name) {
    return name.length() - name.replace("/", "").replace("::", ":").length();
  }

  private static String folded(String name) {
    return name.strip().replace('.', '_');
  }

  /** Validates an allow-list setting: no pattern may be blank or match every name. */
  public static final class Validator implements ConfigDef.Validator {
    @Override
    public void ensureValid(String setting, Object value) {
      for (String pattern : NameList.ofParsed(value)) {
        if (pattern.codePoints().noneMatch(Character::isLetterOrDigit)) {
          throw new ConfigException(
              setting,
              value,
              "an entry is empty or matches every name; list names, or patterns such as orders-*");
        }
      }
    }

    @Override
    public String toString() {
      return "names, or patterns in which * stands for any text without / and ::";
    }
  }
}
