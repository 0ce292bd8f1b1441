/**
 * The source connector for Amazon SQS. Begin with {@link
 * com.babelqueue.connect.source.sqs.SqsSourceConnector}; {@link
 * com.babelqueue.connect.source.sqs.SqsSourceConfig} defines the settings, and {@link
 * com.babelqueue.connect.source.sqs.SqsReceiver} receives and settles messages.
 */
@NullMarked
package com.babelqueue.connect.source.sqs;

import org.jspecify.annotations.NullMarked;
