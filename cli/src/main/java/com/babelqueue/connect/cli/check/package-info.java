/**
 * The commands that check a file and apply it. Start with {@link
 * com.babelqueue.connect.cli.check.FileFindings}.
 */
@NullMarked
package com.babelqueue.connect.cli.check;

import org.jspecify.annotations.NullMarked;
