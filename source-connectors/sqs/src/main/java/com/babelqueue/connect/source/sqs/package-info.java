/**
 * The source connector for Amazon SQS. Begin with {@link
 * com.babelqueue.connect.source.sqs.SqsSourceConnector}, the connector class; {@link
 * com.babelqueue.connect.source.sqs.SqsSourceConfig} holds its keys, and {@link
 * com.babelqueue.connect.source.sqs.SqsReceiver} receives and settles messages.
 */
@NullMarked
package com.babelqueue.connect.source.sqs;

import org.jspecify.annotations.NullMarked;
