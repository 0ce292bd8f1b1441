/**
 * The Amazon SQS code that the source and the sink share. Start with {@link
 * com.babelqueue.connect.broker.sqs.SqsClients}, which turns {@link
 * com.babelqueue.connect.broker.sqs.SqsSettings} into a connected client. {@link
 * com.babelqueue.connect.broker.sqs.SqsBinding} maps native attributes to envelope fields, and
 * {@link com.babelqueue.connect.broker.sqs.SqsFailures} distinguishes an outage from a wrong
 * setting.
 *
 * <p>This package logs no secret at any level. {@link com.babelqueue.connect.logging.ClientLogger}
 * switches off the loggers of the AWS SDK and its HTTP clients that would write one.
 */
@NullMarked
package com.babelqueue.connect.broker.sqs;

import org.jspecify.annotations.NullMarked;
