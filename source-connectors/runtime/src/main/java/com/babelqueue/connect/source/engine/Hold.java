package com.babelqueue.connect.source.engine;

import java.time.Duration;

/**
 * Why a message waits unacknowledged, and until when. {@link EndedHolds} acts when the hold ends.
 *
 * @param until the ticker value at which the hold ends
 * @param untilIfCrowded the end that applies while held messages use over half of an in-flight
 *     limit
 */
record Hold(Reason reason, long until, long untilIfCrowded) {
  /**
   * How long an oversized message is held, and how long a record's refusal may be treated as an
   * outage. During the hold, a task restarted with a higher size limit can write the oversized
   * message. This time is below the half hour after which some brokers close a connection with an
   * unacknowledged message.
   */
  static final Duration LONGEST = Duration.ofMinutes(10);

  /** The reasons for a hold, each with its text for {@code status}. */
  enum Reason {
    TOO_LARGE("is larger than max.record.bytes"),
    MAYBE_REDELIVERED(
        "may be in Kafka already; the next delivery will show whether it is a duplicate"),
    BEFORE_REQUEUE("cannot be written yet and will be requeued"),
    FIRST_OF_GROUP("cannot be written yet and holds up its group"),
    NO_REQUEUE("cannot be written yet, and its delivery limit allows no requeue"),
    DELIVERY_LIMIT("is near its delivery limit and will be dead-lettered"),
    NOT_REJECTED("could not be moved to the broker's dead-letter queue"),
    LETTER_REFUSED("has a dead letter that Kafka, a converter or a transform refuses");

    final String text;

    Reason(String text) {
      this.text = text;
    }
  }

  long end(boolean crowded) {
    return crowded ? untilIfCrowded : until;
  }
}
