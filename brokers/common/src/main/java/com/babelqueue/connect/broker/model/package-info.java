/**
 * What a connector's settings mean: its keys, converters, transforms, topics and broker. Tasks take
 * decisions from it, so a change here can change a record. It gives no findings; the package {@code
 * rules} does. Start with {@link com.babelqueue.connect.broker.model.ConnectorSettings}.
 */
@NullMarked
package com.babelqueue.connect.broker.model;

import org.jspecify.annotations.NullMarked;
