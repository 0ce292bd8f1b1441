package com.babelqueue.connect.source.artemis;

import com.babelqueue.connect.broker.settings.TaskSettings;
import com.babelqueue.connect.logging.EscapingLogger;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.apache.qpid.jms.util.IdGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The container id of a task's connections, which is the same on every worker. The broker refuses
 * the next connection until it has given up the last, be that half-open or a frozen worker's. Until
 * then it holds messages for that one, and the next would get those behind them (SOURCE-6).
 *
 * <p>Owned by the engine's thread.
 */
final class ReaderId extends IdGenerator {

  /** Three times what Artemis waits for a silent connection by default. */
  static final Duration LONGEST_WAIT = Duration.ofMinutes(3);

  private static final EscapingLogger LOG = EscapingLogger.of(ReaderId.class);

  private final String name;
  private String id;

  /** Ticker value of the first refusal since the last connection; null without one. */
  private @Nullable Long refusedSince;

  ReaderId(ArtemisSourceConfig config) {
    this.name = TaskSettings.name(config);
    String reads =
        List.of(
                config.queues(),
                String.valueOf(config.attachment().subscription()),
                String.valueOf(config.attachment().selector()))
            .toString();
    this.id = name + "-" + Integer.toHexString(reads.hashCode());
  }

  @Override
  public String generateId() {
    return id;
  }

  void connected() {
    refusedSince = null;
  }

  /** Another connection has the id. One that lasts is a live task of another Connect cluster. */
  void refused(long now) {
    if (refusedSince == null) {
      refusedSince = now;
    } else if (now - refusedSince >= LONGEST_WAIT.toNanos()) {
      LOG.warn(
          "The broker has had another connection of task {} for {} minutes, so this one reads beside"
              + " it and order is not guaranteed. Rename the connector if another Connect cluster"
              + " runs it too, or lower the acceptor's amqpIdleTimeout",
          name,
          LONGEST_WAIT.toMinutes());
      id = name + "-" + UUID.randomUUID();
      refusedSince = null;
    }
  }
}
