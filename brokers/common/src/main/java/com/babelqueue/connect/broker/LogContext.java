package com.babelqueue.connect.broker;

import java.util.Map;
import org.slf4j.MDC;

/**
 * Gives threads of one's own the log context of the thread that makes them, so that their lines
 * begin with Connect's {@code [connector|task]} like all others (CONNECT-19). For any thread.
 */
public final class LogContext {
  private LogContext() {}

  /**
   * A daemon thread, not started, in the log context and with the class loader that the calling
   * thread has now.
   */
  public static Thread thread(Runnable work, String name) {
    return sharedThread(carriedInto(work), name);
  }

  /** The same without a log context, for a thread that serves many connectors. */
  static Thread sharedThread(Runnable work, String name) {
    Thread thread = new Thread(work, name);
    thread.setDaemon(true);
    return thread;
  }

  /** The same work, in the log context that the calling thread has now. */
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
