package com.babelqueue.connect.sink.sqs;

import com.babelqueue.connect.broker.message.MessageProperties;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.sqs.ResolvedQueue;
import com.babelqueue.connect.broker.sqs.SqsBinding;
import com.babelqueue.connect.broker.sqs.SqsQueue;
import com.babelqueue.connect.sink.PreviewedSend;
import com.babelqueue.connect.sink.SinkConfig;
import com.babelqueue.connect.sink.SinkPreview;
import java.time.Duration;
import org.apache.kafka.common.config.ConfigException;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.SendMessageBatchRequestEntry;

/** Shows the entry that {@link EntryFactory} makes. Stateless. */
public final class SqsSinkPreview extends SinkPreview {
  private static final int LARGEST_MESSAGE = 1024 * 1024;
  private static final Duration DEFAULT_RETENTION = Duration.ofDays(4);

  @Override
  protected void project(SinkConfig config, PreviewedSend send) {

    String name;
    try {
      name = SqsQueue.parse(SqsSinkConfig.QUEUE.key(), send.message().destination()).name();
    } catch (ConfigException e) {
      Destinations.reportMissing(send, true);
      return;
    }
    ResolvedQueue queue =
        new ResolvedQueue(
            name,
            name,
            name.endsWith(".fifo"),
            Duration.ZERO,
            0,
            LARGEST_MESSAGE,
            false,
            false,
            DEFAULT_RETENTION);
    BatchEntry entry = new EntryFactory((SqsSinkConfig) config).entry(send, queue);
    if (entry != null) {
      SendMessageBatchRequestEntry request = entry.request().build();
      send.with("deduplication_id", request.messageDeduplicationId())
          .as(
              MessageProperties.builder()
                  .set(MessageProperty.GROUP, request.messageGroupId())
                  .build(),
              SqsBinding.headers(
                  Message.builder().messageAttributes(request.messageAttributes()).build()),
              entry.body());
    }
  }

  @Override
  protected String unknown() {
    return "The preview assumes that the queue exists, and accepts messages of up to 1 MiB.";
  }
}
