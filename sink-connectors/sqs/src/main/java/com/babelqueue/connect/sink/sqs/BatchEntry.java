package com.babelqueue.connect.sink.sqs;

import com.babelqueue.connect.broker.sqs.ResolvedQueue;
import com.babelqueue.connect.sink.GroupedSends;
import com.babelqueue.connect.sink.Send;
import software.amazon.awssdk.services.sqs.model.SendMessageBatchRequestEntry;

/**
 * A message, converted to an SQS batch entry.
 *
 * @param send receives its outcome
 * @param queue its destination
 * @param group its message group; {@link #UNORDERED} on standard queues
 * @param request the request entry, without its id in the batch and its body
 * @param body the text to send, as UTF-8
 * @param bytes its size as SQS's limits count it
 */
@SuppressWarnings("ArrayRecordComponent")
record BatchEntry(
    Send send,
    ResolvedQueue queue,
    String group,
    SendMessageBatchRequestEntry.Builder request,
    byte[] body,
    int bytes)
    implements GroupedSends.Entry {
  /** The group key of all messages to a standard queue. */
  static final String UNORDERED = "";

  @Override
  public String destination() {
    return queue.url();
  }
}
