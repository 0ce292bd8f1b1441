package com.babelqueue.connect.emulator.servicebus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.azure.core.amqp.AmqpRetryOptions;
import com.azure.messaging.servicebus.ServiceBusClientBuilder;
import com.azure.messaging.servicebus.ServiceBusErrorSource;
import com.azure.messaging.servicebus.ServiceBusException;
import com.azure.messaging.servicebus.ServiceBusFailureReason;
import com.azure.messaging.servicebus.ServiceBusMessage;
import com.azure.messaging.servicebus.ServiceBusReceivedMessage;
import com.azure.messaging.servicebus.ServiceBusReceiverClient;
import com.azure.messaging.servicebus.ServiceBusSenderClient;
import com.azure.messaging.servicebus.ServiceBusSessionReceiverAsyncClient;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.SettableClock;
import com.babelqueue.connect.testbroker.servicebus.ServiceBusTestBroker;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.qpid.proton.amqp.Binary;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;

/** The emulator refuses the official SDK what Azure refuses it. */
@SystemTest
class AzureLimitsTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final EntityOptions PLAIN = EntityOptions.standard();

  private final SettableClock clock = new SettableClock();
  @AutoClose private ServiceBusEmulator emulator;

  @Test
  void theStandardTierHasSmallMessagesAndAQuota() {
    start(Tier.STANDARD, PLAIN);
    try (ServiceBusSenderClient sender = sender()) {
      assertThat(sender.createMessageBatch().getMaxSizeInBytes()).isEqualTo(256 * 1024);
      sender.sendMessages(Collections.nCopies(1_000, new ServiceBusMessage("x")));

      assertRefused(
          ServiceBusFailureReason.SERVICE_BUSY,
          () -> sender.sendMessage(new ServiceBusMessage("")));

      clock.advance(Duration.ofSeconds(1));
      assertThat(emulator.throttled()).isEqualTo(1);
      sender.sendMessage(new ServiceBusMessage("x"));
    }
  }

  @Test
  void aBinaryPropertyIsRefusedAsTooLarge() {
    start(Tier.PREMIUM, PLAIN);
    ServiceBusMessage message = new ServiceBusMessage("x");
    message.getApplicationProperties().put("p", new Binary(new byte[] {1}));
    try (ServiceBusSenderClient sender = sender()) {
      assertRefused(
          ServiceBusFailureReason.MESSAGE_SIZE_EXCEEDED, () -> sender.sendMessage(message));
    }
  }

  @Test
  void aPremiumLinkAnnouncesMoreThanABatchMayHave() {
    start(Tier.PREMIUM, PLAIN.withMaxMessageBytes(100 << 20));
    ServiceBusMessage large = new ServiceBusMessage("x".repeat(1 << 20));
    try (ServiceBusSenderClient sender = sender()) {
      assertThat(sender.createMessageBatch().getMaxSizeInBytes()).isEqualTo(100 << 20);
      sender.sendMessage(large);
      assertThatThrownBy(() -> sender.sendMessages(List.of(large, large)))
          .hasMessageContaining("batch");
    }
  }

  @Test
  void partitionsKeepNoOrderWithoutAKey() throws Exception {
    start(Tier.PREMIUM, PLAIN.withPartitions());
    ServiceBusTestBroker broker = ServiceBusTestBroker.on(emulator);
    List<String> sent = IntStream.range(0, 20).mapToObj(Integer::toString).toList();
    broker.send("orders", sent);

    assertThat(broker.receive("orders", 20, LIMIT).stream().map(m -> m.getBody().toString()))
        .isNotEqualTo(sent)
        .containsExactlyInAnyOrderElementsOf(sent);
  }

  @Test
  void duplicatesAreKnownByIdAndPartitionKeyWithinAWindow() {
    start(Tier.PREMIUM, PLAIN.withPartitions().withDuplicateDetection());
    try (ServiceBusSenderClient sender = sender()) {
      for (String key : List.of("a", "b", "a")) {
        sender.sendMessage(new ServiceBusMessage("x").setMessageId("1").setPartitionKey(key));
      }
      assertThat(emulator.depth("orders")).isEqualTo(2);
      assertThatThrownBy(() -> sender.sendMessage(new ServiceBusMessage("no id")))
          .hasMessageContainingAll("SessionId", "PartitionKey", "MessageId");
    }
    clock.advance(Duration.ofMinutes(10));
    try (ServiceBusSenderClient sender = sender()) {
      sender.sendMessage(new ServiceBusMessage("x").setMessageId("1").setPartitionKey("a"));
    }
    assertThat(emulator.depth("orders")).isEqualTo(3);
  }

  @Test
  void aLockIsLostWithItsConnectionAndStillHidesItsMessage() {
    start(Tier.PREMIUM, PLAIN);
    try (ServiceBusReceiverClient receiver = receiver();
        ServiceBusReceiverClient other = receiver()) {
      ServiceBusReceivedMessage message = sendAndReceive(receiver);

      emulator.dropConnections();

      assertRefused(ServiceBusFailureReason.MESSAGE_LOCK_LOST, () -> other.complete(message));
      assertThat(emulator.ready("orders")).isZero();
    }
  }

  @Test
  void renewingThroughAnotherClientDoesNotKeepALinkOpen() {
    start(Tier.PREMIUM, PLAIN.withLockDuration(Duration.ofMinutes(5)));
    try (ServiceBusReceiverClient receiver = receiver();
        ServiceBusReceiverClient other = receiver()) {
      ServiceBusReceivedMessage message = sendAndReceive(receiver);
      for (int i = 0; i < 2; i++) {
        clock.advance(Duration.ofMinutes(4));
        other.renewMessageLock(message);
      }
      clock.advance(Duration.ofMinutes(4));

      Await.until(
          "the lock is lost",
          LIMIT,
          () -> {
            try {
              other.renewMessageLock(message);
              return false;
            } catch (ServiceBusException e) {
              return e.getReason().equals(ServiceBusFailureReason.MESSAGE_LOCK_LOST);
            }
          });
    }
  }

  @Test
  void anExpiredTokenEndsItsLinksAndIsRefused() {
    start(Tier.PREMIUM, PLAIN);
    String token =
        "Endpoint=sb://localhost:%d;UseDevelopmentEmulator=true;SharedAccessSignature=SharedAccessSignature sr=x&sig=x&se=%d&skn=emulator";
    long expiry = Instant.now().getEpochSecond() + 3;
    try (ServiceBusSenderClient sender =
        builder(token.formatted(emulator.address().getPort(), expiry))
            .sender()
            .queueName("orders")
            .buildClient()) {
      Await.until(
          "sending is refused",
          LIMIT,
          () -> {
            try {
              sender.sendMessage(new ServiceBusMessage("x"));
              return false;
            } catch (ServiceBusException e) {
              return e.getMessage().contains("ExpiredToken");
            }
          });
    }
  }

  @Test
  void oneLinkTooManyEndsAllLinksToTheEntity() {
    start(Tier.PREMIUM, PLAIN.withSessions());
    ServiceBusSessionReceiverAsyncClient sessions =
        builder().sessionReceiver().queueName("orders").buildAsyncClient();
    Flux.range(0, 256).concatMap(i -> sessions.acceptSession("s" + i)).blockLast(LIMIT);
    assertThat(emulator.receivers("orders")).isEqualTo(256);

    Disposable oneMore = sessions.acceptSession("more").onErrorComplete().subscribe();

    Await.until("the links are gone", LIMIT, () -> emulator.receivers("orders") < 256);
    oneMore.dispose();
    sessions.close();
  }

  private void start(Tier tier, EntityOptions options) {
    emulator = ServiceBusEmulator.start(tier, clock);
    emulator.createQueue("orders", options);
  }

  private ServiceBusReceivedMessage sendAndReceive(ServiceBusReceiverClient receiver) {
    try (ServiceBusSenderClient sender = sender()) {
      sender.sendMessage(new ServiceBusMessage("one"));
    }
    return receiver.receiveMessages(1, LIMIT).stream().findFirst().orElseThrow();
  }

  private static void assertRefused(ServiceBusFailureReason reason, ThrowingCallable call) {
    assertThatThrownBy(call)
        .satisfies(thrown -> {
          Throwable cause = thrown;
          while (cause.getCause() != null) {
            cause = cause.getCause();
          }
          assertThat(new ServiceBusException(cause, ServiceBusErrorSource.UNKNOWN).getReason())
              .isEqualTo(reason);
        });
  }

  private ServiceBusSenderClient sender() {
    return builder().sender().queueName("orders").buildClient();
  }

  private ServiceBusReceiverClient receiver() {
    return builder()
        .receiver()
        .queueName("orders")
        .disableAutoComplete()
        .maxAutoLockRenewDuration(Duration.ZERO)
        .buildClient();
  }

  private ServiceBusClientBuilder builder() {
    return builder(emulator.connectionString(emulator.address()));
  }

  private static ServiceBusClientBuilder builder(String connectionString) {
    return new ServiceBusClientBuilder()
        .connectionString(connectionString)
        .retryOptions(new AmqpRetryOptions().setMaxRetries(0));
  }
}
