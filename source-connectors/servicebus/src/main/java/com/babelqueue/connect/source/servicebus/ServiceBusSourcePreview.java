package com.babelqueue.connect.source.servicebus;

import com.babelqueue.connect.broker.NativeHeader;
import com.babelqueue.connect.broker.Preview;
import com.babelqueue.connect.broker.message.MessageProperties;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.servicebus.ServiceBusBinding;
import com.babelqueue.connect.envelope.AttemptsRule;
import com.babelqueue.connect.source.DeliveryBuilder;
import com.babelqueue.connect.source.SampleMessage;
import com.babelqueue.connect.source.SourceConfig;
import com.babelqueue.connect.source.SourcePreview;

/** Gives a sample the fields and metadata of a message of Service Bus. Stateless. */
public final class ServiceBusSourcePreview extends SourcePreview {
  @Override
  protected void read(SourceConfig config, SampleMessage sample, DeliveryBuilder reading) {

    MessageProperties given = sample.properties();

    String session = given.text(MessageProperty.GROUP);
    String partitionKey = given.text(MessageProperty.PARTITION_KEY);
    sample
        .into(reading)
        .group(session == null ? partitionKey : session)
        .versionField(NativeHeader.valueOf(sample.headers(), ServiceBusBinding.SCHEMA_VERSION))
        .attemptsField(1)
        .metadata(
            SampleMessage.metadata(
                "servicebus.message.id",
                given.get(MessageProperty.ID),
                "servicebus.subject",
                given.get(MessageProperty.TYPE),
                "servicebus.correlation.id",
                given.get(MessageProperty.CORRELATION_ID),
                "servicebus.content.type",
                given.get(MessageProperty.CONTENT_TYPE),
                "servicebus.content.encoding",
                given.get(MessageProperty.CONTENT_ENCODING),
                "servicebus.session.id",
                session,
                "servicebus.partition.key",
                partitionKey,
                "servicebus.sequence.number",
                1L,
                "servicebus.enqueued.time",
                Preview.TIME,
                "servicebus.to",
                given.get(MessageProperty.TO),
                "servicebus.reply.to",
                given.get(MessageProperty.REPLY_TO),
                "servicebus.reply.to.session.id",
                given.get(MessageProperty.REPLY_TO_GROUP),
                AttemptsRule.SERVICEBUS.countHeader(),
                1L));
  }

  @Override
  protected String unknown() {
    return "Service Bus chooses the sequence number and the enqueued time, may give an id to a message without one, and applies the entity's time to live and a subscription's rules.";
  }
}
