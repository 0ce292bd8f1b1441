package com.babelqueue.connect.broker.artemis.internal;

import com.babelqueue.connect.broker.client.LogContext;
import jakarta.jms.Session;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.qpid.jms.JmsSession;

/**
 * One thread that reports the send completions of many sessions. The client starts a thread for
 * each session, and has no API to share one. Thread-safe.
 */
public final class SharedCompletions extends ThreadPoolExecutor {
  private static final VarHandle EXECUTOR = executorField();

  public SharedCompletions(String threadName) {
    super(
        1,
        1,
        0,
        TimeUnit.SECONDS,
        new LinkedBlockingQueue<>(),
        work -> LogContext.thread(work, threadName),
        // A session that closes after end() still waits for its last tasks.
        (task, ended) -> task.run());
  }

  private static VarHandle executorField() {
    try {
      return MethodHandles.privateLookupIn(JmsSession.class, MethodHandles.lookup())
          .findVarHandle(JmsSession.class, "completionExcecutor", ThreadPoolExecutor.class);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(
          "The Qpid JMS client is not the version that this plugin was built with. Remove other Qpid jars from the plugin's folder",
          e);
    }
  }

  /** Makes a new session use this thread. */
  public void serve(Session session) {
    EXECUTOR.setVolatile((JmsSession) session, (ThreadPoolExecutor) this);
  }

  /** Does nothing, since each closing session calls it. */
  @Override
  public void shutdown() {}

  /** Waits for the tasks that were submitted so far, which is what a closing session needs. */
  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
    CountDownLatch reached = new CountDownLatch(1);
    execute(reached::countDown);
    return reached.await(timeout, unit);
  }

  /** Ends the thread once it has run the submitted tasks. */
  public void end() {
    super.shutdown();
  }
}
