/**
 * Broker-independent properties and typed headers for ordinary messages, meaning those without a
 * BabelQueue envelope (docs/messages.md). Begin with {@link
 * com.babelqueue.connect.broker.message.MessageProperty}. A broker declares in {@link
 * com.babelqueue.connect.broker.message.NativeFields} what it can hold, and the rest travels as
 * headers; {@link com.babelqueue.connect.broker.message.KafkaHeaders} converts both to Kafka
 * headers.
 */
@NullMarked
package com.babelqueue.connect.broker.message;

import org.jspecify.annotations.NullMarked;
