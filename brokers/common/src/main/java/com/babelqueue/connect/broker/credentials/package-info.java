/** Gives a running task the credentials that a config provider has rotated. */
@NullMarked
package com.babelqueue.connect.broker.credentials;

import org.jspecify.annotations.NullMarked;
