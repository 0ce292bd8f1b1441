package com.babelqueue.connect.source.offsets;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.StoredPosition;
import java.time.Clock;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Where the next task resumes a RabbitMQ stream: it skips all messages before that position. */
class LogTrackingTest {
  private final LogTracking tracking = new LogTracking(Clock.systemUTC());

  @Test
  void noOffsetPassesTheFirstUnwrittenMessageOfItsStream() {
    Map<String, Object> earlier = offsetOf("orders", 3);
    Map<String, Object> later = offsetOf("orders", 9);
    Map<String, Object> otherStream = offsetOf("invoices", 9);

    tracking.unwritten(message("orders", 5));
    tracking.unwritten(message("orders", 7));

    assertThat(earlier).isEqualTo(StoredPosition.of("orders", 4).getValue());
    assertThat(later).isEqualTo(StoredPosition.of("orders", 5).getValue());
    assertThat(otherStream).isEqualTo(StoredPosition.of("invoices", 10).getValue());
  }

  private Map<String, Object> offsetOf(String stream, long position) {
    return tracking.offsetOf(message(stream, position), true).getValue();
  }

  private static TestDelivery message(String stream, long position) {
    return new TestDelivery(Delivery.read(stream, position, 0, into -> into.position(position)));
  }
}
