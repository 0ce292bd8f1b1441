package com.babelqueue.connect.broker.sqs.internal;

import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.AwsExecutionAttribute;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;

/**
 * Records the endpoint to which the SDK's client sends its requests. {@link DirectClient} uses the
 * same endpoint, and so honours FIPS, dual-stack, AWS partitions and {@code AWS_ENDPOINT_URL}.
 * Thread-safe.
 */
public final class ObservedEndpoint implements ExecutionInterceptor {
  /**
   * The endpoint of the latest request, or null before the first. Written by any calling thread.
   */
  private volatile @Nullable Endpoint last;

  @Override
  public void beforeTransmission(Context.BeforeTransmission call, ExecutionAttributes attributes) {
    SdkHttpRequest seen = call.httpRequest();
    SdkHttpRequest post =
        SdkHttpRequest.builder()
            .method(SdkHttpMethod.POST)
            .uri(seen.getUri())
            .putHeader("Content-Type", "application/x-amz-json-1.0")
            .putHeader("User-Agent", seen.matchingHeaders("User-Agent"))
            // Makes SQS return its Query API error codes, as it does for the SDK's client.
            .putHeader("x-amzn-query-mode", "true")
            .build();
    last = new Endpoint(post, attributes.getAttribute(AwsExecutionAttribute.AWS_REGION).id());
  }

  /**
   * Returns the observed endpoint. It is always known, since the SDK's client looks up every queue
   * before use.
   */
  Endpoint get() {
    Endpoint known = last;
    if (known == null) {
      throw new IllegalStateException(
          "internal error: no queue has been looked up on this connection");
    }
    return known;
  }

  /**
   * Where {@link DirectClient} sends its calls.
   *
   * @param post a request template with the URL and the common headers
   * @param region the region that requests are signed for
   */
  record Endpoint(SdkHttpRequest post, String region) {}
}
