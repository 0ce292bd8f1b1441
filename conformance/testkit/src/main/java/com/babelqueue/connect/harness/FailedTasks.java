package com.babelqueue.connect.harness;

import java.lang.reflect.Method;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.Timer;
import java.util.TimerTask;
import org.junit.jupiter.api.extension.DynamicTestInvocationContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;

/**
 * Ends a test with the task's stack trace when a connector that it has created stays failed,
 * whatever the test is waiting for. JUnit finds this as a service, which the root POM enables.
 */
public final class FailedTasks implements InvocationInterceptor {
  private static final Duration INTERVAL = Duration.ofSeconds(5);

  @Override
  public void interceptTestMethod(
      Invocation<Void> test, ReflectiveInvocationContext<Method> method, ExtensionContext context)
      throws Throwable {
    watch(test, INTERVAL);
  }

  @Override
  public void interceptTestTemplateMethod(
      Invocation<Void> test, ReflectiveInvocationContext<Method> method, ExtensionContext context)
      throws Throwable {
    watch(test, INTERVAL);
  }

  @Override
  public void interceptDynamicTest(
      Invocation<Void> test, DynamicTestInvocationContext method, ExtensionContext context)
      throws Throwable {
    watch(test, INTERVAL);
  }

  static void watch(Invocation<Void> test, Duration interval) throws Throwable {
    ConnectRest.MUST_RUN.clear();
    Watch watch = new Watch(Thread.currentThread());
    Timer timer = new Timer("failed tasks", true);
    timer.schedule(watch, interval.toMillis(), interval.toMillis());
    Throwable thrown = null;
    try {
      test.proceed();
    } catch (Throwable e) {
      thrown = e;
    }
    timer.cancel();
    watch.end(thrown);
  }

  private static final class Watch extends TimerTask {
    private final Thread test;

    /** Owned by the timer's thread. A failure must last, since a status can be out of date. */
    private final Set<String> failedLastTime = new HashSet<>();

    // Guarded by this, so that no interrupt reaches the next test.
    private String failure;
    private boolean ended;

    Watch(Thread test) {
      this.test = test;
    }

    @Override
    public void run() {
      ConnectRest.MUST_RUN.forEach((name, worker) -> {
        try {
          Optional<String> trace = worker.status(name).failure();
          if (trace.isEmpty() || !ConnectRest.MUST_RUN.containsKey(name)) {
            failedLastTime.remove(name);
          } else if (!failedLastTime.add(name)) {
            interrupt("Connector " + name + " has failed: " + trace.get());
          }
        } catch (HarnessException e) {
          // The test has stopped that worker.
        }
      });
    }

    private synchronized void interrupt(String why) {
      if (!ended && failure == null) {
        failure = why;
        test.interrupt();
      }
    }

    synchronized void end(Throwable thrown) throws Throwable {
      ended = true;
      if (failure != null) {
        Thread.interrupted();
        throw new AssertionError(failure, thrown);
      }
      if (thrown != null) {
        throw thrown;
      }
    }
  }
}
