package com.babelqueue.connect.bareloop;

/** Where a source loop sends messages: a topic of one partition, or a timer. Any thread. */
@FunctionalInterface
public interface BareTopic {
  /**
   * Sends without waiting for the response.
   *
   * @param acknowledged run on any thread once the message has arrived, in the order of sending
   */
  void send(byte[] body, Runnable acknowledged);
}
