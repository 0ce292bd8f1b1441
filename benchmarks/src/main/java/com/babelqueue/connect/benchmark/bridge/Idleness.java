package com.babelqueue.connect.benchmark.bridge;

/**
 * What a task costs that has next to nothing to do.
 *
 * @param seconds from posting the connector until the first message was in Kafka
 * @param threads how many more the worker has with it
 * @param cpuPercent how much more of one core the worker uses with it
 * @param ownPercent how much it uses without any connector
 */
record Idleness(double seconds, long threads, double cpuPercent, double ownPercent) {}
