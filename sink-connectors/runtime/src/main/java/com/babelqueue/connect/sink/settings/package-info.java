/**
 * The settings that have a syntax of their own. {@code SinkConfig} defines them and the runtime's
 * other packages apply them; this package depends on neither.
 */
@NullMarked
package com.babelqueue.connect.sink.settings;

import org.jspecify.annotations.NullMarked;
