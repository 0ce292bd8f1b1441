/**
 * Extends networknt's validator, so that no schema and no value can stall a task. Read this package
 * when you upgrade that library.
 */
@NullMarked
package com.babelqueue.connect.schema.internal;

import org.jspecify.annotations.NullMarked;
