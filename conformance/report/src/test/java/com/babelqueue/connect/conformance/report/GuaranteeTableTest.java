package com.babelqueue.connect.conformance.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import com.babelqueue.connect.contract.Fault;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.SuiteTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * Holds docs/development/guarantees.md against the test reports in this checkout. In the gate, a
 * test also counts if JUnit has found it and left it to a suite.
 */
@SystemTest
class GuaranteeTableTest {
  private static final Path ROOT = Path.of(System.getProperty("babelqueue.root"));
  private static final Pattern SHOWN_BY = Pattern.compile("(?m)^\\| (P\\d+) .*\\|(.*)\\|$");

  /** A class, a method or a fault; in italics if every broker has it. */
  private static final Pattern TEST = Pattern.compile("(\\*?)`(\\w+\\.)?(\\w+)`");

  @TestFactory
  Stream<DynamicTest> eachTestOfAPromiseHasRun() throws IOException {
    List<TestResult> results = new ArrayList<>(TestResult.collect(ROOT, Instant.MIN));
    if (SuiteTable.GATE.equals(System.getProperty(SuiteTable.PROPERTY))) {
      results.addAll(leftToSuites());
    }
    assumeTrue(
        Files.isDirectory(ROOT.resolve("conformance/deployment/target/failsafe-reports")),
        "the system tests have not run");
    List<MatchResult> promises =
        SHOWN_BY
            .matcher(Files.readString(ROOT.resolve("docs/development/guarantees.md")))
            .results()
            .toList();
    assertThat(promises).hasSizeGreaterThan(14);
    return promises.stream()
        .flatMap(promise -> TEST.matcher(promise.group(2)).results())
        .map(test ->
            dynamicTest(
                test.group(3),
                () -> assertHasRun(test.group(3), !test.group(1).isEmpty(), results)));
  }

  private static List<TestResult> leftToSuites() throws IOException {
    List<TestResult> left = new ArrayList<>();
    for (Path list : BuildFiles.find(ROOT, "-reports", SuiteTable.LEFT_OUT)) {
      for (String test : Files.readAllLines(list)) {
        String[] parts = test.split("#", 2);
        left.add(new TestResult("", parts[0], parts[1], ""));
        // A deployment names its results only when it runs.
        if (parts[0].endsWith("DeploymentIT")) {
          Stream.of(Fault.values())
              .filter(fault -> fault.strikes(parts[1].equals("exactlyOnce")))
              .forEach(fault -> left.add(new TestResult("", parts[0], fault.name(), "")));
        }
      }
    }
    return left;
  }

  /** Whether a test may be skipped, {@code .ci/expected-skips} says. */
  private static void assertHasRun(String test, boolean onEveryBroker, List<TestResult> results) {
    Pattern word = Pattern.compile("\\b" + test + "\\b");
    List<TestResult> found =
        results.stream().filter(one -> word.matcher(one.type() + " " + one.name()).find()).toList();
    assertThat(found).as("results of %s", test).isNotEmpty();
    assumeFalse(found.stream().allMatch(TestResult::isSkipped), test + " was skipped everywhere");
    if (onEveryBroker) {
      // A deployment without its server has no results by fault.
      Stream<TestResult> skipped =
          results.stream().filter(one -> one.isSkipped() && one.type().endsWith("DeploymentIT"));
      String classes =
          Stream.concat(found.stream(), skipped)
              .map(TestResult::type)
              .distinct()
              .toList()
              .toString();
      assertThat(classes.toLowerCase(Locale.ROOT))
          .as("classes that have run %s", test)
          .contains(ROOT.resolve("conformance/brokers").toFile().list());
    }
  }
}
