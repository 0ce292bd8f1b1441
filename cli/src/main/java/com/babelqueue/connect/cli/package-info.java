/**
 * The command line {@code babelqueue-connect}. Start with {@link com.babelqueue.connect.cli.Main},
 * which lists the commands.
 */
@NullMarked
package com.babelqueue.connect.cli;

import org.jspecify.annotations.NullMarked;
