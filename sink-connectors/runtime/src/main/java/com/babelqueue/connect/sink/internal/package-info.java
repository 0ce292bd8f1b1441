/**
 * Reads private members of Connect and of Kafka's consumer. Check this package when you upgrade
 * Kafka.
 */
@NullMarked
package com.babelqueue.connect.sink.internal;

import org.jspecify.annotations.NullMarked;
