package com.babelqueue.connect.sink;

import static com.babelqueue.connect.sink.OpenDestinations.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OpenDestinationsTest {
  /** Evicting the least recently used destination would reopen one for each of 3,300 messages. */
  @ParameterizedTest
  @CsvSource({"1000, 0", "1100, 1100"})
  void reopensFewOfTheDestinationsThatAreUsedInTurn(int destinations, int maxReopened) {
    Map<Integer, Integer> open = new HashMap<>();
    int opened = 0;
    for (int i = 0; i < 4 * destinations; i++) {
      if (!open.containsKey(i % destinations)) {
        OpenDestinations.evict(open, LIMIT - 1, _ -> true);
        open.put(i % destinations, i);
        opened++;
      }
    }

    assertThat(open).hasSize(LIMIT);
    assertThat(opened - destinations).isLessThanOrEqualTo(maxReopened);
  }

  @Test
  void keepsDestinationsWithMessagesInFlight() {
    Map<String, Integer> inFlight = new HashMap<>(Map.of("a", 1, "b", 0, "c", 2));

    assertThat(OpenDestinations.evict(inFlight, 1, count -> count == 0)).containsExactly(0);
    assertThat(inFlight).containsOnlyKeys("a", "c");
  }
}
