/**
 * The test that every broker's receiver inherits, {@link
 * com.babelqueue.connect.receivers.ReceiverContract}, and assertions on its deliveries.
 */
package com.babelqueue.connect.receivers;
