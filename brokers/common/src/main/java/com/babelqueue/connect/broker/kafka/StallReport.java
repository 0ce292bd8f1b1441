package com.babelqueue.connect.broker.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * The report that a stalled sink task adds to the metadata of its committed offset. The command
 * line can read that metadata, whichever worker runs the task.
 *
 * @param at when the task wrote the report
 * @param lasting how long the offset had not moved by then
 * @param cause why the task stalls; readers must treat it as untrusted input
 */
public record StallReport(Instant at, Duration lasting, String cause) {
  /**
   * How long an offset must stay unchanged before a report, and how often the report is renewed.
   */
  public static final Duration INTERVAL = Duration.ofSeconds(20);

  /**
   * The length after which the encoded cause is cut off. Kafka's offset metadata, limited to 4,096
   * characters by default, must also hold the Redis checkpoint.
   */
  private static final int MAX_CAUSE_CHARACTERS = 600;

  private static final Pattern WORD =
      Pattern.compile("(?:^| )stalled/1:(\\d{1,12}):(\\d{1,12}):(\\S*)");

  /**
   * Encodes the report as one prefixed token without spaces, so that it can share the offset
   * metadata with other data.
   */
  public String word() {
    StringBuilder encoded = new StringBuilder();
    for (int point : cause.codePoints().toArray()) {
      if (encoded.length() >= MAX_CAUSE_CHARACTERS) {
        break;
      }
      encoded.append(URLEncoder.encode(Character.toString(point), UTF_8));
    }
    return "stalled/1:" + at.getEpochSecond() + ":" + lasting.toSeconds() + ":" + encoded;
  }

  /** Appends this report to the metadata of a partition's offset, if the map has that offset. */
  public void addTo(Map<TopicPartition, OffsetAndMetadata> committable, TopicPartition partition) {
    committable.computeIfPresent(
        partition,
        (same, offset) -> new OffsetAndMetadata(offset.offset(), offset.metadata() + " " + word()));
  }

  /** Parses the report in an offset's metadata; empty if there is none, or it is malformed. */
  public static Optional<StallReport> in(String metadata) {
    Matcher word = WORD.matcher(metadata);
    try {
      return word.find()
          ? Optional.of(
              new StallReport(
                  Instant.ofEpochSecond(Long.parseLong(word.group(1))),
                  Duration.ofSeconds(Long.parseLong(word.group(2))),
                  URLDecoder.decode(word.group(3), UTF_8)))
          : Optional.empty();
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }
}
