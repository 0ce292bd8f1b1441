package com.babelqueue.connect.benchmark.bridge;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * The JVM of {@link BareLoopMain}, started with the same heap as the worker. One thread, and one
 * that reads its answers.
 */
final class BareProcess implements AutoCloseable {
  private static final Duration END = Duration.ofSeconds(20);
  private static final String GONE = "gone";

  private final Process process;
  private final BlockingQueue<String> answers = new LinkedBlockingQueue<>();

  BareProcess(List<String> options, String kafka, Map<String, String> overrides) {
    ProcessBuilder builder =
        new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    builder.command().addAll(options);
    builder.command().addAll(List.of(BareLoopMain.class.getName(), kafka));
    overrides.forEach((key, value) -> builder.command().add(key + "=" + value));
    // Not on the command line, where some systems have no room for it.
    builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
    try {
      process = builder.redirectError(ProcessBuilder.Redirect.INHERIT).start();
    } catch (IOException e) {
      throw new UncheckedIOException("the bare loop could not be started", e);
    }
    Thread.ofPlatform().daemon().name("answers of the bare loop").start(this::read);
  }

  private void read() {
    try (BufferedReader in =
        new BufferedReader(
            new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        answers.add(line);
      }
    } catch (IOException e) {
      // The end is all that counts.
    }
    answers.add(GONE);
  }

  /**
   * Connects the loops to a broker; see {@link com.babelqueue.connect.bareloop.BareLoops#connect}.
   */
  void connect(Map<String, String> connection, int underWay) throws InterruptedException {
    StringBuilder request = new StringBuilder(BareLoopMain.CONNECT).append(' ').append(underWay);
    connection.forEach(
        (key, value) -> request.append(' ').append(key).append('=').append(encoded(value)));
    ask(request.toString());
    finish();
  }

  private static String encoded(String value) {
    return URLEncoder.encode(value, StandardCharsets.UTF_8);
  }

  /** Asks for a run between the queue and the topic of one name. */
  void begin(String direction, String name, int count) {
    ask(direction + " " + name + " " + count);
  }

  private void ask(String request) {
    try {
      process.getOutputStream().write((request + "\n").getBytes(StandardCharsets.UTF_8));
      process.getOutputStream().flush();
    } catch (IOException e) {
      throw new UncheckedIOException("the bare loop takes no request", e);
    }
  }

  /** Waits until what was asked for is done. */
  void finish() throws InterruptedException {
    long deadline = System.nanoTime() + Watch.LIMIT.toNanos();
    String answer;
    do {
      answer = answers.poll(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
      if (answer == null || answer.equals(GONE)) {
        throw new IllegalStateException(
            "the bare loop " + (answer == null ? "did not finish" : "ended"));
      }
    } while (!answer.equals(BareLoopMain.DONE));
  }

  /** Throws when it runs no more: a run fails by ending it. */
  void check() {
    if (!process.isAlive()) {
      throw new IllegalStateException("the bare loop failed");
    }
  }

  long pid() {
    return process.pid();
  }

  @Override
  public void close() {
    try {
      process.getOutputStream().close();
      if (!process.waitFor(END.toSeconds(), TimeUnit.SECONDS)) {
        process.destroyForcibly();
      }
    } catch (IOException e) {
      process.destroyForcibly();
    } catch (InterruptedException e) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
    }
  }
}
