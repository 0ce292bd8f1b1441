/**
 * Measures how costs grow with the size of the input: begin with {@link
 * com.babelqueue.connect.benchmark.growth.Growth}.
 */
package com.babelqueue.connect.benchmark.growth;
