/**
 * What shared code must know about each broker, without its client. Start with {@link
 * com.babelqueue.connect.broker.model.dialect.BrokerDialect}.
 */
@NullMarked
package com.babelqueue.connect.broker.model.dialect;

import org.jspecify.annotations.NullMarked;
