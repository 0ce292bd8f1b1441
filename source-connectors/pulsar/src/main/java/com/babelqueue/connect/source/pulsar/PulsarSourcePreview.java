package com.babelqueue.connect.source.pulsar;

import static com.babelqueue.connect.broker.message.MetadataHeaders.add;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.broker.message.MessageProperties;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.broker.pulsar.PulsarBinding;
import com.babelqueue.connect.broker.pulsar.PulsarTopic;
import com.babelqueue.connect.broker.questions.Preview;
import com.babelqueue.connect.envelope.AttemptsRule;
import com.babelqueue.connect.source.DeliveryBuilder;
import com.babelqueue.connect.source.SampleMessage;
import com.babelqueue.connect.source.SourceConfig;
import com.babelqueue.connect.source.SourcePreview;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Gives a sample the fields and metadata of a Pulsar message. Stateless. */
public final class PulsarSourcePreview extends SourcePreview {
  private static final String MESSAGE_ID = "0:0:-1";

  @Override
  protected void read(SourceConfig config, SampleMessage sample, DeliveryBuilder reading) {

    MessageProperties own = sample.properties();
    Instant eventTime = own.timestamp();
    String orderingKey = own.text(MessageProperty.PARTITION_KEY);
    SampleMessage texts = sample.withTextHeaders();
    List<NativeHeader> metadata = new ArrayList<>();
    add(metadata, "pulsar.message.id", MESSAGE_ID);
    add(metadata, "pulsar.topic", PulsarTopic.of(sample.queue()).fullName());
    add(metadata, "pulsar.publish.time", Preview.TIME.toEpochMilli());
    add(metadata, "pulsar.event.time", eventTime == null ? null : eventTime.toEpochMilli());
    add(metadata, "pulsar.producer.name", Preview.ID);
    add(metadata, "pulsar.sequence.id", 0L);
    add(metadata, "pulsar.key", own.text(MessageProperty.GROUP));
    add(metadata, "pulsar.ordering.key", orderingKey == null ? null : orderingKey.getBytes(UTF_8));
    add(metadata, AttemptsRule.PULSAR.countHeader(), 0);
    texts
        .into(reading)
        .messageId(MESSAGE_ID)
        .versionField(NativeHeader.valueOf(texts.headers(), PulsarBinding.SCHEMA_VERSION))
        .attemptsField(0)
        .metadata(metadata);
  }

  @Override
  protected String unknown() {
    return "Pulsar and the producer choose the message id, the publish time, the producer's name and the sequence id. The topic is assumed to have no schema.";
  }
}
