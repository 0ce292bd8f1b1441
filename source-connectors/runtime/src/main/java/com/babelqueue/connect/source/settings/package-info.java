/**
 * Settings that {@code SourceConfig} defines and the runtime's packages read. This package depends
 * on no other runtime package.
 */
@NullMarked
package com.babelqueue.connect.source.settings;

import org.jspecify.annotations.NullMarked;
