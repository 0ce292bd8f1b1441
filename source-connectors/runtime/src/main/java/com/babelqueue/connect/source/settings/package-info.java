/**
 * Settings that {@code SourceConfig} defines and the runtime's packages read. This package depends
 * on none of them.
 */
@NullMarked
package com.babelqueue.connect.source.settings;

import org.jspecify.annotations.NullMarked;
