package com.babelqueue.connect.sink.redis;

import com.babelqueue.connect.broker.redis.ServerRules;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.sink.Send;

/**
 * Decides whether a batch is split to stay within {@link ServerRules#MAX_ARGUMENTS}. Splitting
 * costs round trips, since the parts are sent in sequence to keep the order. No server reports
 * whether it has that limit. So splitting starts only after an over-limit push has failed for any
 * reason, and never if the server has accepted an over-limit push. Owned by the task's thread.
 */
final class RequestLimit {
  private static final EscapingLogger LOG = EscapingLogger.of(RequestLimit.class);

  private boolean disproved;
  private boolean enforced;

  /** Whether a message has to go into the next push. */
  boolean isFull(ListPush push, Send send, byte[] element) {
    return enforced
        && push.arguments() + push.argumentsOf(send, element) > ServerRules.MAX_MESSAGE_ARGUMENTS;
  }

  void accepted(ListPush push) {
    disproved |= push.largestCommand() > ServerRules.MAX_ARGUMENTS;
  }

  void failed(ListPush push) {
    if (!disproved && !enforced && push.largestCommand() > ServerRules.MAX_MESSAGE_ARGUMENTS) {
      enforced = true;
      LOG.info(
          "A large batch for queue {} failed. In case the server limits its requests, as ElastiCache"
              + " Serverless does, this task now sends at most {} arguments in each request",
          push.list(),
          ServerRules.MAX_ARGUMENTS);
    }
  }
}
