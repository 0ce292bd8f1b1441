/**
 * The broker-independent form of the properties and typed headers of ordinary messages, which have
 * no BabelQueue envelope (docs/messages.md). Begin with {@link
 * com.babelqueue.connect.broker.message.MessageProperty}. A broker declares in {@link
 * com.babelqueue.connect.broker.message.NativeFields} what it can hold, and the rest travels as
 * headers; {@link com.babelqueue.connect.broker.message.KafkaHeaders} is the form in Kafka.
 */
@NullMarked
package com.babelqueue.connect.broker.message;

import org.jspecify.annotations.NullMarked;
