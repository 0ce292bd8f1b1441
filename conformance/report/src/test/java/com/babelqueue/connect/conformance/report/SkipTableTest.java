package com.babelqueue.connect.conformance.report;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SkipTableTest {

  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
  private static final String DISABLED =
      "<skipped message=\"System property [account] does not exist ==&gt; needs an account\"/>";

  @TempDir private Path root;

  private Path report(String folder, String type, String... outcomes) throws IOException {
    StringBuilder xml = new StringBuilder("<testsuite>");
    for (int i = 0; i < outcomes.length; i++) {
      xml.append(
          "<testcase name=\"t%d\" classname=\"a.b.%s\">%s</testcase>"
              .formatted(i, type, outcomes[i]));
    }
    Path file = Files.createDirectories(root.resolve(folder)).resolve("TEST-" + type + ".xml");
    return Files.writeString(file, xml + "</testsuite>");
  }

  private static String assumption(String text) {
    return "<skipped><![CDATA[org.opentest4j.TestAbortedException: "
        + text
        + "\n\tat a.b]]></skipped>";
  }

  private List<String> console() throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    SkipTable.write(
        TestResult.skips(root, START), root.resolve("all.md"), new PrintStream(out, true, UTF_8));
    return out.toString(UTF_8).lines().map(line -> line.replaceAll(" {2,}", " | ")).toList();
  }

  @Test
  void groupsTheSkipsOfAllModulesByReason() throws IOException {
    report(
        "smt/target/surefire-reports", "OneTest", "", assumption("Assumption failed: no Docker"));
    for (String type : List.of("AIT", "BIT", "CIT")) {
      report("sinks/redis/target/failsafe-reports", type, DISABLED, DISABLED);
    }

    assertThat(console())
        .hasSize(4)
        .containsSequence(
            "[not run] | 6 | needs an account | AIT, BIT and 1 more",
            "[not run] | 1 | no Docker | OneTest");
    assertThat(Files.readAllLines(root.resolve("all.md")))
        .hasSize(9)
        .contains(
            "| sinks/redis | CIT#t1 | needs an account |", "| smt | OneTest#t1 | no Docker |");
  }

  @Test
  void theLastLinesNameEachCommandOnce() throws IOException {
    report(
        "smt/target/surefire-reports",
        "OneTest",
        DISABLED,
        assumption("Assumption failed: no Docker"),
        assumption("no redis-server; run .ci/install-servers"),
        "<skipped message=\"no redis-server; run .ci/install-servers\"/>",
        assumption("no rabbitmq-server (download failed, see a/b.log); run .ci/install-servers"));

    assertThat(SkipTable.remedies(TestResult.skips(root, START), Path.of("all.md")).lines())
        .containsExactly(
            "5 tests did not run; all.md says why.",
            "    3 of them (no rabbitmq-server (download failed, see a/b.log), no redis-server) run after: .ci/install-servers");
  }

  @Test
  void leavesOutSummariesAndReportsOfEarlierBuilds() throws IOException {
    Path old = report("smt/target/surefire-reports", "GoneTest", DISABLED);
    Files.writeString(old.resolveSibling("failsafe-summary.xml"), "<a><skipped>4</skipped></a>");
    Files.setLastModifiedTime(old, FileTime.from(START.minusSeconds(1)));

    assertThat(TestResult.skips(root, START)).isEmpty();
  }

  @Test
  void showsASkipWithoutAReason() throws IOException {
    report("smt/target/surefire-reports", "OneTest", "<skipped/>");

    assertThat(console()).contains("[not run] | 1 | no reason given | OneTest");
  }

  @Test
  void theListExplainsASkipOnlyByItsClassAndItsReason() throws IOException {
    report("smt/target/surefire-reports", "OneTest", DISABLED, "", assumption("no Docker"));
    report("smt/target/surefire-reports", "OtherTest", DISABLED);

    assertThat(
            SkipTable.unexplained(
                TestResult.skips(root, START), List.of("# why", "", "One.*  an account")))
        .containsExactly("OneTest#t2: no Docker", "OtherTest#t0: needs an account");
  }
}
