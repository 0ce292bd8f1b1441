package com.babelqueue.connect.cli.migration;

/** Converts IBM's RabbitMQ source, based on its source code. */
final class Ibm implements Vendor {
  @Override
  public String classes() {
    return "com\\.ibm\\.eventstreams\\.connect\\.rabbitmqsource\\.RabbitMQSourceConnector";
  }

  @Override
  public void convert(Conversion conversion) {
    RabbitMqConversion.connection(conversion);
    RabbitMqConversion.queues(conversion, conversion.queue("rabbitmq.queue"));
    conversion.set("kafka.topic", conversion.topic("kafka.topic"));
    conversion.set("kafka.timestamp", "message");
    conversion.set("headers.exclude", "mq_*");
    conversion.shareQueues();
    conversion.note(
        "A body that is not UTF-8 becomes a dead letter; the old connector replaced its bad bytes.");
    SourceRecords.keep(conversion, Shape.optionalKey("keyValue", true), Shape.TEXT);
  }
}
