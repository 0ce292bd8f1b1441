package com.babelqueue.connect.broker.message;

import com.babelqueue.connect.envelope.HeaderText;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The header by which the two directions of a bridge recognize each other's messages. It is a
 * stored format: {@code v1;<step>,<step>;<digest>;<digest>...}.
 *
 * <p>Applications copy headers to new messages, and a skip discards a message. So a mark counts
 * only on the very message that it was written for. A connector with a {@code bridge.name} skips a
 * message only if its valid mark lists that name. It gives any other message a new mark, with the
 * steps of the valid mark, if any, and its own name.
 *
 * <p>In version 1, each step is a bridge's name. Version 2 adds a step {@code v2:<digest>} for each
 * topic that a sink took the message from. The prefix stays, so a reader of version 1 takes such a
 * step for a name that is not its own, and passes it on.
 *
 * @param steps the bridges that the message has crossed and the topics that it has left, the latest
 *     last
 * @param fingerprint the message as the latest bridge wrote it
 */
public record BridgeMark(List<String> steps, Fingerprint fingerprint) {
  /** The header's name, which is legal on every broker. */
  public static final String HEADER = MessageProperty.HEADER_PREFIX + "bridge";

  private static final String PREFIX = "v1";

  /** Begins the step of a topic. No bridge's name has a colon. */
  private static final String TOPIC = "v2:";

  /**
   * Returns the mark of a message that has taken the {@code earlier} steps, and now this bridge.
   */
  public static BridgeMark after(List<String> earlier, String bridge, Fingerprint written) {
    return new BridgeMark(earlier, written).with(bridge);
  }

  /** Returns this mark of a sink, for a message that it took from the topic. */
  public BridgeMark leaving(String topic) {
    return with(stepOf(topic));
  }

  private BridgeMark with(String step) {
    List<String> all = new ArrayList<>(steps);
    if (!all.contains(step)) {
      all.add(step);
    }
    return new BridgeMark(all, fingerprint);
  }

  private static String stepOf(String topic) {
    return TOPIC + Fingerprint.digest(topic);
  }

  /**
   * Whether the message may have been in this topic before. That holds for any topic if the sink
   * has named none: it wrote version 1, or the message had left the sink's topic already.
   */
  public boolean mayHaveLeft(String topic) {
    return !steps.get(steps.size() - 1).startsWith(TOPIC) || steps.contains(stepOf(topic));
  }

  /** Parses a header's value; null if it is absent, malformed or of another version. */
  public static @Nullable BridgeMark parse(@Nullable Object header) {
    String text = HeaderText.of(header);
    if (text == null || !text.startsWith(PREFIX + ";")) {
      return null;
    }
    List<String> parts = List.of(text.split(";", -1));
    return parts.size() < 3
        ? null
        : new BridgeMark(
            List.of(parts.get(1).split(",", -1)), new Fingerprint(parts.subList(2, parts.size())));
  }

  /** Returns the steps that a message has taken; none if the mark is another message's. */
  public List<String> crossedBy(Fingerprint read) {
    return fingerprint.matches(read) ? steps : List.of();
  }

  /**
   * Returns the steps that a sink passes on. A record that may be a copy of the marked one, as in a
   * mirrored topic, keeps the topics. So the copy is sent, but cannot go round a second time.
   */
  public List<String> inheritedBy(Fingerprint read) {
    if (fingerprint.matches(read)) {
      return steps;
    }
    return fingerprint.differsInContent(read)
        ? List.of()
        : steps.stream().filter(step -> step.startsWith(TOPIC)).toList();
  }

  /** Returns the header's value. */
  public String text() {
    return PREFIX + ";" + String.join(",", steps) + ";" + String.join(";", fingerprint.digests());
  }
}
