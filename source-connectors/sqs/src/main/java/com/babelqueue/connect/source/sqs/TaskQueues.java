package com.babelqueue.connect.source.sqs;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.retry.AdaptiveTimeout;
import com.babelqueue.connect.broker.sqs.ResolvedQueue;
import com.babelqueue.connect.source.UnreadableQueues;
import com.babelqueue.connect.source.flow.ByteBudget;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * What a task knows of its queues from one connection to the next. Thread-safe.
 *
 * @param named the queues that the settings name without a wildcard
 * @param reading the queues that the task reads now
 * @param unreadable the queues that are missing or forbidden
 * @param failing the queues that {@link FailingQueues} reports
 * @param timeout the timeout factor, which grows on a network that is too slow even for the
 *     smallest calls
 * @param lookups is told of each queue that is looked up
 * @param outages makes the engine reconnect
 */
record TaskQueues(
    Set<String> named,
    Supplier<List<String>> reading,
    UnreadableQueues unreadable,
    UnreadableQueues failing,
    UnreadResponses unread,
    ByteBudget budget,
    AdaptiveTimeout timeout,
    Consumer<ResolvedQueue> lookups,
    Consumer<BrokerException> outages,
    LongSupplier ticker) {

  /** Whether the settings name this queue and no other, so that its failure is the task's. */
  boolean isOnly(String queue) {
    return named.equals(Set.of(queue));
  }

  /** Whether the condition holds for each queue that is neither missing nor forbidden. */
  boolean allReadable(Predicate<String> condition) {
    return reading.get().stream()
        .allMatch(queue -> unreadable.contains(queue) || condition.test(queue));
  }
}
