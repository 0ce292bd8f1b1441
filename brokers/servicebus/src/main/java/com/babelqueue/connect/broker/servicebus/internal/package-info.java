/**
 * The code that depends on internals of Azure's SDK, proton-j and Reactor: private fields, thread
 * pool names and error texts. Begin with {@link
 * com.babelqueue.connect.broker.servicebus.internal.SdkInternals}. {@code SdkInternalsTest} fails
 * if an upgrade changes these internals.
 */
@NullMarked
package com.babelqueue.connect.broker.servicebus.internal;

import org.jspecify.annotations.NullMarked;
