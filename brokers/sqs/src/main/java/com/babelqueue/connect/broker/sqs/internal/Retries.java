package com.babelqueue.connect.broker.sqs.internal;

import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.retries.api.RetryStrategy;

/** The retries within one call. */
public final class Retries {
  private Retries() {}

  /**
   * Returns the SDK's standard strategy without its circuit breaker. All queues of a client would
   * share the breaker, so one failing queue would use up the others' retries. Each queue backs off
   * by itself instead.
   */
  public static RetryStrategy standard() {
    return AwsRetryStrategy.standardRetryStrategy().toBuilder()
        .circuitBreakerEnabled(false)
        .build();
  }
}
