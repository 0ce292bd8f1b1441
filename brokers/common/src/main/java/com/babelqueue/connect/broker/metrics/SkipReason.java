package com.babelqueue.connect.broker.metrics;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/**
 * Why a source does not read a queue that its wildcard matches. The names appear in the command
 * line's JSON.
 */
public enum SkipReason {
  DEAD_LETTERS(
      "taken for a dead-letter queue, by its name or because another queue"
          + " dead-letters to it; to read it, list it by name or set queues.include.dead.letters=true"),
  OWN_REJECTS(
      "its name matches this source's pulsar.dead.letter.topic; read it with another source"),
  UNCHECKED(
      "the broker refused the check for dead letters; grant the permission for that check (on SQS, GetQueueUrl"
          + " and ListDeadLetterSourceQueues), list the queue by name, or set queues.include.dead.letters=true"),
  UNAVAILABLE("the check for dead letters failed, and is repeated at each listing"),
  EXCLUDED("excluded by queues.exclude"),
  INTERNAL(
      "taken for a delay or retry queue, or for a job worker's internal list; if it is an ordinary queue, list it by name"),
  JOB_IDS(
      "named like a list of BullMQ, RQ or Dramatiq, which holds only job ids; if it is an ordinary queue, list it by name"),
  TEMPORARY("exclusive or auto-delete, so it belongs to another consumer"),
  SUBSCRIPTION("a subscription of a multicast address; to read it, list it by name"),
  SESSIONS(
      "its use of sessions does not match servicebus.sessions.enabled; read it with another source"),
  NOT_RECEIVABLE("disabled for receiving, or forwards its messages"),
  UNSUPPORTED_NAME("its name has a * or surrounding spaces; rename it"),
  OTHER_TYPE(
      "not of the type that this source reads (a source reads either streams or other queues); check redis.queue.type or rabbitmq.stream.offset");

  private final String explanation;

  SkipReason(String explanation) {
    this.explanation = explanation;
  }

  /** The reason's name in the command line's JSON. */
  @JsonValue
  public String code() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Returns the explanation for users, which is printed after the queue names. */
  public String explanation() {
    return explanation;
  }
}
