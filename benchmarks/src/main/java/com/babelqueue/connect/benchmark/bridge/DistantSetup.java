package com.babelqueue.connect.benchmark.bridge;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * A connector's settings at one distance, and its runs. Each has its own pace, since the rates
 * differ widely. One thread.
 *
 * @param millis the round trip
 */
@NullMarked
record DistantSetup(String label, int millis, Side side, Pace pace, List<Move> moves) {
  DistantSetup(String label, int millis, Side side, Pace pace) {
    this(label, millis, side, pace, new ArrayList<>());
  }

  static String labelOf(Map<String, String> settings) {
    return settings.entrySet().stream()
        .map(setting -> "`" + setting + "`")
        .collect(Collectors.joining(" "));
  }

  /** Every other round runs backwards, so that a worker that still gains favours no set-up. */
  static void takeTurns(List<DistantSetup> setups, int rounds, String run) throws Exception {
    for (int i = 0; i < rounds * setups.size(); i++) {
      int place = i % setups.size();
      DistantSetup setup =
          setups.get(i / setups.size() % 2 == 0 ? place : setups.size() - 1 - place);
      System.out.print(setup.label() + ", " + setup.distance() + ", ");
      setup.moves().add(setup.pace().step(setup.side(), run + "-" + i));
    }
  }

  /** As a table shows it. */
  String distance() {
    return millis == 0 ? "nearby" : millis + " ms";
  }
}
