package com.babelqueue.connect.broker.sqs.internal;

import software.amazon.awssdk.services.sqs.model.SendMessageBatchRequestEntry;

/**
 * A message of a SendMessageBatch call. The body stays bytes, since the SDK's type holds it as a
 * string, which would have to be decoded and encoded again.
 *
 * @param fields everything but the body
 * @param body valid UTF-8; not copied
 */
@SuppressWarnings("ArrayRecordComponent")
public record SendEntry(SendMessageBatchRequestEntry fields, byte[] body) {}
