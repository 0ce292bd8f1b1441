/**
 * The commands {@code check} and {@code apply}. Start with {@link
 * com.babelqueue.connect.cli.check.FileFindings}.
 */
@NullMarked
package com.babelqueue.connect.cli.check;

import org.jspecify.annotations.NullMarked;
