package com.babelqueue.connect.benchmark.bridge;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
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
    Usage before = usage(pid);
    long begin = System.nanoTime();
    TimeUnit.SECONDS.sleep(seconds);
    Duration used = usage(pid).since(before).withoutCompilers();
    return 100.0 * used.toNanos() / (System.nanoTime() - begin);
  }

  /** What a JVM has used so far. */
  static Usage usage(long pid) {
    Map<Path, Long> compilers = new HashMap<>();
    Map<Path, Long> collectors = new HashMap<>();
    for (Path thread : threadsOf(pid)) {
      try {
        String name = Files.readString(thread.resolve("comm"));
        boolean compiles = name.contains("CompilerThre");
        if (compiles || name.startsWith("GC Thread") || name.startsWith("G1 ")) {
          String nanos = Files.readString(thread.resolve("schedstat")).split(" ", 2)[0];
          (compiles ? compilers : collectors).put(thread, Long.valueOf(nanos));
        }
      } catch (IOException ended) {
        // A compiler ends only after it was idle for seconds.
      }
    }
    // Last, since the threads take a while where there are thousands.
    return new Usage(cpu(pid), compilers, collectors);
  }

  /**
   * Lets a JVM's compilers have a core whenever they have work, where this user may do that. Among
   * a dozen busy threads on two cores they would need minutes.
   */
  static void prioritizeCompilers(long pid) {
    List<String> command = new ArrayList<>(List.of("renice", "-10", "-p"));
    usage(pid).compilers().keySet().forEach(thread -> command.add(thread.getFileName().toString()));
    try {
      new ProcessBuilder(command)
          .redirectOutput(Redirect.DISCARD)
          .redirectError(Redirect.DISCARD)
          .start();
    } catch (IOException notInstalled) {
      // The warm-up only takes longer.
    }
  }

  /** The memory that a process occupies; zero where the system does not tell. */
  static double residentMib(long pid) {
    try (Stream<String> lines = Files.lines(Path.of("/proc", Long.toString(pid), "status"))) {
      return lines
          .filter(line -> line.startsWith("VmRSS:"))
          .mapToDouble(line -> Long.parseLong(line.replaceAll("\\D", "")) / 1024.0)
          .sum();
    } catch (IOException notLinux) {
      return 0;
    }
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
    String text = jcmd(pid, "GC.class_histogram");
    // The last line has the sum.
    return Long.parseLong(text.substring(text.lastIndexOf(' ') + 1)) / (1024.0 * 1024);
  }

  /** Runs a diagnostic command in a JVM, and returns its output. */
  static String jcmd(long pid, String... words) throws IOException {
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    ProcessBuilder builder = new ProcessBuilder(jcmd, Long.toString(pid));
    builder.command().addAll(List.of(words));
    return new String(builder.start().getInputStream().readAllBytes(), UTF_8).strip();
  }

  /**
   * A JVM's processor time, with the nanoseconds of each compiler and collector thread where the
   * system tells them. Immutable.
   */
  record Usage(Duration all, Map<Path, Long> compilers, Map<Path, Long> collectors) {
    /** Thread by thread, since a large machine starts and ends compilers. */
    Usage since(Usage before) {
      return new Usage(
          all.minus(before.all),
          since(compilers, before.compilers),
          since(collectors, before.collectors));
    }

    private static Map<Path, Long> since(Map<Path, Long> now, Map<Path, Long> before) {
      Map<Path, Long> used = new HashMap<>(now);
      used.replaceAll((thread, nanos) -> nanos - before.getOrDefault(thread, 0L));
      return used;
    }

    Duration withoutCompilers() {
      return all.minus(compiling());
    }

    Duration compiling() {
      return sum(compilers);
    }

    Duration collecting() {
      return sum(collectors);
    }

    private static Duration sum(Map<Path, Long> threads) {
      return Duration.ofNanos(threads.values().stream().mapToLong(Long::longValue).sum());
    }
  }
}
