package com.babelqueue.connect.sink.internal;

import com.babelqueue.connect.logging.EscapingLogger;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.Metadata;
import org.apache.kafka.connect.sink.SinkTaskContext;

/** Finds the cluster that Connect's consumer reads, which Connect's API does not tell a task. */
public final class ConsumedCluster {
  private static final EscapingLogger LOG = EscapingLogger.of(ConsumedCluster.class);

  /** The private fields that lead from a task's context to its consumer's metadata. */
  private static final List<String> PATH = List.of("consumer", "delegate", "metadata");

  private ConsumedCluster() {}

  /**
   * Returns the cluster id, after the first record was read. It is empty if the worker's internals
   * differ, or Kafka has no id.
   */
  public static Optional<String> idOf(SinkTaskContext context) {
    try {
      Object owner = context;
      for (String name : PATH) {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        owner = field.get(owner);
      }
      return Optional.ofNullable(((Metadata) owner).fetch().clusterResource().clusterId());
    } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
      LOG.debug("This worker does not show its consumer's metadata", e);
      return Optional.empty();
    }
  }
}
