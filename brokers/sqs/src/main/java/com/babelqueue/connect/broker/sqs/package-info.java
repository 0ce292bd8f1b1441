/**
 * The Amazon SQS code that the source and the sink share. Start with {@link
 * com.babelqueue.connect.broker.sqs.SqsClients}, which turns {@link
 * com.babelqueue.connect.broker.sqs.SqsSettings} into a connected client. {@link
 * com.babelqueue.connect.broker.sqs.SqsBinding} maps native attributes to envelope fields, and
 * {@link com.babelqueue.connect.broker.sqs.SqsFailures} distinguishes an outage from a wrong
 * setting.
 *
 * <p>This package logs no secret at any level. The Apache HTTP client's wire log is switched off by
 * {@code commons-logging.properties}, and {@link com.babelqueue.connect.logging.ClientLogger} keeps
 * session tokens out of the AWS SDK's log.
 */
@NullMarked
package com.babelqueue.connect.broker.sqs;

import org.jspecify.annotations.NullMarked;
