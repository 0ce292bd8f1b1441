package com.babelqueue.connect.source.settings;

import com.babelqueue.connect.config.Setting;
import java.util.List;

/** The settings that select which of a wildcard's matches a source reads. */
public final class WildcardSettings {
  public static final Setting<List<String>> EXCLUDE =
      Setting.list("queues.exclude", List.of())
          .medium(
              "Excluded queues",
              "Queues that a wildcard or pulsar.topics.pattern skips, such as *-failed,*.retry;"
                  + " * matches any text. A queue listed by name is still read.");

  public static final Setting<Boolean> INCLUDE_DEAD_LETTERS =
      Setting.flag("queues.include.dead.letters", false)
          .low(
              "Include dead-letter queues",
              "Whether a wildcard also reads dead-letter queues."
                  + " A queue counts as one if it is named like one, or if another queue dead-letters into it. Delay queues stay skipped."
                  + " If you enable this, list unwanted dead-letter queues in queues.exclude."
                  + " Not allowed if poison.policy, oversize.policy or dropped.records is reject.");

  private WildcardSettings() {}
}
