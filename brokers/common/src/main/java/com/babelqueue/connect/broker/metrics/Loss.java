package com.babelqueue.connect.broker.metrics;

/** The kinds of permanent message loss that a task can detect. Filtering is not a loss. */
public enum Loss {
  /** A source's metric {@code DeletedUnread}. */
  DELETED_UNREAD(
      "deleted unread by the broker",
      "raise the queue's length limit or retention; a RabbitMQ stream may have lost none, since its count can include filtered messages and those read before a crash"),
  /** A sink's metric {@code DeletedUnread}. */
  DELETED_FROM_TOPIC(
      "deleted by Kafka before the connector read them",
      "raise the topic's retention, or repair or resume the connector sooner. For a compacted or transactional topic, the count can be too high"),
  /** The metric {@code Unrouted}. */
  UNROUTED(
      "dropped because the exchange had no subscriber",
      "unless that is intended, bind a queue and remove rabbitmq.unroutable=drop"),
  /** Connect's {@code total-record-errors} of a sink without a dead-letter queue. */
  SKIPPED("skipped after an error, without a dead letter", "set errors.deadletterqueue.topic.name");

  private final String event;
  private final String remedy;

  Loss(String event, String remedy) {
    this.event = event;
    this.remedy = remedy;
  }

  /** Describes the loss as the end of a sentence such as "5 messages were ...". */
  public String event() {
    return event;
  }

  public String remedy() {
    return remedy;
  }
}
