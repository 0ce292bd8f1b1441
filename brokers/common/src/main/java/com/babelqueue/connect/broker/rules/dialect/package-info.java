/**
 * The findings and advice that concern only one broker. Start with {@link
 * com.babelqueue.connect.broker.rules.dialect.DialectRules}.
 */
@NullMarked
package com.babelqueue.connect.broker.rules.dialect;

import org.jspecify.annotations.NullMarked;
