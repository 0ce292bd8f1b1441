/**
 * Reads and writes private fields of Connect and of Kafka's clients by reflection. Check this
 * package when you upgrade Kafka.
 */
@NullMarked
package com.babelqueue.connect.broker.kafka.internal;

import org.jspecify.annotations.NullMarked;
