package com.babelqueue.connect.source.artemis;

import com.babelqueue.connect.broker.settings.TaskSettings;
import com.babelqueue.connect.logging.EscapingLogger;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.apache.qpid.jms.util.IdGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The AMQP container id (JMS client id) of a task's connections, the same on every worker. The
 * broker thus refuses a new connection until it has dropped the old one, which may be half-open or
 * belong to a frozen worker. Otherwise the new connection's messages would overtake those held for
 * the old connection (SOURCE-6).
 *
 * <p>Owned by the engine's thread.
 */
final class ReaderId extends IdGenerator {

  /** How long to wait for the old connection to end: three times Artemis' default idle timeout. */
  static final Duration MAX_WAIT = Duration.ofMinutes(3);

  private static final EscapingLogger LOG = EscapingLogger.of(ReaderId.class);

  private final String name;
  private String id;

  /** When the broker first refused the id since the last connection; null if it has not. */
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

  /**
   * Records that another connection has the id. After {@link #MAX_WAIT} that connection is assumed
   * to be another Connect cluster's, and this task takes a random id.
   */
  void refused(long now) {
    if (refusedSince == null) {
      refusedSince = now;
    } else if (now - refusedSince >= MAX_WAIT.toNanos()) {
      LOG.warn(
          "Another connection has used the client id of task {} for {} minutes. The task "
              + "now reads in parallel with that connection, so message order is not guaranteed. "
              + "Rename the connector if another Connect cluster"
              + " runs it too, or lower the acceptor's amqpIdleTimeout",
          name,
          MAX_WAIT.toMinutes());
      id = name + "-" + UUID.randomUUID();
      refusedSince = null;
    }
  }
}
