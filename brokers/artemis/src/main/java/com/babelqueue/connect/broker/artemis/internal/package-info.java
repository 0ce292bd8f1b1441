/**
 * Most of the code that relies on internals of Qpid JMS and Proton-J; check it when either is
 * upgraded. Start with {@link com.babelqueue.connect.broker.artemis.internal.TolerantProvider}.
 */
@NullMarked
package com.babelqueue.connect.broker.artemis.internal;

import org.jspecify.annotations.NullMarked;
