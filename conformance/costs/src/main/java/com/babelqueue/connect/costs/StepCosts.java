package com.babelqueue.connect.costs;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.maven.eventspy.AbstractEventSpy;
import org.apache.maven.execution.ExecutionEvent;
import org.apache.maven.plugin.MojoExecution;

/**
 * Measures each step of a Maven build: its thread, and the processes that run in its module's
 * folder. These are sampled, so the last moment of each is missing.
 */
public final class StepCosts extends AbstractEventSpy {
  private static final long SAMPLE_MILLIS = 1_000;

  private record Step(long nanos, double threadSeconds, Map<Long, Double> processSeconds) {}

  /** By module folder. Written by Maven's threads, read by the sampler. */
  private final Map<Path, Step> running = new ConcurrentHashMap<>();

  @Override
  public void init(Context context) {
    TimerTask sampling =
        new TimerTask() {
          @Override
          public void run() {
            if (!running.isEmpty()) {
              ProcessHandle.current().children().forEach(StepCosts.this::sample);
            }
          }
        };
    new Timer("step costs", true).schedule(sampling, 0, SAMPLE_MILLIS);
  }

  private void sample(ProcessHandle child) {
    try {
      Path folder = Files.readSymbolicLink(Path.of("/proc/" + child.pid() + "/cwd"));
      for (; folder != null; folder = folder.getParent()) {
        Step step = running.get(folder);
        if (step != null) {
          step.processSeconds().merge(child.pid(), Costs.cpuSeconds(child), Math::max);
          return;
        }
      }
    } catch (IOException e) {
      // It has just ended.
    }
  }

  @Override
  public void onEvent(Object any) {
    if (!(any instanceof ExecutionEvent event) || event.getMojoExecution() == null) {
      return;
    }
    if (event.getMojoExecution().getArtifactId().matches("maven-(surefire|failsafe)-plugin")) {
      // ClassCosts has these, and sampling their many threads would itself cost minutes.
      return;
    }
    Path module = event.getProject().getBasedir().toPath();
    double thread = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() / 1e9;
    if (event.getType() == ExecutionEvent.Type.MojoStarted) {
      running.put(module, new Step(System.nanoTime(), thread, new ConcurrentHashMap<>()));
      return;
    }
    Step step = running.remove(module);
    if (step != null) {
      MojoExecution mojo = event.getMojoExecution();
      double processes = step.processSeconds().values().stream().reduce(0.0, Double::sum);
      Costs.write(
          "step",
          thread - step.threadSeconds() + processes,
          step.nanos(),
          mojo.getMojoDescriptor().getFullGoalName() + " " + event.getProject().getArtifactId());
    }
  }
}
