package com.babelqueue.connect.broker.sqs.internal;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.reactivestreams.Publisher;
import software.amazon.awssdk.core.async.SdkPublisher;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttribute;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.http.SdkHttpResponse;

/**
 * Delays reading an HTTP response's body until the source has capacity for it. SQS has no byte
 * limit for a receive, so the source enforces its own after the response's headers arrive
 * (SOURCE-3).
 */
@FunctionalInterface
public interface ResponseGate {
  /**
   * The attribute that attaches a gate to a call of the SDK's asynchronous client; see {@link
   * Interceptor}.
   */
  ExecutionAttribute<ResponseGate> ATTRIBUTE = new ExecutionAttribute<>("babelqueue.response.gate");

  /**
   * Requests permission to read a body. Called once for each attempt whose response has a {@code
   * Content-Length}. Must not block.
   *
   * @return completes when a body of this many bytes may be read, and fails if the read is
   *     abandoned
   */
  CompletableFuture<?> admit(long length);

  /**
   * Admits a response by its {@code Content-Length}, or at once if it has none. The HTTP client has
   * already refused a length that is not a number.
   */
  default CompletableFuture<?> admit(SdkHttpResponse response) {
    Optional<String> length = response.firstMatchingHeader("Content-Length");
    return length.isPresent()
        ? admit(Long.parseLong(length.get().strip()))
        : CompletableFuture.completedFuture(null);
  }

  /** Makes the SDK's asynchronous client apply the gate in {@link #ATTRIBUTE}. Stateless. */
  final class Interceptor implements ExecutionInterceptor {
    @Override
    public Optional<Publisher<ByteBuffer>> modifyAsyncHttpResponseContent(
        Context.ModifyHttpResponse call, ExecutionAttributes attributes) {
      ResponseGate gate = attributes.getAttribute(ATTRIBUTE);
      if (gate == null || call.responsePublisher().isEmpty()) {
        return call.responsePublisher();
      }
      Publisher<ByteBuffer> content = call.responsePublisher().get();
      CompletableFuture<?> admitted = gate.admit(call.httpResponse());
      return Optional.of(reader -> {
        Future<?> unused =
            admitted.whenComplete((ignored, failure) -> {
              if (failure == null) {
                content.subscribe(reader);
              } else {
                discard(content);
              }
            });
      });
    }

    /**
     * Discards a body by subscribing and cancelling at once, the only way to free the buffers that
     * Netty has filled.
     */
    private static void discard(Publisher<ByteBuffer> content) {
      Future<?> unused = SdkPublisher.adapt(content).limit(0).subscribe(part -> {});
    }
  }
}
