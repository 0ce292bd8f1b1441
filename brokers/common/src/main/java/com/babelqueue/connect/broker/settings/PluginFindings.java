package com.babelqueue.connect.broker.settings;

import com.babelqueue.connect.broker.questions.CheckKey;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.logging.PrintableText;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigValue;

/**
 * Collects the warnings that only a plugin can find, such as warnings about a queue's state on the
 * broker. Connect's validation has only errors, so warnings are logged, and reach {@code check} as
 * the response to {@link CheckKey#WARNINGS}. Thread-safe.
 */
public final class PluginFindings {
  private static final EscapingLogger LOG = EscapingLogger.of(PluginFindings.class);

  private PluginFindings() {}

  /**
   * Logs a finding unless it is a note. If the command line is validating these settings, also
   * keeps the finding for the response.
   */
  public static void report(AbstractConfig parsed, Finding finding) {
    if (finding.severity() != Finding.Severity.NOTE) {
      LOG.warn("{}", finding.line());
    }
    if (parsed instanceof BridgeConfig bridge && areWanted(parsed)) {
      bridge.warnings.add(finding);
    }
  }

  /**
   * Whether the command line is validating these settings, and will show findings. Only then are
   * extra broker requests for findings worthwhile.
   */
  public static boolean areWanted(AbstractConfig parsed) {
    return CheckKey.WARNINGS.isAskedIn(parsed.originals());
  }

  public static Set<Finding> of(AbstractConfig parsed) {
    return parsed instanceof BridgeConfig bridge ? bridge.warnings : Set.of();
  }

  /** Returns the answer to {@link CheckKey#WARNINGS}, with the findings' texts escaped. */
  public static ConfigValue answer(Collection<Finding> findings) {
    return CheckKey.WARNINGS.answer(
        findings.stream()
            .map(finding ->
                new Finding(
                    PrintableText.of(finding.setting()),
                    PrintableText.of(finding.cause()),
                    PrintableText.of(finding.remedy()),
                    finding.severity()))
            .toList());
  }

  public static List<Finding> in(List<ConfigValue> result) {
    return CheckKey.WARNINGS.answerIn(result, Finding[].class).map(List::of).orElse(List.of());
  }
}
