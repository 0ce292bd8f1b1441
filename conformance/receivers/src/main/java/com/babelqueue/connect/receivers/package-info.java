/**
 * The tests that every broker's receiver inherits, {@link
 * com.babelqueue.connect.receivers.ReceiverContract} and {@link
 * com.babelqueue.connect.receivers.FlowContract}, and assertions on its deliveries.
 */
package com.babelqueue.connect.receivers;
