package com.babelqueue.connect.cli.init;

import com.babelqueue.connect.cli.console.CommandFailure;
import com.babelqueue.connect.cli.init.InitCommand.Broker;
import java.util.stream.Stream;

/** The connectors that {@code init --from} converts, with what their records look like. */
enum ForeignConnector {
  CONFLUENT_SQS(
      "io.confluent.connect.sqs.",
      Broker.sqs,
      "The key is the message id, not a Struct.",
      """
      ApproximateFirstReceiveTimestamp:int64=header.sqs.first.receive.timestamp
      ApproximateReceiveCount:int32=header.sqs.approximate.receive.count
      SenderId:string=header.sqs.sender.id
      SentTimestamp:int64=header.sqs.sent.timestamp
      MessageDeduplicationId:string=header.sqs.deduplication.id
      MessageGroupId:string=header.sqs.group.id
      SequenceNumber:string=header.sqs.sequence.number
      Body:string=body"""),
  CONFLUENT_SERVICE_BUS(
      "io.confluent.connect.azure.servicebus.",
      Broker.servicebus,
      "The key is the message id, not a Struct. lockToken and lockedUntilUtc are missing, and messageProperties are headers. deliveryCount starts at 1, and enqueuedTimeUtc is in milliseconds; compare both with your records.",
      """
      deliveryCount:int64=header.servicebus.delivery.count
      enqueuedTimeUtc:int64=header.servicebus.enqueued.time
      contentType:string=header.servicebus.content.type
      label:string=header.servicebus.subject
      correlationId:string=header.servicebus.correlation.id
      partitionKey:string=header.servicebus.partition.key
      replyTo:string=header.servicebus.reply.to
      replyToSessionId:string=header.servicebus.reply.to.session.id
      deadLetterSource:string=header.servicebus.dead.letter.source
      timeToLive:int64=header.mq_ttl_ms
      sequenceNumber:int64=header.servicebus.sequence.number
      sessionId:string=header.servicebus.session.id
      messageBody:bytes=body
      getTo:string=header.servicebus.to"""),
  CONFLUENT_RABBITMQ(
      "io.confluent.connect.rabbitmq.",
      Broker.rabbitmq,
      "The key is the message id. The message's own headers keep their names, and there is no delivery tag. The header rabbitmq.redeliver is named rabbitmq.redelivered.",
      ""),
  JCUSTENBORDER_RABBITMQ(
      "com.github.jcustenborder.kafka.connect.rabbitmq.",
      Broker.rabbitmq,
      "The key is the message id, not a Struct. envelope and basicProperties are headers, not fields.",
      """
      consumerTag:string=header.rabbitmq.consumer.tag
      body:bytes=body"""),
  NORDSTROM_SQS(
      "com.nordstrom.kafka.connect.sqs.",
      Broker.sqs,
      "Message attributes of every type become headers.",
      "");

  private final String packageName;
  final Broker broker;

  /** How our source's records differ from theirs. */
  final String difference;

  /** Their source's value as the setting of ToStruct; empty where it is the bare body. */
  final String fields;

  ForeignConnector(String packageName, Broker broker, String difference, String fields) {
    this.packageName = packageName;
    this.broker = broker;
    this.difference = difference;
    this.fields = fields.replace('\n', ',');
  }

  static ForeignConnector of(String type) {
    return Stream.of(values())
        .filter(one -> type.startsWith(one.packageName) && type.matches(".*(Source|Sink)Connector"))
        .findFirst()
        .orElseThrow(
            () ->
                new CommandFailure(
                    "Cannot convert "
                        + type
                        + ". --from takes the full class name of Confluent's SQS, RabbitMQ or Service Bus connectors, jcustenborder's RabbitMQ or Nordstrom's SQS connector."));
  }
}
