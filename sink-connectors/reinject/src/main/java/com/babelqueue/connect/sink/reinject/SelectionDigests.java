package com.babelqueue.connect.sink.reinject;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.broker.message.MessageFormat;
import com.babelqueue.connect.config.EnumSetting;
import com.babelqueue.connect.sink.reinject.redrive.RedriveTime;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.CRC32;

/**
 * Identifies a redrive by its settings; changing them starts a new redrive. A {@link
 * RedriveCheckpoint} stores the digest, so the computation must not change. Immutable.
 */
final class SelectionDigests {
  private static final String FORMAT = MessageFormat.SETTING.key();
  private static final String TIMESTAMP = ReinjectConfig.REDRIVE_TIMESTAMP.key();

  private final SortedMap<String, String> selecting;
  private final MessageFormat format;

  SelectionDigests(Map<String, String> settings, MessageFormat format) {
    this.format = format;
    selecting = new TreeMap<>(settings);
    selecting
        .keySet()
        .removeIf(key ->
            !key.startsWith(ReinjectConfig.REDRIVE_PREFIX)
                && !key.equals(FORMAT)
                && !key.equals(ReinjectConfig.WORK_TOPICS.key()));
    // A dry run shares the real run's digest, so that it predicts that run.
    selecting.remove(ReinjectConfig.REDRIVE_DRY_RUN.key());
    // The consent applies to the dead letters that the run skipped, not to newer ones.
    selecting.remove(ReinjectConfig.REDRIVE_OVERWRITE.key());
  }

  /** Returns the digest to store. */
  String own() {
    return digest(selecting);
  }

  /**
   * Returns the stored digests whose redrive these settings continue. The timestamp selects no dead
   * letter, so it may differ. A digest without a format is of a redrive in format babelqueue.
   */
  Set<String> continued() {
    Set<String> digests = withAnyTimestamp(new TreeMap<>(selecting));
    if (format == MessageFormat.BABELQUEUE) {
      SortedMap<String, String> unnamed = new TreeMap<>(selecting);
      unnamed.remove(FORMAT);
      digests.addAll(withAnyTimestamp(unnamed));
    }
    return digests;
  }

  private static Set<String> withAnyTimestamp(SortedMap<String, String> copy) {
    Set<String> digests = new HashSet<>(Set.of(digest(copy)));
    for (RedriveTime time : RedriveTime.values()) {
      copy.put(TIMESTAMP, EnumSetting.text(time));
      digests.add(digest(copy));
    }
    copy.remove(TIMESTAMP);
    digests.add(digest(copy));
    return digests;
  }

  private static String digest(SortedMap<String, String> settings) {
    CRC32 digest = new CRC32();
    settings.forEach((key, value) -> digest.update((key + "=" + value + "\n").getBytes(UTF_8)));
    return Long.toHexString(digest.getValue());
  }
}
