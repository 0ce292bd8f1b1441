package com.babelqueue.connect.costs;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Stream;

/** Reads CPU time from the kernel, and writes the rows of the table. Any thread. */
final class Costs {
  private static final double TICKS_PER_SECOND = 100;

  private Costs() {}

  /** Of a process and all that it has started, whether these still run or have ended. */
  static double cpuSeconds(ProcessHandle root) {
    return Stream.concat(Stream.of(root), root.descendants()).mapToLong(Costs::ticks).sum()
        / TICKS_PER_SECOND;
  }

  private static long ticks(ProcessHandle process) {
    try {
      String stat = Files.readString(Path.of("/proc/" + process.pid() + "/stat"));
      // utime, stime, cutime and cstime of proc(5). The name before them may hold spaces.
      String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
      return Arrays.stream(fields, 11, 15).mapToLong(Long::parseLong).sum();
    } catch (IOException e) {
      // It has just ended.
      return 0;
    }
  }

  /** One short append, so that the rows of several JVMs do not mix. */
  static void write(String kind, double cpuSeconds, long beganNanos, String name) {
    double wall = (System.nanoTime() - beganNanos) / 1e9;
    String row = String.format(Locale.ROOT, "%s\t%.1f\t%.1f\t%s%n", kind, cpuSeconds, wall, name);
    try {
      Files.writeString(Path.of(System.getProperty("babelqueue.costs")), row, CREATE, APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
