package com.babelqueue.connect.broker;

import java.io.IOException;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes failures of the JVM or its machine, which clients report as connection or record
 * failures. Its descriptions name classes and files, never a setting's value or a payload.
 * Stateless.
 */
public final class EnvironmentFault {
  private static final String NO_DESCRIPTORS = "Too many open files";

  private EnvironmentFault() {}

  /**
   * Describes the JVM or machine fault behind a failure, with its remedy; empty if the environment
   * is not known to be at fault.
   */
  public static Optional<String> in(@Nullable Throwable failure) {
    return Causes.of(failure).stream().flatMap(cause -> describe(cause).stream()).findFirst();
  }

  private static Optional<String> describe(Throwable cause) {
    String text = String.valueOf(cause.getMessage());
    if (cause instanceof IOException && text.endsWith(NO_DESCRIPTORS)) {
      return Optional.of(
          "the JVM has no file descriptor left (" + NO_DESCRIPTORS + "); raise ulimit -n");
    }
    // A full heap is not reported here, since a large message may be its cause.
    if (cause instanceof OutOfMemoryError && text.contains("native thread")) {
      return Optional.of(
          "the JVM cannot start a thread; raise the process or memory limit of its container or user");
    }
    if (cause instanceof OutOfMemoryError && text.equals("Metaspace")) {
      return Optional.of("the JVM is out of Metaspace; raise -XX:MaxMetaspaceSize");
    }
    boolean snappy = cause instanceof Error && text.startsWith("[FAILED_TO_LOAD_NATIVE_LIBRARY]");
    if (!snappy && !(cause instanceof LinkageError || cause instanceof ServiceConfigurationError)) {
      return Optional.empty();
    }
    String root = Causes.last(cause).toString().lines().findFirst().orElse("");
    // Match by text: after a failed static initializer, the JVM keeps only the original error's
    // text.
    return Optional.of(
        snappy || root.matches(".*(UnsatisfiedLinkError|Cannot unpack).*")
            ? "the JVM cannot load a native library ("
                + root
                + "); set -Djava.io.tmpdir to a folder that is writable and not mounted noexec"
            : "the JVM cannot load a class ("
                + root
                + "); check that the Java runtime has all modules, and that no jar is missing or in conflict");
  }
}
