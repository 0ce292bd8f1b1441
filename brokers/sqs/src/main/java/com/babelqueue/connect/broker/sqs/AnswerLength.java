package com.babelqueue.connect.broker.sqs;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import org.reactivestreams.Publisher;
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

  /**
   * The same for the client that does not block: the answer stays unread until the stage that is
   * returned for its length completes.
   */
  public static final ExecutionAttribute<LongFunction<CompletionStage<?>>> GATE =
      new ExecutionAttribute<>("babelqueue.answer.gate");

  AnswerLength() {}

  @Override
  public void afterTransmission(Context.AfterTransmission call, ExecutionAttributes attributes) {
    LongConsumer listener = attributes.getAttribute(LISTENER);
    if (listener != null) {
      length(call).ifPresent(listener::accept);
    }
  }

  @Override
  public Optional<Publisher<ByteBuffer>> modifyAsyncHttpResponseContent(
      Context.ModifyHttpResponse call, ExecutionAttributes attributes) {
    LongFunction<CompletionStage<?>> gate = attributes.getAttribute(GATE);
    Optional<Long> length = length(call);
    if (gate == null || length.isEmpty() || call.responsePublisher().isEmpty()) {
      return call.responsePublisher();
    }
    Publisher<ByteBuffer> content = call.responsePublisher().get();
    CompletionStage<?> admitted = gate.apply(length.get());
    return Optional.of(reader -> admitted.thenRun(() -> content.subscribe(reader)));
  }

  /** The HTTP client has refused one that is no number. */
  private static Optional<Long> length(Context.AfterTransmission call) {
    return call.httpResponse()
        .firstMatchingHeader("Content-Length")
        .map(length -> Long.valueOf(length.strip()));
  }
}
