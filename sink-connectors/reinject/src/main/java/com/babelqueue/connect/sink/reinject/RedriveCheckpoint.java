package com.babelqueue.connect.sink.reinject;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A redrive's progress, stored in the metadata of a partition's offset, so that the next task
 * continues the redrive and ends at the same offset (RDV-1). Immutable.
 *
 * @param selection a digest of the settings that select dead letters; a different digest means a
 *     different redrive
 * @param partitions the topic's partition count when the redrive began
 * @param end the offset at which this partition's redrive ends
 * @param redriven how many dead letters of this partition count towards {@code redrive.max}
 */
record RedriveCheckpoint(String selection, int partitions, long end, long redriven) {
  private static final Pattern STORED =
      Pattern.compile(";run/1:(\\w+):(\\d{1,9}):(\\d{1,18}):(\\d{1,18})");

  /**
   * Parses an offset's metadata. The result is empty if the offset has no checkpoint, as when an
   * operator set it.
   */
  static Optional<RedriveCheckpoint> in(String metadata) {
    Matcher stored = STORED.matcher(metadata);
    return stored.find()
        ? Optional.of(
            new RedriveCheckpoint(
                stored.group(1),
                Integer.parseInt(stored.group(2)),
                Long.parseLong(stored.group(3)),
                Long.parseLong(stored.group(4))))
        : Optional.empty();
  }

  /**
   * Returns the checkpoint as a metadata suffix. The suffix contains no space, so that earlier
   * releases still recognize the plugin version that precedes it.
   */
  String suffix() {
    return ";run/1:" + selection + ":" + partitions + ":" + end + ":" + redriven;
  }

  RedriveCheckpoint withRedriven(long count) {
    return new RedriveCheckpoint(selection, partitions, end, count);
  }
}
