package com.babelqueue.connect.contract;

import com.babelqueue.connect.harness.ConnectRest;
import com.babelqueue.connect.harness.ConnectWorkerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The two workers of a {@link Deployment}. One test thread. */
final class Workers implements AutoCloseable {
  private final List<ConnectWorkerProcess> all;
  private final List<ConnectWorkerProcess> running;

  Workers(Stage stage) {
    all = List.of(stage.worker(), stage.addWorker());
    running = new ArrayList<>(all);
  }

  /** Those that are neither stopped nor frozen. */
  List<ConnectWorkerProcess> running() {
    return List.copyOf(running);
  }

  ConnectRest rest() {
    return running.getFirst().rest();
  }

  /** Starts workers, or stops them in good order, until so many run. */
  void scaleTo(int count) {
    while (running.size() > count) {
      running.removeLast().stop();
    }
    for (ConnectWorkerProcess worker : all) {
      if (running.size() < count && !worker.isStarted()) {
        worker.restart();
        running.add(worker);
      }
    }
  }

  /** Stops a worker in good order, and gives it other plugin jars for its next start. */
  void install(ConnectWorkerProcess worker, List<Path> jars) throws IOException {
    running.remove(worker);
    worker.install(jars);
  }

  /** Kills workers until so many are left. */
  void killDownTo(int count) {
    while (running.size() > count) {
      running.removeFirst().kill();
    }
  }

  /** Freezes one, and returns what thaws it. */
  Runnable freeze() {
    ConnectWorkerProcess frozen = running.removeFirst();
    frozen.freeze();
    return () -> {
      frozen.thaw();
      running.add(frozen);
    };
  }

  List<String> warnings() {
    return all.stream().flatMap(worker -> worker.warnings().stream()).toList();
  }

  /** An orderly stop would only hand the tasks from one to the other. */
  @Override
  public void close() {
    all.stream().filter(ConnectWorkerProcess::isStarted).forEach(ConnectWorkerProcess::kill);
    all.get(1).close();
  }
}
