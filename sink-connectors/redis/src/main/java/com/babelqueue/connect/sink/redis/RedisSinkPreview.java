package com.babelqueue.connect.sink.redis;

import com.babelqueue.connect.broker.message.MessageProperties;
import com.babelqueue.connect.broker.redis.StreamEntry;
import com.babelqueue.connect.sink.PreviewedSend;
import com.babelqueue.connect.sink.SinkConfig;
import com.babelqueue.connect.sink.SinkPreview;
import java.util.List;
import java.util.Objects;

/** Shows the element or the entry that {@link ListSender} pushes. Stateless. */
public final class RedisSinkPreview extends SinkPreview {
  @Override
  protected void project(SinkConfig config, PreviewedSend send) {

    RedisSinkConfig redis = (RedisSinkConfig) config;
    byte[] element = new ListSender(redis).element(send);
    if (element != null && redis.writesStreams()) {
      StreamEntry entry = new StreamEntry("", StreamPush.fields(send.message(), redis.bodyField()));
      send.as(
          MessageProperties.NONE,
          entry.otherFields(redis.bodyField()),
          Objects.requireNonNullElse(entry.body(redis.bodyField()), new byte[0]));
    } else if (element != null) {
      send.as(MessageProperties.NONE, List.of(), element);
    }
  }

  @Override
  protected String unknown() {
    return "The preview assumes that the Redis key is unused, or has the type that the sink writes.";
  }
}
