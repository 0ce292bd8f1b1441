/** What the benchmarks found, and the files and tables that it is written to. */
package com.babelqueue.connect.benchmark.results;
