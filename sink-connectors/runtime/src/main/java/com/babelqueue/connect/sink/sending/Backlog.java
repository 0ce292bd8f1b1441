package com.babelqueue.connect.sink.sending;

/**
 * The number and size of waiting messages.
 *
 * @param messages the number of messages
 * @param bytes their approximate size
 */
public record Backlog(int messages, long bytes) {
  public Backlog plus(int more, long moreBytes) {
    return new Backlog(messages + more, bytes + moreBytes);
  }

  public Backlog plus(Backlog more) {
    return plus(more.messages, more.bytes);
  }

  public Backlog minus(Backlog part) {
    return new Backlog(messages - part.messages, bytes - part.bytes);
  }
}
