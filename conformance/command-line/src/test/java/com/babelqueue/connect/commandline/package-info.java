/** Runs the built command line against real workers and all brokers. */
package com.babelqueue.connect.commandline;
