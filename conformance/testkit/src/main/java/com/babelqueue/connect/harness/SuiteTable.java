package com.babelqueue.connect.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** The file {@code .ci/suites}, which assigns each system test to the gate or to one suite. */
@NullMarked
public record SuiteTable(List<Row> rows) {
  /** The system property that names the suite to run. */
  public static final String PROPERTY = "babelqueue.suite";

  /** What {@code .ci/run} runs: its rows, and every test that is no system test. */
  public static final String GATE = "gate";

  /** The file among a module's reports that lists the tests that the gate left to the suites. */
  public static final String LEFT_OUT = "left-to-suites.txt";

  /**
   * A line of the file.
   *
   * @param module its folder, from the repository's root
   * @param classes a pattern for the simple names of classes
   * @param methods a pattern for their methods
   */
  public record Row(String suite, String module, String classes, String methods) {
    /** Whether the row names this class or some of its methods. */
    public boolean names(String inModule, String type) {
      return module.equals(inModule) && type.matches(classes);
    }
  }

  /** Reads the table of a checkout. */
  public static SuiteTable read(Path root) {
    try {
      return new SuiteTable(
          Files.readAllLines(root.resolve(".ci/suites")).stream()
              .filter(line -> !line.isBlank() && !line.startsWith("#"))
              // A pattern that is left out matches all.
              .map(line -> (line + " .* .*").split("\\s+", -1))
              .map(cells -> new Row(cells[0], cells[1], cells[2], cells[3]))
              .toList());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The suite of the first row that matches a system test. */
  public Optional<String> suiteOf(String module, String type, String method) {
    return rows.stream()
        .filter(row -> row.names(module, type) && method.matches(row.methods()))
        .map(Row::suite)
        .findFirst();
  }
}
