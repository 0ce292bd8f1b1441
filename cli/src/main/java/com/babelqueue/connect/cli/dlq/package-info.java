/**
 * The commands for dead letters. Start with {@link com.babelqueue.connect.cli.dlq.DlqCommand}. They
 * only read options and print; the redrive connector's code parses and redrives dead letters.
 */
@NullMarked
package com.babelqueue.connect.cli.dlq;

import org.jspecify.annotations.NullMarked;
