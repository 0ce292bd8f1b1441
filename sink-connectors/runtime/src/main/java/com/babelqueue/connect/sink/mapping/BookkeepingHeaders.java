package com.babelqueue.connect.sink.mapping;

import com.babelqueue.connect.broker.message.MetadataHeaders;
import com.babelqueue.connect.envelope.AttemptsRule;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The headers that describe an earlier delivery of a message and would be false on a new delivery:
 * the sources' {@code headers.metadata} headers, and those that RabbitMQ adds to a message. Names
 * are matched in full, not by prefix, since a user's header may also begin with a broker's name.
 * Stateless.
 */
final class BookkeepingHeaders {
  private static final Set<String> NAMES =
      Stream.of(
              Stream.of(
                      AttemptsRule.ARTEMIS,
                      AttemptsRule.ARTEMIS_JMS,
                      AttemptsRule.PULSAR,
                      AttemptsRule.SERVICEBUS,
                      AttemptsRule.SQS)
                  .map(AttemptsRule::countHeader),
              MetadataHeaders.NAMES.stream(),
              Stream.of(
                      ("acquired-count death delivery-count first-death-exchange first-death-queue"
                              + " first-death-reason last-death-exchange last-death-queue last-death-reason"
                              + " received-from shovelled shovelled-timestamp stream-offset")
                          .split(" ", -1))
                  .map(name -> "x-" + name))
          .flatMap(names -> names)
          .collect(Collectors.toUnmodifiableSet());

  private BookkeepingHeaders() {}

  /**
   * Returns the bookkeeping header names, except those that {@code headers.include} lists in full.
   */
  static Set<String> except(List<String> wanted) {
    return NAMES.stream()
        .filter(name -> !wanted.contains(name))
        .collect(Collectors.toUnmodifiableSet());
  }
}
