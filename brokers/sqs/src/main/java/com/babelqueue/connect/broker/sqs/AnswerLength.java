package com.babelqueue.connect.broker.sqs;

import java.util.function.LongConsumer;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttribute;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;

/**
 * Tells a call how long its answer is before the SDK reads it, which is the only moment at which
 * SQS can be held to a bound in bytes (SOURCE-3). Stateless.
 */
public final class AnswerLength implements ExecutionInterceptor {
  /**
   * Who hears the length in bytes, once for each attempt whose answer has a {@code Content-Length}.
   * With the blocking client it runs on the caller's thread, and the answer stays on the line for
   * as long as it waits.
   */
  public static final ExecutionAttribute<LongConsumer> LISTENER =
      new ExecutionAttribute<>("babelqueue.answer.length");

  AnswerLength() {}

  @Override
  public void afterTransmission(Context.AfterTransmission call, ExecutionAttributes attributes) {
    LongConsumer listener = attributes.getAttribute(LISTENER);
    if (listener != null) {
      // The HTTP client has refused one that is no number.
      call.httpResponse()
          .firstMatchingHeader("Content-Length")
          .ifPresent(length -> listener.accept(Long.parseLong(length.strip())));
    }
  }
}
