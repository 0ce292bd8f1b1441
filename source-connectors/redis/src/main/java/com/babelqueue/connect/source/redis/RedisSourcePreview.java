package com.babelqueue.connect.source.redis;

import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.broker.questions.Preview;
import com.babelqueue.connect.broker.redis.RedisElement;
import com.babelqueue.connect.broker.redis.StreamEntry;
import com.babelqueue.connect.source.DeliveryBuilder;
import com.babelqueue.connect.source.SampleMessage;
import com.babelqueue.connect.source.SourceConfig;
import com.babelqueue.connect.source.SourcePreview;
import java.util.List;

/** Reads a sample message as a list element or stream entry. Stateless. */
public final class RedisSourcePreview extends SourcePreview {
  @Override
  protected void read(SourceConfig config, SampleMessage sample, DeliveryBuilder reading) {

    RedisSourceConfig redis = (RedisSourceConfig) config;
    List<NativeHeader> headers = sample.withTextHeaders().headers();
    if (redis.readsStreams()) {
      // Without a body, the headers are all the fields of the entry.
      StreamEntry entry =
          new StreamEntry(
              Preview.TIME.toEpochMilli() + "-0",
              sample.body() == null
                  ? StreamEntry.fields(headers)
                  : StreamEntry.fields(redis.bodyField(), sample.bytes(), headers));
      StreamPull.read(redis, entry, 1, reading.identity(entry.id()));
    } else {
      ListReceiver.read(
          redis,
          headers.isEmpty() ? sample.bytes() : RedisElement.ofAny(sample.bytes(), headers),
          reading);
    }
  }

  @Override
  protected String unknown() {
    return "Redis chooses the id of a stream's entry. On a list, a sample with headers or properties is assumed to be wrapped in a __bq_frame.";
  }
}
