package com.babelqueue.connect.broker.sqs.internal;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.exception.AbortedException;
import software.amazon.awssdk.core.exception.ApiCallTimeoutException;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.retry.ClockSkew;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.SdkHttpResponse;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.http.auth.spi.signer.SignRequest;
import software.amazon.awssdk.retries.api.AcquireInitialTokenRequest;
import software.amazon.awssdk.retries.api.RecordSuccessRequest;
import software.amazon.awssdk.retries.api.RefreshRetryTokenRequest;
import software.amazon.awssdk.retries.api.RefreshRetryTokenResponse;
import software.amazon.awssdk.retries.api.RetryStrategy;
import software.amazon.awssdk.retries.api.RetryToken;
import software.amazon.awssdk.retries.api.TokenAcquisitionFailedException;

/**
 * Signs, sends and retries requests of SQS's JSON protocol with the SDK's signer, HTTP client and
 * retry strategy, and fails with the exceptions that the SDK's client would throw. Thread-safe.
 */
final class SignedCalls {
  static final String RECEIVE = "ReceiveMessage";

  /** The timeout watchdog that all connectors of the plugin share. */
  private static final CallTimeouts TIMEOUTS = new CallTimeouts();

  private final SdkHttpClient http;
  private final ObservedEndpoint endpoint;
  private final AwsCredentialsProvider credentials;
  private final Clock clock;
  private final AwsV4HttpSigner signer = AwsV4HttpSigner.create();
  private final RetryStrategy retries = AwsRetryStrategy.standardRetryStrategy();

  /** The latest signed receive request, kept for reuse. Written by any thread that receives. */
  private volatile @Nullable Signed lastReceive;

  /**
   * How far this machine's clock is ahead of AWS's. Written by any thread whose call fails for
   * clock skew.
   */
  private volatile Duration skew = Duration.ZERO;

  SignedCalls(
      SdkHttpClient http,
      ObservedEndpoint endpoint,
      AwsCredentialsProvider credentials,
      Clock clock) {
    this.http = http;
    this.endpoint = endpoint;
    this.credentials = credentials;
    this.clock = clock;
  }

  /**
   * Makes one call, with retries.
   *
   * @param queue the queue's URL. Each queue has its own budget of retries, so that a failing queue
   *     does not use up the others'
   * @param body the request, from the start of its array to its limit
   * @param limit the timeout for all attempts together
   * @param gate null to read the response at once
   */
  <R> R call(
      String action,
      String queue,
      ByteBuffer body,
      Duration limit,
      @Nullable ResponseGate gate,
      Reader<R> reader) {
    long deadline = System.nanoTime() + limit.toNanos();
    RetryToken token =
        retries.acquireInitialToken(AcquireInitialTokenRequest.create(queue)).token();
    try {
      while (true) {
        try {
          R result = attempt(http.prepareRequest(signed(action, body)), deadline, gate, reader);
          retries.recordSuccess(RecordSuccessRequest.create(token));
          return result;
        } catch (AwsServiceException e) {
          token = pause(token, e, deadline);
        } catch (IOException e) {
          if (System.nanoTime() - deadline >= 0) {
            throw ApiCallTimeoutException.create(limit.toMillis());
          }
          // Some exceptions of the HTTP client have no message.
          String problem =
              "Unable to execute HTTP request: "
                  + Objects.toString(e.getMessage(), e.getClass().getSimpleName());
          token = pause(token, SdkClientException.create(problem, e), deadline);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw AbortedException.create("Thread was interrupted", e);
    }
  }

  /** Waits before the next attempt, or throws the failure if it is not to be retried. */
  private RetryToken pause(RetryToken token, SdkException failure, long deadline)
      throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    RefreshRetryTokenResponse retry;
    try {
      retry =
          retries.refreshRetryToken(
              RefreshRetryTokenRequest.builder().token(token).failure(failure).build());
    } catch (TokenAcquisitionFailedException e) {
      throw failure;
    }
    // Do not retry close to the deadline, since a timeout would then hide the real failure.
    if (2 * retry.delay().toNanos() >= deadline - System.nanoTime()) {
      throw failure;
    }
    TimeUnit.NANOSECONDS.sleep(retry.delay().toNanos());
    return retry.token();
  }

  /**
   * Returns the signed request. An identical receive request within the same second reuses the last
   * signature.
   */
  private HttpExecuteRequest signed(String action, ByteBuffer body) {
    Unsigned call =
        new Unsigned(
            action,
            body,
            endpoint.get(),
            credentials.resolveCredentials(),
            clock.instant().minus(skew).truncatedTo(ChronoUnit.SECONDS));
    Signed last = lastReceive;
    if (last != null && last.from().equals(call)) {
      return last.request();
    }
    HttpExecuteRequest request = sign(call);
    if (action.equals(RECEIVE)) {
      lastReceive = new Signed(call, request);
    }
    return request;
  }

  private HttpExecuteRequest sign(Unsigned call) {
    ObservedEndpoint.Endpoint at = call.endpoint();
    int length = call.body().limit();
    ContentStreamProvider content = () -> new ByteArrayInputStream(call.body().array(), 0, length);
    SdkHttpRequest request =
        at.post().toBuilder()
            .putHeader("Content-Length", Integer.toString(length))
            .putHeader("X-Amz-Target", "AmazonSQS." + call.action())
            .build();
    SdkHttpRequest signed =
        signer
            .sign(
                SignRequest.builder(call.credentials())
                    .request(request)
                    .payload(content)
                    .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, "sqs")
                    .putProperty(AwsV4HttpSigner.REGION_NAME, at.region())
                    .putProperty(
                        AwsV4HttpSigner.SIGNING_CLOCK, Clock.fixed(call.second(), ZoneOffset.UTC))
                    .build())
            .request();
    return HttpExecuteRequest.builder().request(signed).contentStreamProvider(content).build();
  }

  private <R> R attempt(
      ExecutableHttpRequest request, long deadline, @Nullable ResponseGate gate, Reader<R> reader)
      throws IOException, InterruptedException {
    // The SDK needs the current clock correction to distinguish clock skew from other refusals.
    Duration offset = Duration.between(clock.instant().minus(skew), Instant.now());
    boolean complete = false;
    TIMEOUTS.add(request, deadline);
    try {
      HttpExecuteResponse response = execute(request);
      SdkHttpResponse head = response.httpResponse();
      InputStream body =
          response
              .responseBody()
              .map(InputStream.class::cast)
              .orElse(InputStream.nullInputStream());
      if (!head.isSuccessful()) {
        AwsServiceException refusal = ResponseJson.error(head, body, offset);
        complete = body.read() < 0;
        if (refusal.isClockSkewException()) {
          ClockSkew.getServerTime(head)
              .ifPresent(time -> skew = Duration.between(time, clock.instant()));
        }
        throw refusal;
      }
      if (gate != null) {
        gate.admit(head).get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
      }
      R result = readChecked(head, body, reader);
      complete = true;
      return result;
    } catch (ExecutionException | TimeoutException e) {
      throw new IOException(
          "the SQS response timed out, or was abandoned while it waited for capacity", e);
    } finally {
      TIMEOUTS.remove(request);
      // Reading the response to its end returns the connection to the pool. Abort a partly read
      // response, since closing the stream would keep reading.
      if (!complete) {
        request.abort();
      }
    }
  }

  private static HttpExecuteResponse execute(ExecutableHttpRequest request) throws IOException {
    try {
      return request.call();
    } catch (IllegalStateException e) {
      // Apache's client shuts its pool down when it is closed, and also after an OutOfMemoryError.
      // It throws the same type for a call that is aborted while it waits for a connection.
      throw new IOException("the connection pool is closed or exhausted", e);
    }
  }

  private static <R> R readChecked(SdkHttpResponse head, InputStream body, Reader<R> reader)
      throws IOException {
    Optional<String> expected = head.firstMatchingHeader("x-amz-crc32");
    CRC32 checksum = new CRC32();
    InputStream checked = expected.isPresent() ? new CheckedInputStream(body, checksum) : body;
    R result = reader.read(checked);
    if (checked.read() >= 0) {
      checked.transferTo(OutputStream.nullOutputStream());
    }
    if (expected.isPresent() && !expected.get().equals(Long.toString(checksum.getValue()))) {
      throw new IOException("the response does not match its checksum");
    }
    return result;
  }

  /** The inputs that determine a signed request. */
  private record Unsigned(
      String action,
      ByteBuffer body,
      ObservedEndpoint.Endpoint endpoint,
      AwsCredentials credentials,
      Instant second) {}

  private record Signed(Unsigned from, HttpExecuteRequest request) {}

  /** Reads the body of a successful response. */
  @FunctionalInterface
  interface Reader<R> {
    R read(InputStream body) throws IOException;
  }
}
