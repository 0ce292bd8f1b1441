package com.babelqueue.connect.cli.dlq;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.message.MetadataHeaders;
import com.babelqueue.connect.cli.console.Terminal;
import com.babelqueue.connect.envelope.ContractHeaders;
import com.babelqueue.connect.sink.reinject.deadletter.StoredDeadLetter;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Finds records and dead letters by a message's id or by text in its body. For one thread. */
final class MessageSearch {
  @Option(
      names = "--id",
      order = 6,
      paramLabel = "ID",
      description = "Only the message with this id: an envelope's, the producer's or the broker's.")
  @Nullable String id;

  @Option(
      names = "--contains",
      order = 7,
      paramLabel = "TEXT",
      description = "Only messages with this text in their body; case matters.")
  @Nullable String text;

  /** How many bodies could not be searched, since they are too large or lack parts. */
  private long unsearched;

  /** Returns a message's ids, with producer-assigned ids before the broker's. */
  static Stream<String> idsOf(StoredDeadLetter letter) {
    return Stream.concat(
            Stream.of(
                letter.envelope() == null ? null : letter.envelope().id(),
                letter.content().header(MessageProperty.ID.header()),
                letter.content().header(ContractHeaders.MESSAGE_ID),
                letter.diagnosis().messageId()),
            MetadataHeaders.IDS.stream().map(letter.content()::header))
        .filter(id -> id != null && !id.isBlank());
  }

  boolean isGiven() {
    return id != null || text != null;
  }

  boolean matches(StoredDeadLetter letter) {
    if (id != null && idsOf(letter).noneMatch(id::equals)) {
      return false;
    }
    if (text == null) {
      return true;
    }
    unsearched += letter.state() == StoredDeadLetter.State.WHOLE ? 0 : 1;
    // Compares bytes, so that text is also found in a partly binary body.
    String wanted = new String(text.getBytes(UTF_8), ISO_8859_1);
    return Stream.of(letter.content().value(), letter.isRestored() ? letter.stored().value() : null)
        .anyMatch(body -> body != null && new String(body, ISO_8859_1).contains(wanted));
  }

  void noteUnsearched(Terminal terminal) {
    if (unsearched > 0) {
      terminal.note(
          "--contains could not search "
              + Terminal.count(unsearched, "dead letter")
              + " whose body is too large or incomplete.");
    }
  }
}
