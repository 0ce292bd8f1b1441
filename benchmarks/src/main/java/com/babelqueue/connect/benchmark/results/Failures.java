package com.babelqueue.connect.benchmark.results;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Lets a long run go on after a step has failed, and fails it at the end. One thread. */
@NullMarked
public final class Failures {
  private final List<String> failed = new ArrayList<>();

  /** Runs a step, and returns whether it succeeded. */
  public boolean attempt(String name, Step step) throws InterruptedException {
    try {
      step.run();
      return true;
    } catch (InterruptedException e) {
      throw e;
    } catch (Exception e) {
      e.printStackTrace();
      failed.add(name + ": " + e.getMessage());
      return false;
    }
  }

  /** Throws if any step has failed, and names them all. */
  public void check() {
    if (!failed.isEmpty()) {
      throw new IllegalStateException(
          "Rows are missing; measure these again:\n" + String.join("\n", failed));
    }
  }

  /** Measures some rows. */
  @FunctionalInterface
  public interface Step {
    void run() throws Exception;
  }
}
