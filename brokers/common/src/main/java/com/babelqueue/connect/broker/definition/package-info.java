/** Defines and validates a connector's settings in a {@code ConfigDef}. */
@NullMarked
package com.babelqueue.connect.broker.definition;

import org.jspecify.annotations.NullMarked;
