package com.babelqueue.connect.costs;

import java.util.HashMap;
import java.util.Map;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/** Measures each test class with its workers and servers. JUnit's one thread. */
public final class ClassCosts implements TestExecutionListener {
  private record Start(String name, long nanos, double cpuSeconds) {}

  private final Map<TestIdentifier, Start> running = new HashMap<>();

  @Override
  public void executionStarted(TestIdentifier test) {
    if (test.getSource().orElse(null) instanceof ClassSource type) {
      String name = type.getClassName().replace("com.babelqueue.connect.", "");
      running.put(test, new Start(name, System.nanoTime(), cpuSeconds()));
    }
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    Start start = running.remove(test);
    if (start != null) {
      Costs.write("class", cpuSeconds() - start.cpuSeconds(), start.nanos(), start.name());
    }
  }

  private static double cpuSeconds() {
    return Costs.cpuSeconds(ProcessHandle.current());
  }
}
