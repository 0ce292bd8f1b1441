package com.babelqueue.connect.source.sqs;

import static software.amazon.awssdk.core.client.config.SdkAdvancedAsyncClientOption.FUTURE_COMPLETION_EXECUTOR;

import com.babelqueue.connect.broker.client.LogContext;
import com.babelqueue.connect.broker.sqs.SqsClients;
import com.babelqueue.connect.broker.sqs.SqsSettings;
import com.babelqueue.connect.logging.EscapingLogger;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import software.amazon.awssdk.http.nio.netty.NettyNioAsyncHttpClient;
import software.amazon.awssdk.http.nio.netty.SdkEventLoopGroup;
import software.amazon.awssdk.services.sqs.SqsAsyncClient;
import software.amazon.awssdk.services.sqs.SqsAsyncClientBuilder;
import software.amazon.awssdk.services.sqs.model.ReceiveMessageRequest;
import software.amazon.awssdk.services.sqs.model.ReceiveMessageResponse;

/**
 * Long-polls empty queues, with one connection per poll and one shared thread. Other calls use the
 * SDK's blocking client, which needs less CPU. Thread-safe.
 */
final class LongPolls implements AutoCloseable {
  private static final EscapingLogger LOG = EscapingLogger.of(LongPolls.class);

  private final SdkEventLoopGroup loop;
  private final SqsAsyncClient client;

  LongPolls(SqsClients clients, SqsSourceConfig config) {
    String name = config.threadName("long-polls");
    SqsSettings settings = config.settings();
    loop =
        SdkEventLoopGroup.builder()
            .numberOfThreads(1)
            .threadFactory(task -> LogContext.thread(task, name))
            .build();
    SqsAsyncClientBuilder builder = clients.withoutThreads();
    client =
        builder
            .httpClientBuilder(
                NettyNioAsyncHttpClient.builder()
                    .eventLoopGroup(loop)
                    // Each queue has one poll, and queues may be added.
                    .maxConcurrency(Integer.MAX_VALUE)
                    .connectionTimeout(settings.connectTimeout())
                    .connectionAcquisitionTimeout(settings.requestTimeout())
                    .readTimeout(settings.socketTimeout())
                    .tcpKeepAlive(true))
            // Without this executor and the one set below, the SDK would create its own pools for
            // timeouts and responses.
            .overrideConfiguration(
                builder.overrideConfiguration().toBuilder()
                    .scheduledExecutorService(loop.eventLoopGroup())
                    .build())
            .asyncConfiguration(
                answers -> answers.advancedOption(FUTURE_COMPLETION_EXECUTOR, Runnable::run))
            .build();
  }

  /** Starts a long poll. Dependent stages run on the shared thread, and must not block. */
  CompletableFuture<ReceiveMessageResponse> receive(ReceiveMessageRequest request) {
    return client.receiveMessage(request);
  }

  /** Abandons the calls in flight. */
  @Override
  public void close() {
    if (loop.eventLoopGroup().isShuttingDown()) {
      return;
    }
    try {
      client.close();
    } catch (RuntimeException e) {
      LOG.debug("The client for long polls did not close cleanly", e);
    }
    Future<?> unused = loop.eventLoopGroup().shutdownGracefully(0, 1, TimeUnit.SECONDS);
  }
}
