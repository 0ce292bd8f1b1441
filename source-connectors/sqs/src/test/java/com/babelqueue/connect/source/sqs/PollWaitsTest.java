package com.babelqueue.connect.source.sqs;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.source.Delivery;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PollWaitsTest {
  private static final Delivery MESSAGE =
      Delivery.read("q", "receipt", 0, reading -> reading.body(new byte[0]));
  private static final Duration LONG = Duration.ofSeconds(32);

  private final PollWaits waits = new PollWaits(Duration.ofSeconds(20));

  @Test
  void noCallWaitsLongerThanTheSettingSays() {
    assertThat(waits.bounded("q", LONG)).hasSeconds(20);
    assertThat(waits.bounded("q", Duration.ZERO)).isZero();
  }

  @Test
  void noCallWaitsLongWhileAStopWouldHandMessagesBack() {
    waits.received("q", 2);
    assertThat(waits.bounded("q", LONG)).hasSeconds(1);
    assertThat(waits.bounded("other", LONG)).hasSeconds(20);

    waits.settled(List.of(MESSAGE));
    assertThat(waits.bounded("q", LONG)).hasSeconds(1);
    waits.settled(List.of(MESSAGE));
    assertThat(waits.bounded("q", LONG)).hasSeconds(20);
  }

  @ParameterizedTest
  @CsvSource({
    "15000, false, true, 30",
    "2000, false, true, 4",
    "100, false, false, 1",
    "15000, true, false, 1"
  })
  void oneCallSpansTheGapOfAQuietQueue(long millisApart, boolean full, boolean quiet, int seconds) {
    waits.arrived("q", false, 0);
    assertThat(waits.isQuiet("q")).isFalse();

    waits.arrived("q", full, Duration.ofMillis(millisApart).toNanos());

    assertThat(waits.isQuiet("q")).isEqualTo(quiet);
    assertThat(waits.extended("q", Duration.ofSeconds(1))).hasSeconds(seconds);
  }

  @Test
  void aMessageOfAnEarlierConnectionIsNotCounted() {
    waits.settled(List.of(MESSAGE));
    waits.received("q", 1);

    assertThat(waits.bounded("q", LONG)).hasSeconds(1);
  }
}
