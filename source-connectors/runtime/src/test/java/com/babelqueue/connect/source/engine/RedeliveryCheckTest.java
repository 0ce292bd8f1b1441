package com.babelqueue.connect.source.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.source.Deliveries;
import com.babelqueue.connect.source.TestTicker;
import com.babelqueue.connect.source.engine.InFlightMessage.State;
import com.babelqueue.connect.source.offsets.DeliveryTracking;
import com.babelqueue.connect.source.offsets.TrackedDelivery;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What becomes of a possible redelivery that waits to be compared with the next delivery. */
class RedeliveryCheckTest {
  private final InFlightMessage doubtful = message("orders");
  private final InFlightMessage next = message("orders");
  private final List<TrackedDelivery> compared = new ArrayList<>();
  private final List<InFlightMessage> passedOn = new ArrayList<>();
  private final HeldMessages held = new HeldMessages(null, new TestTicker());

  private final DeliveryTracking tracking =
      new DeliveryTracking() {
        @Override
        public boolean needsNextDelivery(TrackedDelivery message) {
          return doubtful.equals(message);
        }

        @Override
        public void compare(TrackedDelivery first, TrackedDelivery second) {
          compared.addAll(List.of(first, second));
        }

        @Override
        public Map.Entry<Map<String, String>, Map<String, Object>> offsetOf(
            TrackedDelivery message, boolean last) {
          throw new UnsupportedOperationException();
        }
      };

  private final RedeliveryCheck check = new RedeliveryCheck(tracking, null, held, null, null);

  @Test
  void isComparedWithItsQueuesNextDeliveryAndStaysAheadOfIt() {
    InFlightMessage ofAnotherQueue = message("invoices");

    offer(doubtful, ofAnotherQueue, next);

    assertThat(compared).containsExactly(doubtful, next);
    assertThat(passedOn).containsExactly(ofAnotherQueue, doubtful, next);
    assertThat(doubtful.state()).isEqualTo(State.RECEIVED);
    assertThat(held.remove(doubtful)).as("its hold").isNull();
  }

  /** The broker delivers it again, so a record of the lost delivery would be a duplicate. */
  @Test
  void isForgottenWithItsConnection() {
    offer(doubtful);
    doubtful.closed();

    offer(next);

    assertThat(compared).isEmpty();
    assertThat(passedOn).containsExactly(next);
  }

  @Test
  void isPassedOnOnlyOnceIfItsWaitHasEnded() {
    offer(doubtful);
    check.decide(doubtful, passedOn::add);
    // A dropped record's message is held again.
    doubtful.held();

    offer(next);

    assertThat(passedOn).containsExactly(doubtful, next);
  }

  private void offer(InFlightMessage... messages) {
    for (InFlightMessage message : messages) {
      check.offer(message, passedOn::add);
    }
  }

  private static InFlightMessage message(String queue) {
    return new InFlightMessage(Deliveries.of(queue, new byte[1], 0, 0).build(), 0, 0);
  }
}
