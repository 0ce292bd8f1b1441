package com.babelqueue.connect.broker.servicebus.internal;

import java.util.Map;
import java.util.concurrent.ThreadFactory;
import java.util.function.Supplier;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * Limits the SDK's thread pools, which would keep a thread for each link, up to twenty for each
 * core. The SDK's own limit is a system property, which would affect other plugins. This factory
 * affects only this plugin, since each plugin loads its own Reactor classes. Stateless.
 */
final class ReactorPools implements Schedulers.Factory {
  /**
   * The thread limits by pool name. {@code receiverPump} threads only buffer messages. Calls may
   * block in {@code boundedElastic}, so that pool gets ten threads, Reactor's default on a machine
   * with one core.
   */
  static final Map<String, Integer> MAX_THREADS = Map.of("receiverPump", 2, "boundedElastic", 10);

  @Override
  public Scheduler newBoundedElastic(
      int maxThreads, int queued, ThreadFactory threads, int idleSeconds) {
    Object name = threads instanceof Supplier<?> named ? named.get() : "";
    return Schedulers.Factory.super.newBoundedElastic(
        MAX_THREADS.getOrDefault(String.valueOf(name), maxThreads), queued, threads, idleSeconds);
  }
}
