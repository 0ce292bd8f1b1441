package com.babelqueue.connect.source.offsets;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * The offsets of at-least-once. {@code WrapPayload} makes an envelope's id from the offset, so
 * deduplication would drop a message that shared another's.
 */
class AtLeastOnceTrackingTest {
  @Test
  void messagesWithoutABrokerIdNeverShareAnOffset() {
    List<Map<String, Object>> offsets = new ArrayList<>();
    for (long started = 1; started <= 2; started++) {
      DeliveryTracking task =
          new AtLeastOnceTracking(Clock.fixed(Instant.ofEpochMilli(started), ZoneOffset.UTC));
      for (int i = 0; i < 2; i++) {
        TestDelivery same = new TestDelivery(QueueMessage.withId("a").delivery());
        offsets.add(task.offsetOf(same, true).getValue());
      }
    }

    assertThat(offsets).doesNotHaveDuplicates();
  }
}
