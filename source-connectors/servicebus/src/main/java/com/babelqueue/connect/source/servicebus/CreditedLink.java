package com.babelqueue.connect.source.servicebus;

import org.jspecify.annotations.Nullable;

/**
 * A queue or session that has a prefetch window. A queue keeps its window when its AMQP link is
 * reopened. Owned by the engine's thread.
 */
interface CreditedLink {
  /** Returns the open link's stream; null while there is no link. */
  @Nullable MessageStream stream();

  /**
   * Revokes unused credit if that is safe now. This closes the link, since the SDK cannot drain a
   * link.
   *
   * @return whether the credit was revoked
   */
  boolean revokeCredit();
}
