package com.babelqueue.connect.harness;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.jspecify.annotations.NullMarked;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;

/** Runs only the tests of the suite that {@link SuiteTable#PROPERTY} names, if it names one. */
@NullMarked
public final class SuiteFilter implements PostDiscoveryFilter {
  private final Properties properties;

  /** JUnit finds this as a service. */
  public SuiteFilter() {
    this(System.getProperties());
  }

  SuiteFilter(Properties properties) {
    this.properties = properties;
  }

  @Override
  public FilterResult apply(TestDescriptor test) {
    String chosen = properties.getProperty(SuiteTable.PROPERTY);
    // Surefire may also look for tests in Maven's JVM, which has no root. The fork then decides.
    String root = properties.getProperty("babelqueue.root");
    if (chosen == null || root == null) {
      return FilterResult.included("no suite is chosen");
    }
    if (!test.getTags().contains(TestTag.create("system"))
        || !(test.getSource().orElse(null) instanceof MethodSource method)) {
      return FilterResult.includedIf(chosen.equals(SuiteTable.GATE));
    }
    try {
      return FilterResult.includedIf(runsIn(chosen, method, Path.of(root).toRealPath()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private boolean runsIn(String chosen, MethodSource test, Path root) throws IOException {
    Path folder = Path.of(properties.getProperty("user.dir", "")).toRealPath();
    String module = root.relativize(folder).toString().replace('\\', '/');
    String type = test.getClassName().replaceAll(".*\\.|\\$.*", "");
    // A test that the table lacks still runs somewhere.
    String suite =
        SuiteTable.read(root).suiteOf(module, type, test.getMethodName()).orElse(SuiteTable.GATE);
    if (chosen.equals(SuiteTable.GATE) && !suite.equals(chosen)) {
      Path reports = Files.createDirectories(folder.resolve("target/gate-reports"));
      Files.writeString(
          reports.resolve(SuiteTable.LEFT_OUT),
          type + "#" + test.getMethodName() + "\n",
          CREATE,
          APPEND);
    }
    return suite.equals(chosen);
  }
}
