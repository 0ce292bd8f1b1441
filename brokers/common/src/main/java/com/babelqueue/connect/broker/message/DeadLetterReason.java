package com.babelqueue.connect.broker.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The meaning of a dead letter's reason code, for the reference docs and the command line. The
 * texts are in {@code dead-letter-reasons.txt} beside this class.
 *
 * @param code the value of the header {@code bq-error-reason}
 * @param origin what sets the code: sources, sinks or transforms
 * @param cause what happened, in sentences
 * @param remedy what to do, in sentences
 */
public record DeadLetterReason(String code, String origin, String cause, String remedy) {

  /** All reasons, sorted by code. */
  public static final List<DeadLetterReason> ALL = read();

  /** Looks up a reason; empty for an unknown code, such as an error code of SQS. */
  public static Optional<DeadLetterReason> of(String code) {
    return ALL.stream().filter(reason -> reason.code.equals(code)).findFirst();
  }

  private static List<DeadLetterReason> read() {
    try (InputStream in = DeadLetterReason.class.getResourceAsStream("dead-letter-reasons.txt")) {
      return new String(in.readAllBytes(), UTF_8)
          .lines()
          .filter(line -> !line.isBlank() && !line.startsWith("#"))
          .map(line -> line.split(" \\| ", 4))
          .map(cells -> new DeadLetterReason(cells[0], cells[1], cells[2], cells[3]))
          .sorted(Comparator.comparing(DeadLetterReason::code))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
