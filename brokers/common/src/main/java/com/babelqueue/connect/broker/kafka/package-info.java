/**
 * The Kafka clients that a connector uses beside the worker's: to write retries and dead letters,
 * and to return them to their original topics ("Retry topics" in docs/reference/contract.md). Begin
 * with {@link com.babelqueue.connect.broker.kafka.RetryTiers}, which names the topics; {@link
 * com.babelqueue.connect.broker.kafka.KafkaWriter} writes to them, {@link
 * com.babelqueue.connect.broker.kafka.KafkaAdmin} creates and describes them, {@link
 * com.babelqueue.connect.broker.kafka.CarriedRecord} holds a record byte for byte, and {@link
 * com.babelqueue.connect.broker.kafka.KafkaSettings} says where the cluster is.
 */
@NullMarked
package com.babelqueue.connect.broker.kafka;

import org.jspecify.annotations.NullMarked;
