package com.babelqueue.connect.broker.message;

import com.babelqueue.connect.broker.NativeHeader;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The headers that sources add with {@code headers.metadata}. Sinks omit these headers by default.
 * A message's producer may set a header with the same name. To tell the two apart, {@link
 * CarrierHeaders#TYPES} lists only the producer's header. Stateless.
 */
public final class MetadataHeaders {
  public static final Set<String> NAMES =
      Stream.of(
              named(
                  "artemis.",
                  "content.encoding content.type correlation.id durable expiration group.id message.id priority"
                      + " redelivered reply.to timestamp ttl.ms type user.id"),
              // pulsar.content.encoding is not listed, so sinks keep it: the body cannot be
              // decrypted without it.
              named(
                  "pulsar.",
                  "event.time key message.id ordering.key producer.name publish.time replicated.from"
                      + " schema.version sequence.id topic"),
              named(
                  "rabbitmq.",
                  "app.id binary.headers consumer.tag content.encoding content.type correlation.id delivery.mode"
                      + " exchange expiration message.id priority redelivered reply.to routing.key timestamp type user.id"),
              named("redis.", "stream.id"),
              named(
                  "servicebus.",
                  "content.encoding content.type correlation.id dead.letter.source enqueued.time message.id"
                      + " partition.key reply.to reply.to.session.id scheduled.enqueue.time sequence.number"
                      + " session.id subject to ttl.ms"),
              named("sns.", "message.id subject timestamp topic.arn"),
              named(
                  "sqs.",
                  "dead.letter.queue.source.arn deduplication.id first.receive.timestamp group.id message.id"
                      + " sender.id sent.timestamp sequence.number"))
          .flatMap(names -> names)
          .collect(Collectors.toUnmodifiableSet());

  /**
   * A time to live that Artemis may have given to the message. It is no property, since a sink
   * would apply it to a queue that has no such limit.
   */
  public static final String ARTEMIS_TTL = "artemis.ttl.ms";

  /** The same for Service Bus. */
  public static final String SERVICE_BUS_TTL = "servicebus.ttl.ms";

  private static final String EXCHANGE = "rabbitmq.exchange";

  /**
   * The metadata that says by which route a message reached its queue. Sources add it even without
   * {@code headers.metadata}, since nothing else may tell two messages apart.
   */
  public static final Set<String> ROUTE = Set.of(EXCHANGE, "rabbitmq.routing.key", "sns.topic.arn");

  private MetadataHeaders() {}

  /**
   * Whether an entry of a message's metadata is part of its {@link #ROUTE}. RabbitMQ's default
   * exchange is no route, since its routing key is just the queue's name.
   */
  public static boolean isOfRoute(String name, List<NativeHeader> metadata) {
    return ROUTE.contains(name) && !"".equals(NativeHeader.valueOf(metadata, EXCHANGE));
  }

  /** Adds an entry to a message's metadata, unless the message has no value for it. */
  public static void add(List<NativeHeader> metadata, String name, @Nullable Object value) {
    if (value != null) {
      metadata.add(new NativeHeader(name, value));
    }
  }

  private static Stream<String> named(String prefix, String names) {
    return Stream.of(names.split(" ", -1)).map(name -> prefix + name);
  }

  /**
   * Whether the source of the given broker adds this header. The SQS source adds the SNS headers.
   */
  public static boolean isOf(String broker, String name) {
    return NAMES.contains(name) && name.replaceFirst("^sns\\.", "sqs.").startsWith(broker + ".");
  }

  /**
   * Whether a header with a metadata name came from the producer, according to the record's {@link
   * CarrierHeaders#TYPES} header.
   */
  public static boolean isOfSender(String name, @Nullable Object types) {
    Map<?, ?> noted = NAMES.contains(name) ? CarrierHeaders.types(types) : null;
    return noted != null && noted.containsKey(name);
  }
}
