package com.babelqueue.connect.sink;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.client.LogContext;
import java.util.concurrent.CompletableFuture;

/** A blocking request that shows whether a broker responds, for {@link Sender#probe}. */
@FunctionalInterface
public interface BrokerProbe {
  /** Makes the request, which must have a time limit, and throws unless the broker responds. */
  void run() throws BrokerException;

  /** Runs a probe on a thread of its own, so that it waits behind no unanswered call. */
  static CompletableFuture<?> start(String task, BrokerProbe probe) {
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    Runnable request =
        () -> {
          try {
            probe.run();
            result.complete(true);
          } catch (BrokerException | RuntimeException e) {
            result.completeExceptionally(e);
          }
        };
    LogContext.thread(request, "babelqueue-probe-" + task).start();
    return result;
  }
}
