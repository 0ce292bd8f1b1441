package com.babelqueue.connect.broker.kafka.internal;

import static com.babelqueue.connect.broker.kafka.internal.PrivateFields.attempt;
import static com.babelqueue.connect.broker.kafka.internal.PrivateFields.follow;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.connect.sink.SinkTaskContext;

/**
 * The producer with which Connect writes to a sink's {@code errors.deadletterqueue.topic.name},
 * which Connect's API hides (CONNECT-34). Stateless.
 */
public final class DeadLetterProducer {
  private static final String OPERATOR = "sinkTask.retryWithToleranceOperator";

  private DeadLetterProducer() {}

  /** Returns the producer's {@code acks}; empty if the task has none, or the worker hides it. */
  public static Optional<String> acks(SinkTaskContext context) {
    // Kafka 3.7 keeps the reporters in the operator's context.
    return reporters(context, "reporters")
        .or(() -> reporters(context, "context.reporters"))
        .orElse(List.of())
        .stream()
        .flatMap(reporter -> acksOf(reporter).stream())
        .findFirst();
  }

  private static Optional<Collection<?>> reporters(SinkTaskContext context, String path) {
    return attempt(() -> Optional.of((Collection<?>) follow(context, OPERATOR + "." + path)));
  }

  private static Optional<String> acksOf(Object reporter) {
    return attempt(() -> {
      ProducerConfig config = (ProducerConfig) follow(reporter, "kafkaProducer.producerConfig");
      return Optional.of(config.getString(ProducerConfig.ACKS_CONFIG));
    });
  }
}
