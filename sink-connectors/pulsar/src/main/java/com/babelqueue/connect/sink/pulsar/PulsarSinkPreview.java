package com.babelqueue.connect.sink.pulsar;

import com.babelqueue.connect.broker.message.MessageProperties;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.broker.pulsar.SchemaHeader;
import com.babelqueue.connect.sink.OutboundMessage;
import com.babelqueue.connect.sink.PreviewedSend;
import com.babelqueue.connect.sink.SinkConfig;
import com.babelqueue.connect.sink.SinkPreview;
import java.util.ArrayList;
import java.util.List;

/** Shows the properties and the key that {@link PulsarMessages} sends. Stateless. */
public final class PulsarSinkPreview extends SinkPreview {
  @Override
  protected void project(SinkConfig config, PreviewedSend send) {

    OutboundMessage message = send.message();
    if (SendingSession.topic(send) == null) {
      return;
    }
    if (!PulsarMessages.isWellFormed(message)) {
      send.rejected("illegal_characters", PulsarMessages.MALFORMED);
      return;
    }
    boolean hasSchema = SchemaHeader.describing(message.headers()) != null;
    List<NativeHeader> headers = new ArrayList<>();
    PulsarMessages.properties(message, hasSchema)
        .forEach((name, value) -> headers.add(new NativeHeader(name, value)));
    MessageProperties fields = message.properties();
    if (fields.get(MessageProperty.GROUP) == null) {
      fields = fields.toBuilder().set(MessageProperty.GROUP, message.key()).build();
    }
    send.as(fields, headers, message.body());
  }

  @Override
  protected String unknown() {
    return "The preview assumes that the topic exists, and that Pulsar accepts each message's size and schema.";
  }
}
