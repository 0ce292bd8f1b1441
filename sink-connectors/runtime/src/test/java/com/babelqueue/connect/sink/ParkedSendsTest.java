package com.babelqueue.connect.sink;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.SendProbe;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ParkedSendsTest {
  private final ParkedSends parked = new ParkedSends();
  private final CompletableFuture<Void> ready = new CompletableFuture<>();
  private final SendProbe first = to("slow");

  @Test
  void letsNoSendOvertakeAParkedOne() {
    parked.park(first, ready);
    SendProbe second = to("slow");
    SendProbe other = to("other");
    assertThat(parked.admit(List.of(second, other))).containsExactly(other);
    assertThat(List.of(first, second)).noneMatch(SendProbe::isDone);

    ready.completeExceptionally(new IllegalStateException());

    SendProbe beforeTheEngineKnew = to("slow");
    assertThat(parked.admit(List.of(beforeTheEngineKnew))).isEmpty();
    assertThat(List.of(first, second, beforeTheEngineKnew)).allMatch(SendProbe::isDone);
    assertThat(parked.admit(List.of(to("slow")))).hasSize(1);
  }

  @Test
  void returnsParkedSendsInAPause() {
    parked.park(first, ready);

    parked.returnUnsent();

    assertThat(first.isDone()).isTrue();
    assertThat(parked.admit(List.of(to("slow")))).hasSize(1);
  }

  private static SendProbe to(String destination) {
    return SendProbe.of(OutboundMessage.to(destination, new byte[1], "orders-0@0").build());
  }
}
