package com.babelqueue.connect.source.artemis;

import static com.babelqueue.connect.broker.message.MetadataHeaders.add;

import com.babelqueue.connect.broker.artemis.ArtemisBinding;
import com.babelqueue.connect.broker.artemis.ArtemisMetadata;
import com.babelqueue.connect.broker.message.BodyKind;
import com.babelqueue.connect.broker.message.MessageProperties;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.envelope.AttemptsRule;
import com.babelqueue.connect.envelope.HeaderText;
import com.babelqueue.connect.source.DeliveryBuilder;
import com.babelqueue.connect.source.SampleMessage;
import com.babelqueue.connect.source.SourceConfig;
import com.babelqueue.connect.source.SourcePreview;
import jakarta.jms.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Gives a sample message the fields and metadata that a JMS client would set. Stateless. */
public final class ArtemisSourcePreview extends SourcePreview {
  @Override
  protected void read(SourceConfig config, SampleMessage sample, DeliveryBuilder reading) {

    MessageProperties given = sample.properties();
    BodyKind kind =
        sample.body() == null
            ? BodyKind.NULL
            : HeaderText.of(sample.body()) == null ? BodyKind.BYTES : BodyKind.TEXT;
    MessageProperties sent =
        given.toBuilder()
            .set(MessageProperty.PERSISTENT, Objects.requireNonNullElse(given.persistent(), true))
            .set(MessageProperty.BODY_KIND, Objects.requireNonNullElse(given.bodyKind(), kind))
            .build();
    String id = given.text(MessageProperty.ID);
    String jmsId = id == null || id.startsWith("ID:") ? id : "ID:AMQP_NO_PREFIX:" + id;
    List<NativeHeader> metadata = new ArrayList<>();
    add(metadata, ArtemisMetadata.MESSAGE_ID, jmsId);
    add(metadata, "artemis.correlation.id", given.get(MessageProperty.CORRELATION_ID));
    add(metadata, "artemis.type", given.get(MessageProperty.TYPE));
    add(metadata, ArtemisMetadata.TIMESTAMP, given.timestamp());
    add(
        metadata,
        "artemis.priority",
        Objects.requireNonNullElse(given.priority(), Message.DEFAULT_PRIORITY));
    add(metadata, "artemis.durable", sent.persistent());
    add(metadata, ArtemisMetadata.REDELIVERED, false);
    add(metadata, AttemptsRule.ARTEMIS_JMS.countHeader(), 1);
    add(metadata, ArtemisMetadata.GROUP_ID, given.get(MessageProperty.GROUP));
    add(metadata, "artemis.reply.to", given.get(MessageProperty.REPLY_TO));
    add(metadata, "artemis.content.type", given.get(MessageProperty.CONTENT_TYPE));
    add(metadata, "artemis.content.encoding", given.get(MessageProperty.CONTENT_ENCODING));
    sample
        .into(reading)
        .properties(sent)
        .messageId(jmsId)
        .versionField(NativeHeader.valueOf(sample.headers(), ArtemisBinding.VERSION_PROPERTY))
        .attemptsField(1)
        .metadata(metadata);
  }

  @Override
  protected String unknown() {
    return "The broker applies artemis.selector, so every sample is assumed to match the selector. A JMS client also adds an id and a timestamp, which a sample has only if its properties set them.";
  }
}
