/** The client of a Connect worker's REST API: {@link com.babelqueue.connect.cli.worker.Worker}. */
@NullMarked
package com.babelqueue.connect.cli.worker;

import org.jspecify.annotations.NullMarked;
