/**
 * The command {@code preview}. Start with {@link
 * com.babelqueue.connect.cli.preview.PreviewCommand}; {@link
 * com.babelqueue.connect.broker.questions.Preview} describes the interface to the plugins.
 */
@NullMarked
package com.babelqueue.connect.cli.preview;

import org.jspecify.annotations.NullMarked;
