/**
 * Defines and parses the sink settings with their own syntax, such as templates. {@code SinkConfig}
 * registers them and other packages apply them; this package depends on neither.
 */
@NullMarked
package com.babelqueue.connect.sink.settings;

import org.jspecify.annotations.NullMarked;
