package com.babelqueue.connect.source;

import com.babelqueue.connect.broker.metrics.SkipReason;
import com.babelqueue.connect.broker.metrics.SkippedMatches;
import com.babelqueue.connect.logging.EscapingLogger;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The wildcard matches that a task skips on purpose. Each queue is logged once, and the CLI's
 * {@code status} lists it. Updated by one thread at a time, read by any.
 */
public final class SkippedQueues {
  private static final EscapingLogger LOG = EscapingLogger.of(SkippedQueues.class);

  /**
   * How many vanished queues are remembered, to avoid logging them again. A Redis list vanishes
   * whenever it is empty.
   */
  private static final int MAX_VANISHED = 10_000;

  /** The skip reasons that are logged at INFO, since the user seldom needs to act. */
  private static final Set<SkipReason> EXPECTED =
      Set.of(
          SkipReason.EXCLUDED, SkipReason.OWN_REJECTS, SkipReason.INTERNAL, SkipReason.TEMPORARY);

  private final Map<String, SkipReason> logged = new HashMap<>();
  private volatile List<SkippedMatches> current = List.of();

  /** Replaces the skipped queues with those of a new listing, and logs the newly skipped queues. */
  public void update(Map<String, SkipReason> queues) {
    current = SkippedMatches.of(queues);
    Map<String, SkipReason> fresh = new HashMap<>(queues);
    fresh.entrySet().removeIf(queue -> queue.getValue() == logged.get(queue.getKey()));
    if (logged.size() > queues.size() + MAX_VANISHED) {
      logged.keySet().retainAll(queues.keySet());
    }
    logged.putAll(fresh);
    for (SkippedMatches matches : SkippedMatches.of(fresh)) {
      if (EXPECTED.contains(matches.reason())) {
        LOG.info("The wildcard skips {}: {}", matches.list(), matches.reason().explanation());
      } else {
        LOG.warn("The wildcard skips {}: {}", matches.list(), matches.reason().explanation());
      }
    }
  }

  public List<SkippedMatches> current() {
    return current;
  }
}
