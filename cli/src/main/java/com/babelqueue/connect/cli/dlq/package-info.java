/**
 * The commands for dead letters, and {@code find}. Start with {@link
 * com.babelqueue.connect.cli.dlq.DlqCommand}. Parsing and redriving reuse the redrive connector's
 * code.
 */
@NullMarked
package com.babelqueue.connect.cli.dlq;

import org.jspecify.annotations.NullMarked;
