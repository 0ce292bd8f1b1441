/**
 * Output, files, options and failures that all commands share. Start with {@link
 * com.babelqueue.connect.cli.console.Terminal}, which escapes all text, so that no text can control
 * a terminal.
 */
@NullMarked
package com.babelqueue.connect.cli.console;

import org.jspecify.annotations.NullMarked;
