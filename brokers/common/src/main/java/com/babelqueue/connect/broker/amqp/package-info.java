/**
 * Conversion of AMQP 1.0 values, for Artemis and Service Bus. Begin with {@link
 * com.babelqueue.connect.broker.amqp.AmqpValues}. Only those two brokers' plugins have Proton-J, so
 * no other package of this module may use this one.
 */
@NullMarked
package com.babelqueue.connect.broker.amqp;

import org.jspecify.annotations.NullMarked;
