package com.babelqueue.connect.broker.validation;

import com.babelqueue.connect.broker.kafka.KafkaSettings;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.broker.questions.CheckKey;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.config.NearestName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;

/**
 * Finds unknown keys. Connect ignores them, so the default would silently apply.
 *
 * <p>An unknown key is an error if it has the prefix of one of our settings, or looks like a typo
 * for one of our or Connect's settings. Any other key may belong to a platform or a tool, and gets
 * only a warning. Stateless.
 */
public final class UnknownSettings {

  /** Connect's keys, and those that Confluent Cloud adds to a custom connector. */
  private static final Set<String> FRAMEWORK =
      Set.of(
          "name",
          "connector.class",
          "connector.plugin.version",
          "tasks.max",
          "tasks.max.enforce",
          "key.converter",
          "value.converter",
          "header.converter",
          "transforms",
          "predicates",
          "config.action.reload",
          "config.providers",
          "errors.retry.timeout",
          "errors.retry.delay.max.ms",
          "errors.tolerance",
          "errors.log.enable",
          "errors.log.include.messages",
          "errors.deadletterqueue.topic.name",
          "errors.deadletterqueue.topic.replication.factor",
          "errors.deadletterqueue.context.headers.enable",
          "topics",
          "topics.regex",
          "exactly.once.support",
          "transaction.boundary",
          "transaction.boundary.interval.ms",
          "offsets.storage.topic",
          "kafka.auth.mode",
          "kafka.api.key",
          "kafka.api.secret",
          "kafka.service.account.id",
          "kafka.endpoint",
          "kafka.region");

  private static final List<String> FRAMEWORK_PREFIXES =
      List.of(
          "key.converter.",
          "value.converter.",
          "header.converter.",
          "transforms.",
          "predicates.",
          "producer.override.",
          "consumer.override.",
          "admin.override.",
          "topic.creation.",
          "config.providers.",
          "confluent.");

  /** Maps other connectors' and clients' key suffixes to ours, both as regular expressions. */
  private static final Map<String, String> SYNONYMS =
      Map.of(
          "hosts?|hostname|ports?|url|uri|address|servers?",
              "uri|addresses|host\\.and\\.ports|service\\.url|endpoint|connection\\.string",
          "user|username", "username",
          "vhost", "virtual\\.host",
          "db", "database",
          "ssl|tls|tls\\.enabled", "ssl\\.enabled");

  private static final String EXCLUDE = "queues.exclude";

  private UnknownSettings() {}

  /**
   * Lists the unknown keys in alphabetical order.
   *
   * @param props the settings as posted
   * @param def the definition that knows the allowed keys
   * @param allowed further allowed keys, or prefixes that end in a dot
   */
  public static List<Unknown> in(
      Map<String, String> props, ConfigDef def, Collection<String> allowed) {
    Set<String> known = new TreeSet<>(def.names());
    known.addAll(FRAMEWORK);
    List<String> prefixes = new ArrayList<>(FRAMEWORK_PREFIXES);
    allowed.forEach(entry -> (entry.endsWith(".") ? prefixes : known).add(entry));
    List<Unknown> found = new ArrayList<>();
    for (String key : new TreeSet<>(props.keySet())) {
      if (!known.contains(key) && prefixes.stream().noneMatch(key::startsWith)) {
        Unknown unknown = judge(key, def.names(), known, prefixes);
        found.add(
            ForeignSettings.ours(key, known.contains(Keys.KAFKA_TOPIC))
                .filter(known::contains)
                .map(ours ->
                    new Unknown(
                        key,
                        unknown.isMistake(),
                        (unknown.advice().contains(ours) && !unknown.advice().endsWith("?")
                                ? unknown.advice()
                                : "use " + ours)
                            + ". babelqueue-connect init --from converts another connector's file"))
                .orElse(unknown));
      } else {
        unlisted(key, props)
            .ifPresent(step ->
                found.add(
                    new Unknown(
                        key,
                        false,
                        "add "
                            + step.alias()
                            + " to "
                            + step.chain()
                            + ", or this setting is ignored")));
      }
    }
    return found;
  }

  /**
   * Returns a warning for each unknown setting that is no error. Settings of transforms that are
   * missing from {@code transforms} are left out, since the command line finds them itself.
   */
  static List<Finding> warnings(
      Map<String, String> props, ConfigDef def, Collection<String> allowed) {
    return in(props, def, allowed).stream()
        .filter(unknown -> !unknown.isMistake() && !CheckKey.isOne(unknown.key()))
        .filter(unknown -> unlisted(unknown.key(), props).isEmpty())
        .map(unknown -> Finding.warning(unknown.key(), unknown.message(), ""))
        .toList();
  }

  private static Unknown judge(
      String key, Set<String> ours, Set<String> known, List<String> prefixes) {
    String visible = key.replaceAll("[^!-~]", "");
    if (known.contains(visible) || prefixes.stream().anyMatch(visible::startsWith)) {
      return new Unknown(
          key,
          true,
          "it is "
              + visible
              + " with a byte order mark (BOM), a space or another invisible character; retype it, and save the file as UTF-8 without a BOM");
    }
    String plain = visible.replaceAll("(?<=[a-z])(?=[A-Z])|[-_]", ".").toLowerCase(Locale.ROOT);
    List<String> synonyms = synonyms(plain, ours);
    if (!synonyms.isEmpty()) {
      return new Unknown(key, true, "use " + String.join(" or ", synonyms));
    }
    if (plain.matches("(kafka\\.)?(security\\.protocol|sasl\\..+)|kafka\\.ssl\\..+")
        && prefixes.contains(KafkaSettings.CLIENT_PREFIX)) {
      return new Unknown(
          key,
          segment(key, 0).equals("kafka"),
          "use " + KafkaSettings.CLIENT_PREFIX + plain.replaceFirst("^kafka\\.", ""));
    }
    if (plain.equals("topic") && ours.contains(Keys.KAFKA_TOPIC)) {
      return new Unknown(key, false, "use kafka.topic");
    }
    if (plain.matches("(\\w+\\.)?(queues?|topics?)\\.excluded?") && ours.contains(EXCLUDE)) {
      boolean typo = NearestName.isTypoOf(plain, EXCLUDE);
      return new Unknown(key, typo || beginsLikeOurs(key, ours), "use " + EXCLUDE);
    }
    String nearest = Objects.requireNonNull(NearestName.of(plain, known));
    if (NearestName.isTypoOf(plain, nearest)) {
      return new Unknown(key, true, "did you mean " + nearest + "?");
    }
    for (String prefix : prefixes) {
      String start =
          Stream.of(plain.split("\\.", -1))
              .limit(prefix.chars().filter(c -> c == '.').count())
              .collect(Collectors.joining(".", "", "."));
      if (plain.length() > start.length() && NearestName.isTypoOf(start, prefix)) {
        return new Unknown(key, true, "did you mean a key that begins with " + prefix + "?");
      }
    }
    boolean likeOurs = beginsLikeOurs(key, ours);
    String queueKey = Pattern.quote(segment(key, 0)) + "\\.(queues?|topics?|entity)";
    return new Unknown(
        key,
        likeOurs,
        ours.stream()
            .filter(own ->
                likeOurs
                    && (own.startsWith(plain + ".")
                        || (own.matches(queueKey) && plain.matches(queueKey))))
            .findFirst()
            .map(own -> "did you mean " + own + "?")
            .orElse("remove it, or look up its name in docs/reference"));
  }

  private static boolean beginsLikeOurs(String key, Set<String> ours) {
    String first = segment(key, 0);
    return ours.stream().anyMatch(own -> segment(own, 0).equals(first))
        && Stream.concat(FRAMEWORK.stream(), FRAMEWORK_PREFIXES.stream())
            .noneMatch(own -> !first.equals("kafka") && segment(own, 0).equals(first));
  }

  private static List<String> synonyms(String key, Set<String> ours) {
    String broker = Pattern.quote(segment(key, 0)) + "\\.";
    return SYNONYMS.entrySet().stream()
        .filter(synonym -> key.matches(broker + "(" + synonym.getKey() + ")"))
        .flatMap(synonym ->
            ours.stream().filter(own -> own.matches(broker + "(" + synonym.getValue() + ")")))
        .toList();
  }

  /**
   * A transform or predicate that has settings, but is missing from {@code transforms} or {@code
   * predicates}.
   */
  public record Unlisted(String chain, String alias) {}

  /**
   * Returns the transform or predicate that a key configures, if its alias is missing from {@code
   * transforms} or {@code predicates}. If the alias has a {@code type} key, its other keys give an
   * empty result. Aliases may have dots.
   */
  public static Optional<Unlisted> unlisted(String key, Map<String, String> props) {
    if (!key.matches("(transforms|predicates)\\.[^.]+\\..+")) {
      return Optional.empty();
    }
    String chain = segment(key, 0);
    String type = chain + "." + segment(key, 1) + ".type";
    boolean listed =
        ConnectorSettings.entries(props.getOrDefault(chain, "")).stream()
            .anyMatch(alias -> key.startsWith(chain + "." + alias + "."));
    return !listed && (key.equals(type) || !props.containsKey(type))
        ? Optional.of(new Unlisted(chain, segment(key, 1)))
        : Optional.empty();
  }

  private static String segment(String key, int index) {
    return key.split("\\.", -1)[index];
  }

  /**
   * An unknown key.
   *
   * @param key as posted
   * @param isMistake whether validation refuses it
   * @param advice what to do about it
   */
  public record Unknown(String key, boolean isMistake, String advice) {

    public String message() {
      return "Unknown setting " + key + "; " + advice;
    }
  }
}
