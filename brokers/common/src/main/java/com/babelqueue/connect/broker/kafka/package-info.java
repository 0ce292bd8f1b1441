/**
 * A connector's own Kafka clients, which write retries and dead letters, and return those records
 * to their original topics ("Retry topics" in docs/reference/contract.md). Begin with {@link
 * com.babelqueue.connect.broker.kafka.RetryTiers}, which names the topics; {@link
 * com.babelqueue.connect.broker.kafka.KafkaWriter} writes to the topics, {@link
 * com.babelqueue.connect.broker.kafka.KafkaAdmin} creates and describes them, {@link
 * com.babelqueue.connect.broker.kafka.CarriedRecord} holds a record byte for byte, and {@link
 * com.babelqueue.connect.broker.kafka.KafkaSettings} says where the cluster is.
 */
@NullMarked
package com.babelqueue.connect.broker.kafka;

import org.jspecify.annotations.NullMarked;
