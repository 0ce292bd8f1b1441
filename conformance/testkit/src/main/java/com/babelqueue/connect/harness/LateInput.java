package com.babelqueue.connect.harness;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * What a connection says, as heard from further away: everything comes later and nothing comes
 * slower, since the bytes that follow are on their way already. Read by one thread; one of its own
 * listens.
 */
final class LateInput {
  private static final int CHUNK = 1 << 16;

  /** With 64 KiB each more than a network holds, and little enough for back-pressure to be felt. */
  private static final int MOST_CHUNKS = 256;

  private static final long LOOK_SECONDS = 1;

  private final InputStream near;
  private final Supplier<Duration> delay;
  private final BlockingQueue<Arrival> onTheirWay = new ArrayBlockingQueue<>(MOST_CHUNKS);

  /** Set by the reader, seen by the thread that listens. */
  private volatile boolean left;

  /**
   * Listens from now on.
   *
   * @param delay asked anew for whatever comes
   */
  LateInput(InputStream near, Supplier<Duration> delay, String name) {
    this.near = near;
    this.delay = delay;
    Thread.ofPlatform().daemon().name(name).start(this::listen);
  }

  private void listen() {
    byte[] buffer = new byte[CHUNK];
    try {
      boolean open = true;
      while (open) {
        byte[] bytes = null;
        IOException failure = null;
        try {
          int read = near.read(buffer);
          bytes = read < 0 ? null : Arrays.copyOf(buffer, read);
        } catch (IOException e) {
          failure = e;
        }
        Arrival arrival = new Arrival(bytes, failure, System.nanoTime() + delay.get().toNanos());
        while (!left && !onTheirWay.offer(arrival, LOOK_SECONDS, TimeUnit.SECONDS)) {
          // The reader is slow, and so is who talks to it.
        }
        open = bytes != null && !left;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Waits for the next bytes; null at the end. */
  byte[] next() throws IOException, InterruptedException {
    Arrival arrival = onTheirWay.take();
    TimeUnit.NANOSECONDS.sleep(arrival.due - System.nanoTime());
    if (arrival.failure != null) {
      throw arrival.failure;
    }
    return arrival.bytes;
  }

  /** Says that nobody reads any more. */
  void leave() {
    left = true;
  }

  /** Bytes, the end (null) or a failure, and the ticker value at which they are heard. */
  private static final class Arrival {
    final byte[] bytes;
    final IOException failure;
    final long due;

    Arrival(byte[] bytes, IOException failure, long due) {
      this.bytes = bytes;
      this.failure = failure;
      this.due = due;
    }
  }
}
