/**
 * Measures connectors in a worker against bare loops of the same clients, each in a JVM of its own:
 * begin with {@link com.babelqueue.connect.benchmark.bridge.BridgeBenchmark}.
 */
package com.babelqueue.connect.benchmark.bridge;
