package com.babelqueue.connect.conformance.report;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Fails a run of {@code .ci/suite} that ran no test, or skipped one without an explanation. */
@NullMarked
public final class SuiteSkips {
  private SuiteSkips() {}

  /** Takes the root of the checkout and the suite's name. */
  public static void main(String[] args) throws IOException {
    Path root = Path.of(args[0]);
    List<TestResult> results = TestResult.ofSuite(root, args[1]);
    List<TestResult> skips = results.stream().filter(TestResult::isSkipped).toList();
    List<String> unexplained =
        SkipTable.unexplained(skips, Files.readAllLines(root.resolve(".ci/expected-skips")));
    unexplained.forEach(
        skip -> System.out.println("skipped, and not explained in .ci/expected-skips: " + skip));
    System.out.printf("%d tests, of which %d were skipped%n", results.size(), skips.size());
    System.exit(unexplained.isEmpty() && results.size() > skips.size() ? 0 : 1);
  }
}
