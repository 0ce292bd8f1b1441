package com.babelqueue.connect.benchmark.bridge;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** The long links of the script {@code delay-packets}, which needs root. Stateless. */
@NullMarked
public final class PacketDelay {
  private PacketDelay() {}

  /** What precedes the command of a broker's benchmark; empty if no part has a distance. */
  public static List<String> launcher(Path root, String broker, List<String> options) {
    List<Integer> delays = new BenchmarkOptions(options).of(broker).delays();
    return delays.isEmpty()
        ? List.of()
        : List.of(
            root.resolve("benchmarks/delay-packets").toAbsolutePath().toString(),
            delays.stream().map(String::valueOf).collect(Collectors.joining(",")));
  }

  /** Where a port of 127.0.0.1 is so many milliseconds away, there and back. */
  static InetSocketAddress address(int port, int millis) {
    return InetSocketAddress.createUnresolved(
        millis == 0 ? "127.0.0.1" : "127.1.0." + millis, port);
  }
}
