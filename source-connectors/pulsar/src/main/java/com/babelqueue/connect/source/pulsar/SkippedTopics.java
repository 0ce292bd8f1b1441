package com.babelqueue.connect.source.pulsar;

import com.babelqueue.connect.broker.metrics.SkippedMatches;
import com.babelqueue.connect.broker.pulsar.internal.SourceClient;
import com.babelqueue.connect.broker.pulsar.internal.TopicWatch;
import com.babelqueue.connect.source.SkippedQueues;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.apache.pulsar.client.api.PulsarClient;
import org.jspecify.annotations.Nullable;

/**
 * Finds the topics that a pattern skips, which the client does not report. Outlives connections.
 * Guarded by the receiver's lock, except for {@link #current}.
 */
final class SkippedTopics {
  /** The time between topic listings, equal to the client's topic discovery interval. */
  private static final Duration INTERVAL = Duration.ofSeconds(30);

  private final SkippedQueues skipped = new SkippedQueues();

  /** The topic pattern; null if the topics are listed. */
  private final @Nullable TopicPattern pattern;

  private @Nullable CompletableFuture<List<String>> listing;

  /** The ticker value of the last listing; null before the first. */
  private @Nullable Long askedAt;

  SkippedTopics(PulsarSourceConfig config) {
    Pattern topics = config.pattern();
    this.pattern = topics == null ? null : new TopicPattern(topics, config);
  }

  /**
   * Updates the skipped topics without waiting. A failed listing is ignored, since the client
   * reports failures of its own topic discovery.
   */
  void refresh(PulsarClient client, long now) {
    if (pattern == null || !pattern.skipsAny()) {
      return;
    }
    if (listing != null && listing.isDone()) {
      if (!listing.isCompletedExceptionally()) {
        skipped.update(pattern.skippedAmong(listing.join()));
      }
      listing = null;
    }
    if (askedAt == null || now - askedAt >= INTERVAL.toNanos()) {
      askedAt = now;
      listing = SourceClient.topicsOf(client, pattern.namespace());
    }
  }

  /** Returns what keeps the skipped topics out of the broker's pushes; null without a pattern. */
  @Nullable TopicWatch watch() {
    return pattern == null ? null : pattern.watch();
  }

  /** Returns the skipped topics. May be called from any thread. */
  List<SkippedMatches> current() {
    return skipped.current();
  }
}
