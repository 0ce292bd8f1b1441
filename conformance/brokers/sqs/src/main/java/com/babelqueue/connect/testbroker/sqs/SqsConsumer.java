package com.babelqueue.connect.testbroker.sqs;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.DeleteMessageBatchRequestEntry;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.MessageSystemAttributeName;

/** An application that reads a queue, and sees all that SQS tells of a message. One test thread. */
public final class SqsConsumer {
  private static final int BATCH = 10;

  private final SqsClient client;
  private final String url;

  SqsConsumer(SqsClient client, String url) {
    this.client = client;
    this.url = url;
  }

  /**
   * Receives and deletes up to so many messages, in the order in which SQS gives them.
   *
   * @return what came before the limit was over
   */
  public List<Message> take(int count, Duration limit) {
    List<Message> taken = new ArrayList<>();
    long end = System.nanoTime() + limit.toNanos();
    while (taken.size() < count && System.nanoTime() - end < 0) {
      List<Message> messages = receive(Math.min(BATCH, count - taken.size()));
      if (!messages.isEmpty()) {
        delete(messages);
        taken.addAll(messages);
      }
    }
    return taken;
  }

  /** Looks at all messages that are there, which SQS counts as a delivery of each. */
  public List<Message> browse() {
    List<Message> found = new ArrayList<>();
    List<Message> more = receive(BATCH);
    while (!more.isEmpty()) {
      found.addAll(more);
      more = receive(BATCH);
    }
    found.forEach(this::giveBack);
    return found;
  }

  /** Receives up to ten messages, for the first of which it waits a second. */
  List<Message> receive(int count) {
    return client
        .receiveMessage(r ->
            r.queueUrl(url)
                .maxNumberOfMessages(count)
                .waitTimeSeconds(1)
                .messageAttributeNames("All")
                .messageSystemAttributeNames(MessageSystemAttributeName.ALL))
        .messages();
  }

  void giveBack(Message message) {
    client.changeMessageVisibility(
        r -> r.queueUrl(url).receiptHandle(message.receiptHandle()).visibilityTimeout(0));
  }

  private void delete(List<Message> messages) {
    List<DeleteMessageBatchRequestEntry> entries = new ArrayList<>();
    for (Message message : messages) {
      entries.add(
          DeleteMessageBatchRequestEntry.builder()
              .id(Integer.toString(entries.size()))
              .receiptHandle(message.receiptHandle())
              .build());
    }
    if (!client.deleteMessageBatch(r -> r.queueUrl(url).entries(entries)).failed().isEmpty()) {
      throw new IllegalStateException("the broker would not delete a message of the test");
    }
  }
}
