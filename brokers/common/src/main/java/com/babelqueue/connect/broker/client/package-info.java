/** Calls a broker's client library: on threads of our own, in parallel, or through a proxy. */
@NullMarked
package com.babelqueue.connect.broker.client;

import org.jspecify.annotations.NullMarked;
