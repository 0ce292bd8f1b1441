package com.babelqueue.connect.sink.artemis;

import com.babelqueue.connect.broker.artemis.ArtemisProjection;
import com.babelqueue.connect.broker.artemis.OutboundHeaders;
import com.babelqueue.connect.broker.message.MessageHead;
import com.babelqueue.connect.broker.message.MessageProperties;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.sink.OutboundMessage;
import com.babelqueue.connect.sink.PreviewedSend;
import com.babelqueue.connect.sink.SinkConfig;
import com.babelqueue.connect.sink.SinkPreview;
import jakarta.jms.Message;

/** Shows the message that {@link SendingConnection} sends. Stateless. */
public final class ArtemisSinkPreview extends SinkPreview {
  @Override
  protected void project(SinkConfig config, PreviewedSend send) {

    ArtemisSinkConfig artemis = (ArtemisSinkConfig) config;
    if (!SendingConnection.isSendable(artemis, false, send)) {
      return;
    }
    OutboundMessage message = send.message();
    MessageHead head =
        new ArtemisProjection(new OutboundHeaders())
            .preview(message.body(), SendingConnection.fields(artemis, false, message));
    MessageProperties own = message.properties();
    int priority = artemis.priority(own);
    long ttl = artemis.timeToLive(own);
    send.as(
        head.properties().toBuilder()
            .set(MessageProperty.PERSISTENT, !Boolean.FALSE.equals(own.persistent()))
            .set(MessageProperty.PRIORITY, priority == Message.DEFAULT_PRIORITY ? null : priority)
            .set(MessageProperty.TTL_MS, ttl == 0 ? null : ttl)
            .build(),
        head.headers(),
        message.body());
  }

  @Override
  protected String unknown() {
    return "The preview assumes that the broker is Artemis, not ActiveMQ Classic, and that the queue"
        + " exists. The id for duplicate detection, which depends on the Kafka cluster, is left out.";
  }
}
