/**
 * The commands that say whether messages flow. Start with {@link
 * com.babelqueue.connect.cli.status.StatusCommand}.
 */
@NullMarked
package com.babelqueue.connect.cli.status;

import org.jspecify.annotations.NullMarked;
