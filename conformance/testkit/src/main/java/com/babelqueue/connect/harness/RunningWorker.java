package com.babelqueue.connect.harness;

/** A Connect worker, in this JVM or in one of its own. */
public interface RunningWorker extends AutoCloseable {

  /** Returns the client of its REST port. */
  ConnectRest rest();

  /** Stops connectors, tasks and the worker in good order. */
  @Override
  void close();
}
