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
 * Decides when a response is read. Between its headers and its body is the only moment at which SQS
 * can be held to a limit in bytes (SOURCE-3).
 */
@FunctionalInterface
public interface ResponseGate {
  /** Gives a call of the SDK's asynchronous client its gate; see {@link Interceptor}. */
  ExecutionAttribute<ResponseGate> ATTRIBUTE = new ExecutionAttribute<>("babelqueue.response.gate");

  /**
   * Called once for each attempt whose response has a {@code Content-Length}. Must not block.
   *
   * @return completes when a body of so many bytes may be read, and fails when it is given up
   */
  CompletableFuture<?> admit(long length);

  /** The same for a response; the HTTP client has refused a length that is no number. */
  default CompletableFuture<?> admit(SdkHttpResponse response) {
    Optional<String> length = response.firstMatchingHeader("Content-Length");
    return length.isPresent()
        ? admit(Long.parseLong(length.get().strip()))
        : CompletableFuture.completedFuture(null);
  }

  /** Makes the SDK's asynchronous client heed {@link #ATTRIBUTE}. Stateless. */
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
      return Optional.of(
          reader -> {
            Future<?> unused =
                admitted.whenComplete(
                    (any, givenUp) -> {
                      if (givenUp == null) {
                        content.subscribe(reader);
                      } else {
                        discard(content);
                      }
                    });
          });
    }

    /** Only a subscription, cancelled at once, frees the buffers that Netty has filled already. */
    private static void discard(Publisher<ByteBuffer> content) {
      Future<?> unused = SdkPublisher.adapt(content).limit(0).subscribe(part -> {});
    }
  }
}
