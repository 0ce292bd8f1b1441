/**
 * Escapes untrusted input before it reaches a log line, an error message or a JMX name. Start with
 * {@link com.babelqueue.connect.logging.PrintableText}. All shipped code logs through {@link
 * com.babelqueue.connect.logging.EscapingLogger}, and creates Connect's exceptions through {@link
 * com.babelqueue.connect.logging.ConnectErrors}.
 */
@NullMarked
package com.babelqueue.connect.logging;

import org.jspecify.annotations.NullMarked;
