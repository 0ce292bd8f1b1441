/**
 * Fixtures for tests that need every plugin and every broker. {@code BridgeCluster} is a shared
 * worker with the brokers, and {@code ProductionSite} a stricter set-up with the command line.
 */
package com.babelqueue.connect.allbrokers;
