/**
 * The building blocks for the settings of transforms and connectors. Start with {@link
 * com.babelqueue.connect.config.Setting}.
 */
@NullMarked
package com.babelqueue.connect.config;

import org.jspecify.annotations.NullMarked;
