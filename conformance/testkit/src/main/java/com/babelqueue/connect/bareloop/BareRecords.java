package com.babelqueue.connect.bareloop;

import java.util.List;

/** Where a sink loop gets its messages: a topic, or a paced sender. One thread. */
@FunctionalInterface
public interface BareRecords {
  /** Kafka's default {@code max.poll.records}. A smaller poll means that there is no backlog. */
  int FULL_POLL = 500;

  /** The next bodies; empty after a short wait without any. */
  List<byte[]> poll() throws InterruptedException;
}
