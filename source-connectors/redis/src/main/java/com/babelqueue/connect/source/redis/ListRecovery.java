package com.babelqueue.connect.source.redis;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.redis.RedisFailures;
import com.babelqueue.connect.logging.EscapingLogger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Reconciles a processing list with the task's unsettled messages, before a new connection
 * receives. Elements that the task does not track (strays) are requeued. With exactly-once they
 * stay and are received first, since they are the only elements that may already be in Kafka.
 * Stateless; called for many queues in parallel.
 */
final class ListRecovery {
  private static final EscapingLogger LOG = EscapingLogger.of(ListRecovery.class);

  private ListRecovery() {}

  /**
   * Recovers the lists of one queue.
   *
   * @param processing the task's list, on a connection for exclusive use
   * @param own the task's unsettled elements
   * @param unmoved the unsettled elements that are still in the queue
   * @return the elements that stay in the processing list and will be received from there
   */
  static List<byte[]> run(
      QueueLists lists,
      ProcessingList processing,
      Session opened,
      RedisSourceConfig config,
      UnacknowledgedElements own,
      UnmovedElements unmoved)
      throws BrokerException {
    processing.requireLists(config.rejects());
    unmoved.keep(own.elements());
    try {
      long back = config.isExactlyOnce() ? 0 : releaseStrays(processing, own);
      back += processing.sweep(config.formerLists(lists.queue()));
      if (back > 0) {
        LOG.info(
            "Requeued {} unacknowledged messages from processing lists to the head of queue {}",
            back,
            lists.queue());
      }
      if (!config.isExactlyOnce()) {
        return List.of();
      }
    } catch (BrokerException e) {
      if (!RedisFailures.cannotMove(e)) {
        throw e;
      }
      // The server cannot move elements, as when out of memory. Deliver them from the processing
      // list instead, which frees memory.
    }
    UnacknowledgedElements.Findings findings = processing.reconcile(own);
    own.rolledBack(!findings.missing().stream().allMatch(unmoved::has));
    try {
      if (config.isExactlyOnce()) {
        processing.moveAgain(findings.missing());
      }
    } catch (BrokerException e) {
      if (!RedisFailures.cannotMove(e)) {
        throw e;
      }
    }
    opened.deliverFirst(lists.queue(), findings.strays());
    return findings.strays();
  }

  private static long releaseStrays(ProcessingList processing, UnacknowledgedElements own)
      throws BrokerException {
    if (own.isEmpty()) {
      return processing.sweep();
    }
    List<byte[]> strays = new ArrayList<>(processing.reconcile(own).strays());
    Collections.reverse(strays);
    processing.requeue(strays);
    return strays.size();
  }
}
