package com.babelqueue.connect.envelope;

import com.babelqueue.connect.logging.EscapingLogger;
import java.util.HashSet;
import java.util.Set;
import org.apache.kafka.connect.connector.ConnectRecord;

/**
 * Warns of forbidden or ignored envelope keys: once for each key, with the first record that had it
 * (FORB-1, FORB-7). Owned by the thread of one transform.
 */
public final class ForbiddenKeyWarnings {
  private static final EscapingLogger LOG = EscapingLogger.of(ForbiddenKeyWarnings.class);

  private final Set<String> reported = new HashSet<>();

  /** Logs the envelope's warnings that have not been logged before. */
  public void report(Envelope envelope, ConnectRecord<?> record) {
    for (String warning : envelope.warnings()) {
      if (reported.add(warning)) {
        LOG.warn(
            "{}; first found at {}, further occurrences are not logged",
            warning,
            RecordLocation.of(record));
      }
    }
  }
}
