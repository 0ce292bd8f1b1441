/**
 * The command {@code preview}. Start with {@link
 * com.babelqueue.connect.cli.preview.PreviewCommand}; {@link com.babelqueue.connect.broker.Preview}
 * describes the boundary to the plugins.
 */
@NullMarked
package com.babelqueue.connect.cli.preview;

import org.jspecify.annotations.NullMarked;
