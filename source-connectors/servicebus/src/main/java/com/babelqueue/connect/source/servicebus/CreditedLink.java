package com.babelqueue.connect.source.servicebus;

import org.jspecify.annotations.Nullable;

/**
 * A holder of a prefetch window: a queue, whose AMQP link may be reopened, or a session. Owned by
 * the engine's thread.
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
