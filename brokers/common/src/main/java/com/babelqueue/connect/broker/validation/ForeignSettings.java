package com.babelqueue.connect.broker.validation;

import java.util.List;
import java.util.Optional;

/**
 * Maps the settings of other projects' connectors to ours, for validation's hints, {@code init
 * --from} and docs/migration.md. Stateless.
 */
public final class ForeignSettings {
  /**
   * Another project's key, and our key in a source and in a sink; {@link #NONE} if there is none.
   */
  public record Name(String theirs, String ofSource, String ofSink) {}

  public static final String NONE = "-";

  public static final List<Name> NAMES =
      """
      sqs.url sqs.queues sqs.queue
      sqs.queue.url sqs.queues sqs.queue
      sqs.region sqs.region
      aws.region sqs.region
      sqs.endpoint.url sqs.endpoint
      aws.access.key.id sqs.access.key.id
      aws.secret.key.id sqs.secret.access.key
      aws.secret.access.key sqs.secret.access.key
      sqs.credentials.provider.accessKeyId sqs.access.key.id
      sqs.credentials.provider.secretKey sqs.secret.access.key
      sqs.credentials.provider.role.arn sqs.role.arn
      sqs.credentials.provider.session.name sqs.role.session.name
      sqs.credentials.provider.external.id sqs.role.external.id
      sqs.credentials.provider.sts.role.arn sqs.role.arn
      sqs.credentials.provider.sts.role.session.name sqs.role.session.name
      sqs.credentials.provider.sts.role.external.id sqs.role.external.id
      sqs.credentials.provider.sts.aws.access.key.id sqs.access.key.id
      sqs.credentials.provider.sts.aws.secret.key.id sqs.secret.access.key
      sqs.message.attributes.include.list headers.include
      sqs.message.attributes.partition.key kafka.key -
      rabbitmq.host rabbitmq.addresses
      rabbitmq.port rabbitmq.addresses
      rabbitmq.username rabbitmq.username
      rabbitmq.password rabbitmq.password
      rabbitmq.virtual.host rabbitmq.virtual.host
      rabbitmq.connection.timeout.ms rabbitmq.connection.timeout.ms
      rabbitmq.requested.heartbeat.seconds rabbitmq.heartbeat.seconds
      rabbitmq.security.protocol rabbitmq.ssl.enabled
      rabbitmq.ssl rabbitmq.ssl.enabled
      rabbitmq.https.ssl.truststore.location rabbitmq.ssl.truststore.location
      rabbitmq.https.ssl.truststore.password rabbitmq.ssl.truststore.password
      rabbitmq.https.ssl.keystore.location rabbitmq.ssl.keystore.location
      rabbitmq.https.ssl.keystore.password rabbitmq.ssl.keystore.password
      rabbitmq.queue rabbitmq.queues -
      rabbitmq.exchange - rabbitmq.exchange
      rabbitmq.routing.key - rabbitmq.routing.key
      rabbitmq.delivery.mode - message.persistent
      azure.servicebus.connection.string servicebus.connection.string
      azure.servicebus.namespace servicebus.connection.string
      azure.servicebus.sas.keyname servicebus.connection.string
      azure.servicebus.sas.key servicebus.connection.string
      azure.servicebus.entity.name servicebus.queues -
      azure.servicebus.subscription servicebus.queues -
      """
          .lines()
          .map(line -> line.split(" ", -1))
          .map(row -> new Name(row[0], row[1], row[row.length - 1]))
          .toList();

  private ForeignSettings() {}

  /** Returns our key for another project's key. */
  public static Optional<String> ours(String theirs, boolean source) {
    return NAMES.stream()
        .filter(name -> name.theirs().equals(theirs))
        .map(name -> source ? name.ofSource() : name.ofSink())
        .filter(name -> !name.equals(NONE))
        .findFirst();
  }
}
