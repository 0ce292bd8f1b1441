package com.babelqueue.connect.broker.sqs.internal;

import java.util.List;
import java.util.Set;
import software.amazon.awssdk.services.sqs.model.BatchResultErrorEntry;

/**
 * The outcome of a batch call.
 *
 * @param successful the ids of the entries that SQS accepted
 * @param failed the other entries, without SQS's error text, which may quote the message
 */
public record BatchResult(Set<String> successful, List<BatchResultErrorEntry> failed) {}
