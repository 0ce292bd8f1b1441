package com.babelqueue.connect.broker.message;

import com.babelqueue.connect.envelope.HeaderText;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The header by which the two directions of a bridge recognize each other's messages. It is a
 * stored format: {@code v1;<bridge>,<bridge>;<digest>;<digest>...}.
 *
 * <p>Applications copy headers to new messages, and a skip discards a message. So a mark counts
 * only on the very message that it was written for. Each connector with a {@code bridge.name}
 * follows one rule: it skips a message whose valid mark lists that name. It gives any other message
 * a new mark, with the names of the valid mark, if any, and its own name.
 *
 * @param bridges the names of the bridges that the message has crossed, the latest last
 * @param fingerprint the message as the latest of them wrote it
 */
public record BridgeMark(List<String> bridges, Fingerprint fingerprint) {
  /** The header's name, which is legal on every broker. */
  public static final String HEADER = MessageProperty.HEADER_PREFIX + "bridge";

  private static final String VERSION = "v1";

  /** Returns the mark of a message that has crossed the {@code earlier} bridges, and now this. */
  public static BridgeMark after(List<String> earlier, String bridge, Fingerprint written) {
    List<String> bridges = new ArrayList<>(earlier);
    if (!bridges.contains(bridge)) {
      bridges.add(bridge);
    }
    return new BridgeMark(bridges, written);
  }

  /** Parses a header's value; null if it is absent, malformed or of another version. */
  public static @Nullable BridgeMark parse(@Nullable Object header) {
    String text = HeaderText.of(header);
    if (text == null || !text.startsWith(VERSION + ";")) {
      return null;
    }
    List<String> parts = List.of(text.split(";", -1));
    return parts.size() < 3
        ? null
        : new BridgeMark(
            List.of(parts.get(1).split(",", -1)), new Fingerprint(parts.subList(2, parts.size())));
  }

  /** Returns the bridges that a message has crossed; none if the mark is another message's. */
  public List<String> crossedBy(Fingerprint read) {
    return fingerprint.matches(read) ? bridges : List.of();
  }

  /** Returns the header's value. */
  public String text() {
    return VERSION
        + ";"
        + String.join(",", bridges)
        + ";"
        + String.join(";", fingerprint.digests());
  }
}
