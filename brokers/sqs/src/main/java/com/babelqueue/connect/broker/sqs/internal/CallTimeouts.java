package com.babelqueue.connect.broker.sqs.internal;

import com.babelqueue.connect.broker.client.CallPool;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import software.amazon.awssdk.http.Abortable;

/**
 * Aborts HTTP requests at their deadline. While requests are in flight, one thread checks them ten
 * times a second; a timer per request would wake the thread for every call. Thread-safe.
 */
final class CallTimeouts {
  private static final long CHECK_MILLIS = 100;

  /** The deadline of each request in flight, as {@link System#nanoTime}. */
  private final Map<Abortable, Long> deadlines = new ConcurrentHashMap<>();

  private final AtomicBoolean scheduled = new AtomicBoolean();
  private final ScheduledExecutorService timer = CallPool.shared(1, "sqs-call-timeouts");

  void add(Abortable request, long deadline) {
    deadlines.put(request, deadline);
    schedule();
  }

  void remove(Abortable request) {
    deadlines.remove(request);
  }

  private void schedule() {
    if (scheduled.compareAndSet(false, true)) {
      Future<?> unused = timer.schedule(this::check, CHECK_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private void check() {
    scheduled.set(false);
    if (!deadlines.isEmpty()) {
      schedule();
    }
    long now = System.nanoTime();
    deadlines.forEach((request, deadline) -> {
      if (now - deadline >= 0) {
        request.abort();
      }
    });
  }
}
