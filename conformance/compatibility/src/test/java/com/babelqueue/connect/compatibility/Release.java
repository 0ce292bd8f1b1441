package com.babelqueue.connect.compatibility;

import static org.junit.jupiter.api.Assumptions.abort;

import com.babelqueue.connect.harness.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** A release, with the jars that {@code build-released} made. Without them a test is skipped. */
record Release(String commit) {
  static final String COMMAND_LINE = "babelqueue-connect.jar";

  private static final String PROPERTY = "babelqueue.released";

  /** Oldest first. */
  static List<Release> all() throws IOException {
    return Files.readAllLines(Jars.MODULE.resolve("released-commits")).stream()
        .map(Release::new)
        .toList();
  }

  static Release last() throws IOException {
    return all().getLast();
  }

  /** All but the last. */
  static List<Release> older() throws IOException {
    List<Release> all = all();
    return all.subList(0, all.size() - 1);
  }

  /** A file or folder that only the last release has: the command line, or the examples. */
  Path file(String name) {
    return folder().resolve(name);
  }

  boolean isFirst() throws IOException {
    return equals(all().getFirst());
  }

  boolean isBefore(String abbreviatedCommit) throws IOException {
    return all().stream()
        .takeWhile(release -> !release.commit.startsWith(abbreviatedCommit))
        .anyMatch(this::equals);
  }

  Path plugin(String module) throws IOException {
    return Jars.only(folder().resolve(module), "*-plugin.jar");
  }

  /** A folder that was named must be there, or appear: the gate builds it beside the tests. */
  private Path folder() {
    String named = System.getProperty(PROPERTY);
    if (named != null) {
      Path built = Path.of(named, commit);
      Await.until(built + " is built", Duration.ofMinutes(10), () -> Files.isDirectory(built));
      return built;
    }
    Path cached = Path.of(System.getProperty("user.home"), ".cache/babelqueue/released", commit);
    if (!Files.isDirectory(cached)) {
      String why = "the released jars are not built; run conformance/compatibility/build-released";
      System.out.println("[compatibility] skipped: " + why);
      abort(why);
    }
    return cached;
  }

  @Override
  public String toString() {
    return commit.substring(0, 8);
  }
}
