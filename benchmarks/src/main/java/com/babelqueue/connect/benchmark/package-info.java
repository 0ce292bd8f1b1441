/**
 * Begin with {@link com.babelqueue.connect.benchmark.Benchmarks}; what it finds is written down by
 * {@link com.babelqueue.connect.benchmark.results.ResultsFolder}.
 */
package com.babelqueue.connect.benchmark;
