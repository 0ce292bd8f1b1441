package com.babelqueue.connect.source.artemis;

/** The AMQP outcomes that this source uses, with the client's codes. */
enum AmqpOutcome {
  /** Removes the message from its queue. */
  ACCEPTED(1),
  /** Sends the message to the dead-letter address at once. */
  REJECTED(2),
  /** Returns the message to its position in the queue, as if never delivered. */
  RELEASED(3);

  private final int code;

  AmqpOutcome(int code) {
    this.code = code;
  }

  int code() {
    return code;
  }
}
