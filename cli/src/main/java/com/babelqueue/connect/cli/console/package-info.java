/**
 * Output, files, options and failures that all commands share. Start with {@link
 * com.babelqueue.connect.cli.console.Terminal}, through which all text passes, so that none can
 * control a terminal.
 */
@NullMarked
package com.babelqueue.connect.cli.console;

import org.jspecify.annotations.NullMarked;
