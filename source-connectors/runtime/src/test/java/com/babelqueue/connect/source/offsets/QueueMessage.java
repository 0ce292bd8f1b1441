package com.babelqueue.connect.source.offsets;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.DeliveryBuilder;
import java.util.function.Consumer;

/** A message as its broker delivers it. Messages of one kind and body are equal. Immutable. */
record QueueMessage(String description, Consumer<DeliveryBuilder> content) {
  /** A message of a RabbitMQ queue, Redis list or Artemis that has only a body. */
  static QueueMessage withoutId(String body) {
    return new QueueMessage(body, reading -> reading.body(body.getBytes(UTF_8)));
  }

  /** A message with an id that its sender chose, and may use again. */
  static QueueMessage withId(String body) {
    return withoutId(body).and("with id", reading -> reading.messageId(body));
  }

  /** An Artemis message whose sender chose both an id and a timestamp. */
  static QueueMessage withTimestamp(String body) {
    return withId(body).and("and timestamp", reading -> reading.senderIdentity(body + "@1"));
  }

  /** A message with a unique broker id, as on SQS. */
  static QueueMessage numbered(String body) {
    return withoutId(body).and("with number", reading -> reading.identity(body));
  }

  /** The same message with the redelivery flag. */
  QueueMessage flagged() {
    return and("(flagged)", reading -> reading.redelivered(true));
  }

  QueueMessage and(String what, Consumer<DeliveryBuilder> more) {
    return new QueueMessage(description + " " + what, content.andThen(more));
  }

  Delivery delivery() {
    return Delivery.read(SkipRulesFixture.QUEUE, this, 0, content);
  }

  @Override
  public String toString() {
    return description;
  }
}
