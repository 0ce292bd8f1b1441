/**
 * The commands for dead letters. Start with {@link com.babelqueue.connect.cli.dlq.DlqCommand}. The
 * redrive connector's code parses and redrives dead letters.
 */
@NullMarked
package com.babelqueue.connect.cli.dlq;

import org.jspecify.annotations.NullMarked;
