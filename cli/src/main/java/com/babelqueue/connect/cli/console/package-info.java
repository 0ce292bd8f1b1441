/**
 * Output, files, options and failures that all commands share. Start with {@link
 * com.babelqueue.connect.cli.console.Terminal}, which escapes control characters.
 */
@NullMarked
package com.babelqueue.connect.cli.console;

import org.jspecify.annotations.NullMarked;
