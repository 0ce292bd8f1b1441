package com.babelqueue.connect.broker.client;

import java.util.Map;
import org.slf4j.MDC;

/**
 * Passes the calling thread's log context to the threads that it creates, so that their log lines
 * begin with Connect's {@code [connector|task]} (CONNECT-19). Thread-safe.
 */
public final class LogContext {
  private LogContext() {}

  /** Returns an unstarted daemon thread with the caller's current log context and class loader. */
  public static Thread thread(Runnable work, String name) {
    return sharedThread(carriedInto(work), name);
  }

  /** Returns an unstarted daemon thread without a log context, to serve many connectors. */
  static Thread sharedThread(Runnable work, String name) {
    Thread thread = new Thread(work, name);
    thread.setDaemon(true);
    return thread;
  }

  /** Wraps a task so that it runs in the caller's current log context. */
  public static Runnable carriedInto(Runnable work) {
    Map<String, String> context = MDC.getCopyOfContextMap();
    if (context == null) {
      return work;
    }
    return () -> {
      MDC.setContextMap(context);
      work.run();
    };
  }
}
