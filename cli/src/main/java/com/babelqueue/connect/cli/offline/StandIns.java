package com.babelqueue.connect.cli.offline;

import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.dialect.Dialects;
import com.babelqueue.connect.broker.rules.Finding;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Replaces config providers' placeholders with made-up values, so that no secret is needed. The
 * {@link #VALUES} are tried in turn until validation accepts one. If validation rejects them all,
 * {@link #WORD} replaces the setting's whole value. If validation then passes, the text around the
 * placeholder is at fault. For one thread.
 */
final class StandIns {
  private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{[\\w.-]+:[^}]*}");
  private static final String WORD = "placeholder";

  /** The made-up values, in the order tried. Nothing connects to them. */
  private static final List<String> VALUES =
      Stream.of(
              Stream.of(WORD, "1", "false", "placeholder.invalid:1"),
              Dialects.ALL.stream().flatMap(broker -> broker.standInAddress().stream()),
              Stream.of("https://placeholder.invalid"))
          .flatMap(values -> values)
          .distinct()
          .toList();

  private static final int ONLY_WORD = VALUES.size();
  private static final int LEFT_OUT = ONLY_WORD + 1;

  private final Map<String, String> posted;

  /** The index of the made-up value being tried, by setting with a placeholder. */
  private final Map<String, Integer> tried = new TreeMap<>();

  private final Map<String, Finding> firstRefusals = new TreeMap<>();

  StandIns(ConnectorSettings settings) {
    posted = settings.asMap();
    posted.keySet().stream().filter(settings::isUnknown).forEach(key -> tried.put(key, 0));
  }

  Set<String> keys() {
    return tried.keySet();
  }

  ConnectorSettings settings() {
    Map<String, String> settings = new HashMap<>(posted);
    tried.forEach((key, index) ->
        settings.computeIfPresent(
            key,
            (same, value) ->
                index < ONLY_WORD
                    ? PLACEHOLDER.matcher(value).replaceAll(VALUES.get(index))
                    : index == ONLY_WORD ? WORD : null));
    return new ConnectorSettings(settings);
  }

  /**
   * Repeats the validation, with the next made-up value for each rejected setting, and returns the
   * final findings.
   */
  List<Finding> settle(Function<ConnectorSettings, List<Finding>> validation) {
    List<Finding> found;
    do {
      found = new ArrayList<>(validation.apply(settings()));
    } while (replaceRefused(found));
    firstRefusals.values().stream().filter(this::isBesidePlaceholder).forEach(found::add);
    return found;
  }

  private boolean replaceRefused(List<Finding> found) {
    Set<String> refused = new HashSet<>();
    for (Finding finding : found) {
      String key = finding.setting();
      if (finding.isProblem()
          && !isAboutKey(finding)
          && tried.getOrDefault(key, LEFT_OUT) < LEFT_OUT
          && refused.add(key)) {
        firstRefusals.putIfAbsent(key, finding);
        tried.merge(key, 1, Integer::sum);
      }
    }
    return !refused.isEmpty();
  }

  private static boolean isAboutKey(Finding finding) {
    return finding.cause().startsWith("Unknown setting ");
  }

  private boolean isBesidePlaceholder(Finding finding) {
    String key = finding.setting();
    String rest = PLACEHOLDER.matcher(posted.getOrDefault(key, "")).replaceAll("");
    // In an address or qualified name, a placeholder may expand to several segments, so the
    // surrounding text may be valid.
    boolean hasParts = rest.matches("(?s).*[:/].*") && !namesKafkaTopic(key);
    return finding.equals(firstRefusals.get(key))
        && tried.getOrDefault(key, 0) == ONLY_WORD
        && !rest.isBlank()
        && !hasParts;
  }

  private static boolean namesKafkaTopic(String key) {
    return key.contains("topic")
        && Dialects.ALL.stream()
            .noneMatch(broker -> broker.qualifiesNames() && key.startsWith(broker.prefix()));
  }

  /** Whether a finding may be due to a made-up value. */
  boolean mayCause(Finding finding) {
    String setting = finding.setting();
    // A failure of a transform's configure() is reported on transforms.ALIAS.type.
    String step =
        finding.cause().matches("(?s)(No plugin has|The class is not) .*")
            ? ""
            : setting.replaceFirst("^((transforms|predicates)\\..*\\.)type$", "$1");
    return !isAboutKey(finding)
        && !isBesidePlaceholder(finding)
        && keys().stream()
            .anyMatch(key ->
                setting.equals(key)
                    || (step.endsWith(".") && key.startsWith(step))
                    || (key.matches("transforms|predicates")
                        && setting.matches("(transforms|predicates)\\..*"))
                    || Pattern.compile("(?<![\\w.])" + Pattern.quote(key) + "(?!\\.?\\w)")
                        .matcher(finding.cause())
                        .find());
  }
}
