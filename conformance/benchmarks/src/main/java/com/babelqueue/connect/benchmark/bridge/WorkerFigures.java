package com.babelqueue.connect.benchmark.bridge;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** What the system tells of another process; stateless. */
final class WorkerFigures {
  private static final int LOOK_MILLIS = 100;
  private static final int MOST_LOOKS = 50;

  private WorkerFigures() {}

  /** The processor time that a process has used; zero where the system does not tell. */
  static Duration cpu(long pid) {
    return ProcessHandle.of(pid)
        .flatMap(process -> process.info().totalCpuDuration())
        .orElse(Duration.ZERO);
  }

  /**
   * Waits until this JVM and all that it has started are at rest, but for seconds only. Java's
   * compilers lag behind on a small machine, and would take from the next run what the last one
   * gave them to do.
   */
  static void awaitRest() throws InterruptedException {
    ProcessHandle self = ProcessHandle.current();
    List<Long> pids =
        Stream.concat(Stream.of(self), self.children()).map(ProcessHandle::pid).toList();
    long before = 0;
    for (int look = 0; look < MOST_LOOKS; look++) {
      long used = pids.stream().mapToLong(pid -> cpu(pid).toMillis()).sum();
      if (used - before < LOOK_MILLIS / 2) {
        return;
      }
      before = used;
      Thread.sleep(LOOK_MILLIS);
    }
  }

  /**
   * Watches how much of a core a JVM uses, without its compilers where the system tells their part:
   * they come to an end, which a worker of a few minutes has not reached.
   */
  static double percentOfCore(long pid, int seconds) throws InterruptedException {
    Duration before = cpuWithoutCompilers(pid);
    long begin = System.nanoTime();
    TimeUnit.SECONDS.sleep(seconds);
    return 100.0 * cpuWithoutCompilers(pid).minus(before).toNanos() / (System.nanoTime() - begin);
  }

  private static Duration cpuWithoutCompilers(long pid) {
    // First, since it takes a while among thousands of threads.
    Duration compiling = compiling(pid);
    return cpu(pid).minus(compiling);
  }

  private static Duration compiling(long pid) {
    Duration used = Duration.ZERO;
    for (Path thread : threadsOf(pid)) {
      try {
        if (Files.readString(thread.resolve("comm")).contains("CompilerThre")) {
          String nanos = Files.readString(thread.resolve("schedstat")).split(" ", 2)[0];
          used = used.plusNanos(Long.parseLong(nanos));
        }
      } catch (IOException ended) {
        // It was no compiler, since those stay.
      }
    }
    return used;
  }

  /** How many threads a process has; zero where the system does not tell. */
  static long threads(long pid) {
    return threadsOf(pid).size();
  }

  private static List<Path> threadsOf(long pid) {
    Path tasks = Path.of("/proc", Long.toString(pid), "task");
    try (Stream<Path> threads = Files.isDirectory(tasks) ? Files.list(tasks) : Stream.empty()) {
      return threads.toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** How many established TCP connections a process has; zero where the system does not tell. */
  static long connections(long pid) throws IOException {
    Path process = Path.of("/proc", Long.toString(pid));
    Set<String> established = new HashSet<>();
    for (Path table : List.of(process.resolve("net/tcp"), process.resolve("net/tcp6"))) {
      for (String row : Files.exists(table) ? Files.readAllLines(table) : List.<String>of()) {
        // The state and the inode; the table has the sockets of all processes.
        String[] fields = row.strip().split(" +", -1);
        if (fields[3].equals("01")) {
          established.add("socket:[" + fields[9] + "]");
        }
      }
    }
    try (Stream<Path> files =
        established.isEmpty() ? Stream.empty() : Files.list(process.resolve("fd"))) {
      return files.map(WorkerFigures::target).filter(established::contains).count();
    }
  }

  private static String target(Path descriptor) {
    try {
      return Files.readSymbolicLink(descriptor).toString();
    } catch (IOException closed) {
      return "";
    }
  }

  /** What a JVM's heap holds after a full collection. */
  static double liveHeapMib(long pid) throws IOException {
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    Process histogram = new ProcessBuilder(jcmd, Long.toString(pid), "GC.class_histogram").start();
    String text = new String(histogram.getInputStream().readAllBytes(), UTF_8).strip();
    // The last line has the sum.
    return Long.parseLong(text.substring(text.lastIndexOf(' ') + 1)) / (1024.0 * 1024);
  }
}
