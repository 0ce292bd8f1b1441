/**
 * Imitates a worker locally, for {@code check --offline} and {@code preview}: loads plugins,
 * validates a connector and runs its transforms. Start with {@link
 * com.babelqueue.connect.cli.offline.OfflineConnector}.
 */
@NullMarked
package com.babelqueue.connect.cli.offline;

import org.jspecify.annotations.NullMarked;
