package com.babelqueue.connect.source.servicebus;

import static com.babelqueue.connect.broker.message.MetadataHeaders.add;

import com.babelqueue.connect.broker.message.MessageProperties;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.broker.questions.Preview;
import com.babelqueue.connect.broker.servicebus.ServiceBusBinding;
import com.babelqueue.connect.envelope.AttemptsRule;
import com.babelqueue.connect.source.DeliveryBuilder;
import com.babelqueue.connect.source.SampleMessage;
import com.babelqueue.connect.source.SourceConfig;
import com.babelqueue.connect.source.SourcePreview;
import java.util.ArrayList;
import java.util.List;

/** Gives a preview sample the fields and metadata of a Service Bus message. Stateless. */
public final class ServiceBusSourcePreview extends SourcePreview {
  @Override
  protected void read(SourceConfig config, SampleMessage sample, DeliveryBuilder reading) {

    MessageProperties given = sample.properties();

    String session = given.text(MessageProperty.GROUP);
    String partitionKey = given.text(MessageProperty.PARTITION_KEY);
    List<NativeHeader> metadata = new ArrayList<>();
    add(metadata, "servicebus.message.id", given.get(MessageProperty.ID));
    add(metadata, "servicebus.subject", given.get(MessageProperty.TYPE));
    add(metadata, "servicebus.correlation.id", given.get(MessageProperty.CORRELATION_ID));
    add(metadata, "servicebus.content.type", given.get(MessageProperty.CONTENT_TYPE));
    add(metadata, "servicebus.content.encoding", given.get(MessageProperty.CONTENT_ENCODING));
    add(metadata, "servicebus.session.id", session);
    add(metadata, "servicebus.partition.key", partitionKey);
    add(metadata, "servicebus.sequence.number", 1L);
    add(metadata, "servicebus.enqueued.time", Preview.TIME);
    add(metadata, "servicebus.to", given.get(MessageProperty.TO));
    add(metadata, "servicebus.reply.to", given.get(MessageProperty.REPLY_TO));
    add(metadata, "servicebus.reply.to.session.id", given.get(MessageProperty.REPLY_TO_GROUP));
    add(metadata, AttemptsRule.SERVICEBUS.countHeader(), 1L);
    sample
        .into(reading)
        .group(session == null ? partitionKey : session)
        .versionField(NativeHeader.valueOf(sample.headers(), ServiceBusBinding.SCHEMA_VERSION))
        .attemptsField(1)
        .metadata(metadata);
  }

  @Override
  protected String unknown() {
    return "Service Bus chooses the sequence number and the enqueued time, may give an id to a message without one, and applies the entity's time to live and a subscription's rules.";
  }
}
