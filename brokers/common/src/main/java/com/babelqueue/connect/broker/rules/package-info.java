/**
 * The rules that check a connector, shared by validation, starting tasks and the command line.
 * Start with {@link com.babelqueue.connect.broker.rules.TopicRules}.
 */
@NullMarked
package com.babelqueue.connect.broker.rules;

import org.jspecify.annotations.NullMarked;
