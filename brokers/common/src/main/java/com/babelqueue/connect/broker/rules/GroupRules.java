package com.babelqueue.connect.broker.rules;

import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.TransformChain;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/** Rules that keep FIFO groups and sessions in order, for sources and sinks. Stateless. */
public final class GroupRules {
  /** The template that makes a record's key its group or session. */
  public static final String KEY = "${key}";

  private static final String GROUP_HEADER = MessageProperty.GROUP.header();
  static final String ANY_GROUP = "message.group";

  /**
   * Counts from a sample of the records that a sink reads.
   *
   * @param ungrouped the records without a group header
   * @param keyless the ungrouped records without a key
   */
  public record Sample(int size, int ungrouped, int keyless) {
    public static Sample of(List<ConsumerRecord<byte[], byte[]>> records) {
      int ungrouped = 0;
      int keyless = 0;
      for (ConsumerRecord<byte[], byte[]> record : records) {
        if (record.headers().lastHeader(GROUP_HEADER) == null) {
          ungrouped++;
          keyless += record.key() == null ? 1 : 0;
        }
      }
      return new Sample(records.size(), ungrouped, keyless);
    }
  }

  private GroupRules() {}

  /** Returns a note if a sink writes to a FIFO queue and its settings choose no group. */
  private static Optional<Finding> ofSingleGroup(ConnectorSettings sink) {
    return isFifo(sink) && template(sink).isEmpty()
        ? Optional.of(
            Finding.note(
                sink.broker().groupKey(),
                "Records without the header %s all go into one message group of %s, so only one consumer at a time gets messages"
                    .formatted(GROUP_HEADER, destination(sink)),
                "For one message group per record key, set %s=%s."
                    .formatted(sink.broker().groupKey(), KEY)))
        : Optional.empty();
  }

  /**
   * Whether to sample the sink's records, so that {@link #ofSink} can predict which records get no
   * group or session.
   *
   * @param sessions whether the broker was seen to refuse messages without a session
   */
  public static boolean needsSample(ConnectorSettings sink, boolean sessions) {
    // The group header may be added by a setting that names it, or by another project's transform.
    boolean mayAddGroup =
        sink.asMap().values().stream().anyMatch(value -> value.contains(GROUP_HEADER))
            || sink.transforms().steps().stream().anyMatch(TransformChain.Step::isForeign);
    return !mayAddGroup
        && (template(sink).isEmpty()
            ? sessions || isFifo(sink)
            : sessions && template(sink).contains(KEY) && !sink.transforms().maySetKey());
  }

  /**
   * Reports sampled records that would get no group or session, for a sink that {@link
   * #needsSample}.
   *
   * @param sessions the queue or subscription that was seen to have sessions; null for none
   */
  public static Optional<Finding> ofSink(
      ConnectorSettings sink, @Nullable String sessions, Sample sample) {
    if (sessions == null) {
      return sample.ungrouped() > sample.keyless() ? ofSingleGroup(sink) : Optional.empty();
    }
    List<String> remedies = new ArrayList<>();
    if (template(sink).isEmpty()) {
      remedies.add("Set %s=%s.".formatted(sink.broker().groupKey(), KEY));
    }
    if (sample.keyless() > 0 && !sink.transforms().maySetKey()) {
      remedies.add(
          "Some records have no key: for those records, set %s=${partition}.".formatted(ANY_GROUP));
    }
    return ofSessions(sink, sessions, sample, String.join(" ", remedies));
  }

  private static Optional<Finding> ofSessions(
      ConnectorSettings sink, String entity, Sample sample, String remedy) {
    String setting = sink.broker().groupKey();
    String refuses = entity + " has sessions, so it refuses a message without a session id";
    if (template(sink).isEmpty() && sample.size() == 0) {
      return Optional.of(
          Finding.note(
              setting,
              refuses + ", and only records with the header " + GROUP_HEADER + " get one",
              remedy));
    }
    int refused = template(sink).isEmpty() ? sample.ungrouped() : sample.keyless();
    return refused == 0
        ? Optional.empty()
        : Optional.of(
            Finding.warning(
                setting,
                "%s, and %d of %d recent records would get no session id"
                    .formatted(refuses, refused, sample.size()),
                remedy));
  }

  static boolean isFifo(ConnectorSettings sink) {
    return sink.broker().isFifo(destination(sink));
  }

  private static String destination(ConnectorSettings sink) {
    return sink.text(sink.broker().destinationKey());
  }

  /**
   * Returns the sink's last fallback for a group: {@code message.group} if set, otherwise the
   * broker-specific template.
   */
  public static String template(ConnectorSettings sink) {
    return sink.has(ANY_GROUP) ? sink.text(ANY_GROUP) : sink.text(sink.broker().groupKey());
  }
}
