/**
 * The sink connector for Amazon SQS. Begin with {@link
 * com.babelqueue.connect.sink.sqs.SqsSinkConnector}; {@link
 * com.babelqueue.connect.sink.sqs.SqsSinkConfig} holds its settings, and {@link
 * com.babelqueue.connect.sink.sqs.SqsSender} sends the messages.
 */
@NullMarked
package com.babelqueue.connect.sink.sqs;

import org.jspecify.annotations.NullMarked;
