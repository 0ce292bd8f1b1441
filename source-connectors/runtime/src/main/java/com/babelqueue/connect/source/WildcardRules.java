package com.babelqueue.connect.source;

import static com.babelqueue.connect.source.settings.WildcardSettings.EXCLUDE;
import static com.babelqueue.connect.source.settings.WildcardSettings.INCLUDE_DEAD_LETTERS;

import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.broker.settings.PluginFindings;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;

/** Validates the settings that narrow or widen a wildcard. Stateless. */
public final class WildcardRules {
  private WildcardRules() {}

  /**
   * Refuses contradictory settings, and reports ineffective ones as {@link PluginFindings}.
   *
   * @param named the queues that are listed by name, spelled as in the broker's listing
   * @param matcher the broker's {@link QueueListing#matcher}
   */
  public static void check(
      SourceConfig config,
      boolean hasWildcard,
      List<String> named,
      Function<String, Predicate<String>> matcher,
      BiConsumer<String, String> problems) {
    for (String entry : EXCLUDE.of(config)) {
      named.stream()
          .filter(matcher.apply(entry))
          .findFirst()
          .ifPresent(queue -> namedAndExcluded(config, entry, queue, problems));
    }
    if (!hasWildcard && !EXCLUDE.of(config).isEmpty()) {
      withoutEffect(config, EXCLUDE.key());
    }
    if (INCLUDE_DEAD_LETTERS.of(config) && !hasWildcard) {
      withoutEffect(config, INCLUDE_DEAD_LETTERS.key());
    } else if (INCLUDE_DEAD_LETTERS.of(config) && config.rejects()) {
      problems.accept(
          INCLUDE_DEAD_LETTERS.key(),
          "cannot be true while poison.policy, oversize.policy or dropped.records is reject, since"
              + " the source would read its own rejected messages again; choose another policy, or"
              + " remove this setting and list the skipped queues by name in "
              + config.queuesSetting());
    }
  }

  private static void namedAndExcluded(
      SourceConfig config, String entry, String queue, BiConsumer<String, String> problems) {
    if (entry.contains("*")) {
      PluginFindings.report(
          config,
          Finding.note(
              EXCLUDE.key(),
              "%s is read although it matches %s, since %s lists it by name"
                  .formatted(queue, entry, config.queuesSetting()),
              ""));
    } else {
      problems.accept(
          EXCLUDE.key(),
          entry
              + " is also named in "
              + config.queuesSetting()
              + "; remove it from one of the two settings");
    }
  }

  private static void withoutEffect(SourceConfig config, String key) {
    PluginFindings.report(
        config,
        Finding.warning(
            key,
            key + " has no effect, since " + config.queuesSetting() + " lists every queue by name",
            "remove it"));
  }
}
